import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { $ } from 'zx/core'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import {
  startTestApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { enforceRules, MIRROR } from '../benches/ordinary-cluster.ts'

/** `--target kubeconfig` on an API server whose nodes look like those of AKS. */
let api: TestApiServer
let dir: string

const PLAN = ['plan', '-f', join(INSTALL_ROOT, 'manifests/etcd')]

async function zonefall(...args: readonly string[]): Promise<[number | null, string]> {
  const main = join(INSTALL_ROOT, 'lib/cli/main.ts')
  const on = ['--target', 'kubeconfig', '--kubeconfig', api.kubeconfig, '--context', api.context]
  const done = await $({
    cwd: dir,
    quiet: true,
    nothrow: true,
  })`${process.execPath} ${main} ${args} ${on}`
  return [done.exitCode, done.stdall]
}

beforeAll(async () => {
  api = await startTestApiServer()
  dir = await mkdtemp(join(tmpdir(), 'zonefall-aks-'))
  const allocatable = { cpu: '4', memory: '16Gi', pods: '58' }
  for (const pool of ['db', 'apps']) {
    for (const zone of [1, 2, 3]) {
      const name = `aks-${pool}-${zone}`
      const labels = {
        'kubernetes.io/hostname': name,
        'topology.kubernetes.io/zone': `westeurope-${zone}`,
        'kubernetes.azure.com/agentpool': pool,
      }
      const body = await api.cluster.core.createNode({
        body: {
          metadata: { name, labels },
          spec: { providerID: `azure:///${name}` },
          status: { allocatable, conditions: [{ type: 'Ready', status: 'True' }] },
        },
      })
      // No controller removes the taint of a new node here.
      delete body.spec?.taints
      await api.cluster.core.replaceNode({ name, body })
    }
  }
})
afterAll(async () => {
  await rm(dir, { recursive: true })
  await api[Symbol.asyncDispose]()
})

test('a node pool is a group, and doctor demands no EBS', async () => {
  expect(await zonefall('init', '--node-groups', 'db')).toEqual([
    0,
    expect.stringContaining('Wrote'),
  ])
  await $({
    cwd: dir,
  })`${await labKubectl()} --kubeconfig ${api.kubeconfig} --context ${api.context} apply -f zonefall-consent.yaml`
  expect(await zonefall('doctor')).toEqual([0, expect.not.stringContaining('EBS')])
})

test('a class for EBS is refused until the cluster has a default class', async () => {
  expect(await zonefall(...PLAN)).toEqual([3, expect.stringContaining('a default StorageClass')])
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' }
  const body = { metadata: { name: 'managed', annotations }, provisioner: 'disk.csi.azure.com' }
  await api.cluster.storage.createStorageClass({ body })
  expect(await zonefall(...PLAN)).toEqual([0, expect.stringContaining('default class managed')])
})

test('doctor names a rule that refuses its pods, and the settings meet it', async () => {
  await enforceRules(api.cluster)
  await expect
    .poll(() => zonefall('doctor'), { timeout: 300_000 })
    .toEqual([3, expect.stringMatching(/admission: .* client pod: .*from the mirror/)])
  const settings = { images: { mirror: MIRROR }, pods: { labels: { app: 'zonefall' } } }
  await writeFile(join(dir, 'zonefall.config.ts'), `export default ${JSON.stringify(settings)}`)
  expect(await zonefall(...PLAN)).toEqual([0, expect.stringMatching(/Fault zone-outage: freezes/)])
})
