import { cp, mkdtempDisposable, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { $ } from 'zx/core'
import { ensureArtifacts } from '../../lab/artifacts/ensure-artifacts.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { INIT_FILES } from '../../lib/cli/init/steps.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { CONTEXTS, startNewEksCluster } from '../../test/benches/new-eks-cluster.ts'
import { RELEASED } from '../../test/releases/surface.ts'
import { installFromConda } from '../install-from-conda.ts'

const VERSION = '1.32.3'
const PROGRAMS = [
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
  'kubelet',
]
/** What `init` of that release wrote for the lab as EKS. */
const INIT_OF_RELEASE = join(RELEASED, '7720c731/eks')

/** A copy of the lab's programs, with Kubernetes from conda-forge in place of the lab's. */
async function oldBinaries(folder: string): Promise<string> {
  const packages = ['server', 'node'].map((part) => `kubernetes-${part}=${VERSION}`)
  const installed = await installFromConda(packages, folder)
  const { binaries } = await ensureArtifacts({ only: ['binaries'] })
  const mixed = join(folder, 'binaries')
  await cp(binaries, mixed, { recursive: true, verbatimSymlinks: true })
  for (const name of PROGRAMS) {
    await rm(join(mixed, name))
    await cp(join(installed, name), join(mixed, name))
  }
  return mixed
}

test(
  `npm test passes on Kubernetes ${VERSION}, with the consent and the roles of a release`,
  { timeout: 30 * 60_000 },
  async () => {
    await using temp = await mkdtempDisposable(join(tmpdir(), 'zonefall-old-'))
    vi.stubEnv('OTHER_BINARIES', await oldBinaries(temp.path))
    vi.stubEnv('NODE_OPTIONS', `--import=${import.meta.resolve('./use-other-binaries.ts')}`)
    const read = (file: string) => readFile(join(INIT_OF_RELEASE, file), 'utf8')
    await using lab = await startNewEksCluster({
      name: 'old-kubernetes',
      images: ['cassandra-5.0'],
      policies: {
        run: await read(INIT_FILES.run),
        heal: await read(INIT_FILES.heal),
        fis: await read(INIT_FILES.fis),
      },
    }).finally(() => vi.unstubAllEnvs())

    const { items: nodes } = await lab.admin.core.listNode()
    expect(nodes.map(({ status }) => status?.nodeInfo?.kubeletVersion)).toEqual(
      nodes.map(() => `v${VERSION}`),
    )
    await cp(INIT_OF_RELEASE, lab.dir, { recursive: true })
    const { metadata } = await lab.admin.core.readNamespace({ name: 'kube-system' })
    const consent = await read(INIT_FILES.consent)
    await writeFile(
      join(lab.dir, INIT_FILES.consent),
      consent.replace(/(?<=clusterUid: ).*/, metadata?.uid ?? ''),
    )
    await lab.applyInitFiles()

    const out = join(lab.dir, 'reports')
    const { exitCode } = await $({
      cwd: INSTALL_ROOT,
      env: { ...process.env, ...lab.env, ZONEFALL_NAMESPACE: 'zonefall-runs' },
      nothrow: true,
      verbose: true,
    })`npm test -- --target eks --context ${CONTEXTS.run} --out ${out}`
    expect(exitCode).toBe(0)
    const { target, results } = (await readRun(join(out, 'latest'))).summary
    expect(target.kubernetesVersion).toBe(`v${VERSION}`)
    // A run passes even if it skips a fault that the consent or the roles rule out.
    expect(results.filter(({ outcome }) => outcome !== 'pass')).toEqual([])
  },
)
