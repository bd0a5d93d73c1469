import { existsSync } from 'node:fs'
import { tryNamespaces } from '../../lab/cli/try-kernel.ts'
import { AMD64 } from '../../lib/base/model/architectures.ts'
import { messageOf } from '../../lib/base/std/message-of.ts'

/** Files of unit tests that can't run on this host. */
export interface LeftOut {
  /** Patterns, from the project's root. */
  readonly files: readonly string[]
  readonly why: string
}

/** These build small artifacts or images. As root, each command of a build gets its own namespaces. */
const WITH_BUILDS = [
  'lab/artifacts/{cache,oci-layout,other-architecture,share}.test.ts',
  'lab/cli/import-step.test.ts',
  'lab/registry/{loaded-images,real-images,registry}.test.ts',
  'tools/long-checks/real-image-parts.test.ts',
]

const WITH_LINUX = [
  ...WITH_BUILDS,
  'fixtures/cassandra/migration/transfer-scripts.test.ts',
  'lab/artifacts/host-packages.test.ts',
  'lab/cli/inotify.test.ts',
  'lab/std/run.test.ts',
  'lib/base/std/process-table.test.ts',
  'lib/cluster/probes/connections.test.ts',
  'lib/discovery/existing/losses/mounts.test.ts',
  'lib/faults/process-script.test.ts',
  'lib/runner/run/run-lease.test.ts',
]

const WITH_LAB_HOST = ['lib/cli/doctor/doctor.test.ts']

/** Why no test can use a lab here. A full disk is no such reason: those tests must then fail. */
export function whyNoLab(): string | undefined {
  if (process.platform !== 'linux') return `the lab needs Linux, and this is ${process.platform}`
  if (process.arch !== AMD64.node) return `the lab's tests need x86-64, and this is ${process.arch}`
  return process.getuid?.() === 0 ? whyNoNamespaces() : 'the lab needs root'
}

/** The unit tests that `vitest.config.ts` leaves out here, and that `npm run check` names. */
export function leftOutHere(): LeftOut[] {
  const isLinux = process.platform === 'linux'
  const canBuildLab = isLinux && process.arch === AMD64.node && existsSync('/usr/bin/apt-get')
  const needs: readonly (readonly [readonly string[], string | false | undefined])[] = [
    [
      WITH_LINUX,
      !isLinux && `they need /proc or Linux's programs, and this is ${process.platform}`,
    ],
    [WITH_BUILDS, isLinux && process.getuid?.() === 0 && whyNoNamespaces()],
    [WITH_LAB_HOST, !canBuildLab && 'it needs Debian or Ubuntu on x86-64'],
  ]
  return needs.flatMap(([files, why]) => (why ? [{ files, why }] : []))
}

function whyNoNamespaces(): string | undefined {
  try {
    tryNamespaces()
    return undefined
  } catch (error) {
    return messageOf(error)
  }
}
