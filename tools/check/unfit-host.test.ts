import { globSync } from 'node:fs'
import { afterEach, expect, test, vi } from 'vitest'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { leftOutHere, whyNoLab } from './unfit-host.ts'

afterEach(() => void vi.unstubAllGlobals())

/** Without a PATH, `unshare` fails, as it does in a container without privileges. */
function pretend(platform: string, arch: string, uid: number): void {
  vi.stubEnv('PATH', '/nowhere')
  vi.stubGlobal('process', { ...process, platform, arch, getuid: () => uid })
}
afterEach(() => void vi.unstubAllEnvs())

test.for([
  ['darwin', 'arm64', 0, /needs Linux/, 'lab/cli/inotify.test.ts'],
  ['linux', 'arm64', 1000, /need x86-64/, 'lib/cli/doctor/doctor.test.ts'],
  ['linux', 'x64', 0, /can't make its namespaces/, 'lab/artifacts/cache.test.ts'],
] as const)('on %s with %s, user %d is told what is left out', ([os, arch, uid, why, file]) => {
  pretend(os, arch, uid)
  const [noLab, patterns] = [whyNoLab(), leftOutHere().flatMap(({ files }) => files)]
  vi.unstubAllGlobals()
  expect(noLab).toMatch(why)
  expect(globSync(patterns, { cwd: INSTALL_ROOT })).toContain(file)
  expect(patterns.filter((one) => globSync(one, { cwd: INSTALL_ROOT }).length === 0)).toEqual([])
})

test('a user on Linux loses only the lab, and no test that builds', () => {
  pretend('linux', 'x64', 1000)
  expect(whyNoLab()).toBe('the lab needs root')
  expect(
    leftOutHere()
      .flatMap(({ files }) => files)
      .join(),
  ).not.toContain('lab/')
})
