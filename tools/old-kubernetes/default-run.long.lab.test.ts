import { cp, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { $ } from 'zx/core'
import { releaseOf } from '../../lab/artifacts/kubernetes-packages.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { INIT_FILES } from '../../lib/cli/init/steps.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { CONTEXTS, startNewEksCluster } from '../../test/benches/new-eks-cluster.ts'
import { RELEASED } from '../../test/releases/surface.ts'
import { LAB_VERSIONS } from '../../lib/base/model/kubernetes-version.ts'

const [VERSION] = LAB_VERSIONS
/** What `init` of that release wrote for the lab as EKS. */
const INIT_OF_RELEASE = join(RELEASED, '7720c731/eks')

test(
  `npm test passes on Kubernetes ${VERSION}, with the consent and the roles of a release`,
  { timeout: 30 * 60_000 },
  async () => {
    const read = (file: string) => readFile(join(INIT_OF_RELEASE, file), 'utf8')
    await using lab = await startNewEksCluster({
      name: 'old-kubernetes',
      kubernetes: VERSION,
      images: ['cassandra-5.0'],
      policies: {
        run: await read(INIT_FILES.run),
        heal: await read(INIT_FILES.heal),
        fis: await read(INIT_FILES.fis),
      },
    })

    const { items: nodes } = await lab.admin.core.listNode()
    expect(nodes.map(({ status }) => status?.nodeInfo?.kubeletVersion)).toEqual(
      nodes.map(() => releaseOf(VERSION)),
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
    expect(target.kubernetesVersion).toBe(releaseOf(VERSION))
    // A run passes even if it skips a fault that the consent or the roles rule out.
    expect(results.filter(({ outcome }) => outcome !== 'pass')).toEqual([])
  },
)
