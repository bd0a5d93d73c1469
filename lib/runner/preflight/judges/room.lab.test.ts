import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestApiServer } from '../../../cluster/kube/testing/api-server.ts'
import { borrowApiServer } from '../../../cluster/kube/testing/borrow-api-server.ts'
import { judgeRoom } from './room.ts'
import { Supervision } from '../../../../test/benches/supervision.ts'
import { prepared } from '../testing/prepared.ts'

const MERGE_PATCH = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)
const scenarios = [{ id: 'demo/good/a' }]
const TOO_LARGE =
  'demo: ring-0 asks for 5 GiB of memory, and the roomiest node that may take it has 4 GiB.'

let api: TestApiServer
let dir = ''

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'zonefall-room-'))
  api = await borrowApiServer(['a', 'b', 'c'])
  const has = { cpu: '2', memory: '4Gi', pods: '17' }
  for (const name of ['node-a', 'node-b', 'node-c']) {
    await api.cluster.core.patchNode({ name, body: { spec: { taints: null } } }, MERGE_PATCH)
    const body = { status: { capacity: has, allocatable: has } }
    await api.cluster.core.patchNodeStatus({ name, body }, MERGE_PATCH)
  }
})

afterAll(async () => {
  await api[Symbol.asyncDispose]()
  await rm(dir, { recursive: true })
})

/** Writes the manifests of a ring of three pods that each request this much memory. */
async function ring(memory: string): Promise<{ demo: string }> {
  const demo = join(dir, `${memory}.yaml`)
  const containers = [{ name: 'db', image: 'db', resources: { limits: { memory } } }]
  const labels = { app: 'ring' }
  const template = { metadata: { labels }, spec: { containers } }
  const spec = { replicas: 3, serviceName: 'ring', selector: { matchLabels: labels }, template }
  const set = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'ring' }, spec }
  await writeFile(demo, JSON.stringify(set))
  return { demo }
}

const judge = async (manifests: { demo: string }, target: Parameters<typeof judgeRoom>[2] = {}) =>
  judgeRoom(
    api.cluster,
    await prepared({ scenarios, manifests }, { kind: 'eks', ...target }),
    target,
  )

test('a ring with room goes unmentioned, one that has to wait for some is named', async () => {
  const { cluster } = api
  expect(await judge(await ring('3Gi'))).toEqual([])

  await cluster.core.patchNode(
    { name: 'node-b', body: { spec: { unschedulable: true } } },
    MERGE_PATCH,
  )
  expect(await judge(await ring('3Gi'))).toEqual([
    'demo: ring-2 asks for 3 GiB of memory, and the roomiest node that may take it has 1 GiB free.',
  ])
  await cluster.core.patchNode(
    { name: 'node-b', body: { spec: { unschedulable: null } } },
    MERGE_PATCH,
  )
})

test('only nodes in scope have room, also for the pods of an operator', async () => {
  const key = 'eks.amazonaws.com/nodegroup'
  for (const name of ['node-a', 'node-b']) {
    await api.cluster.core.patchNode(
      { name, body: { metadata: { labels: { [key]: 'chaos' } } } },
      MERGE_PATCH,
    )
  }
  const cluster = {
    apiVersion: 'postgresql.cnpg.io/v1',
    kind: 'Cluster',
    metadata: { name: 'ring' },
    spec: { instances: 3, resources: { limits: { memory: '3Gi' } } },
  }
  const operated = join(dir, 'cluster.yaml')
  await writeFile(operated, JSON.stringify(cluster))
  const label = { key, values: ['chaos'] }
  const scope = { nodeGroups: ['chaos'], maxBlastRadius: 10, label }
  for (const manifests of [await ring('3Gi'), { demo: operated }]) {
    expect(await judge(manifests)).toEqual([])
    await expect(judge(manifests, { scope })).rejects.toThrow(
      /^demo: ring-\d asks for 3 GiB of memory, .* has 1 GiB free\./,
    )
  }
})

test('a run whose pods are larger than every node is refused before anything is made', async () => {
  await using supervision = await Supervision.open(api, 'demo')
  const run = supervision.start(['demo/good'], { manifests: await ring('5Gi') })
  await run.ended
  expect(run.output()).toContain(`PreflightError: ${TOO_LARGE}`)
  expect(await supervision.hasNamespace()).toBe(false)
})

test('where an autoscaler may make a larger node, it is only told', async () => {
  const labels = { app: 'karpenter' }
  const containers = [{ name: 'c', image: 'public.ecr.aws/karpenter/controller:1.8.1' }]
  const spec = {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  }
  const name = 'karpenter'
  const namespace = 'default'
  await api.cluster.apps.createNamespacedDeployment({
    namespace,
    body: { metadata: { name }, spec },
  })
  expect(await judge(await ring('5Gi'))).toEqual([`${TOO_LARGE} This affects 3 pods in total.`])
  await api.cluster.apps.deleteNamespacedDeployment({ namespace, name })
})

test('a full zone refuses the pod whose volume will be there, unless it can get room', async () => {
  const { core, storage } = api.cluster
  for (const name of ['node-a', 'node-b', 'node-c']) {
    const drivers = [
      { name: 'ebs.csi.aws.com', nodeID: name, topologyKeys: ['topology.kubernetes.io/zone'] },
    ]
    await storage.createCSINode({ body: { metadata: { name }, spec: { drivers } } })
  }
  const containers = [{ name: 'c', image: 'web', resources: { requests: { memory: '3396Mi' } } }]
  const web = { namespace: 'default', name: 'web' }
  await core.createNamespacedPod({
    ...web,
    body: { metadata: web, spec: { nodeName: 'node-b', containers } },
  })
  const sample = await prepared({ scenarios: [{ id: 'cassandra/failover/cordon' }], manifests: {} })
  const judgeWith = (...zones: readonly string[]): Promise<string[]> => {
    const growing = [
      { name: 'db', label: { key: 'k', value: 'v' }, zones, taints: [], mayEraseDisks: false },
    ]
    const scope = { nodeGroups: ['*'], maxBlastRadius: 10, autoscalers: ['Karpenter'] } as const
    return judgeRoom(api.cluster, sample, {
      scope: zones.length === 0 ? scope : { ...scope, growing },
    })
  }
  const refusal = {
    message: expect.stringMatching(
      /cassandra-0 asks for 1 GiB .* 700 MiB free\. Its volume will be in b\./,
    ),
    hint: expect.stringMatching(/keeps Karpenter from adding a node in b\. .*"addNodesTo"/),
  }
  await expect(judgeWith()).rejects.toMatchObject(refusal)
  await expect(judgeWith('a', 'c')).rejects.toMatchObject(refusal)
  expect(await judgeWith('b')).toEqual([])
  // Without a kubelet, the pod stays Terminating.
  await core.deleteNamespacedPod(web)
  expect(await judgeWith()).toEqual([refusal.message])
})

test('a taint that the run may not tolerate refuses it, but one that will pass does not', async () => {
  const taintAll = async (taints: unknown): Promise<void> => {
    for (const name of ['node-a', 'node-b', 'node-c'])
      await api.cluster.core.patchNode({ name, body: { spec: { taints } } }, MERGE_PATCH)
  }
  const qa = { key: 'team', value: 'qa', effect: 'NoSchedule' }
  const scope = { nodeGroups: ['*'], maxBlastRadius: 10 }
  const small = await ring('100Mi')
  await taintAll([qa])
  await expect(judge(small, { scope })).rejects.toMatchObject({
    message: expect.stringContaining("It doesn't tolerate the taint team=qa:NoSchedule."),
    hint: expect.stringContaining('name chaos under "tolerateTaintsOf"'),
  })
  expect(await judge(small, { scope: { ...scope, tolerated: [qa] } })).toEqual([])
  await taintAll([{ ...qa, key: 'ebs.csi.aws.com/agent-not-ready' }])
  expect(await judge(small, { scope })).toHaveLength(1)
  await taintAll(null)
})

test("a Job's selector and a client's rate can refuse a run too", async () => {
  const demo = join(dir, 'job.yaml')
  const pod = { nodeSelector: { disk: 'ssd' }, containers: [{ name: 'c', image: 'db' }] }
  const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'schema' } }
  await writeFile(demo, JSON.stringify({ ...job, spec: { template: { spec: pod } } }))
  await expect(judge({ demo })).rejects.toThrow(/Job schema has no node.*the label disk=ssd\./)
  const zones = ['a', 'b', 'c'].map((name) => ({ name, nodes: [] }))
  const target = { scope: { nodeGroups: ['*'], maxBlastRadius: 10 }, zones }
  const setups = await prepared({ scenarios, manifests: await ring('100Mi') })
  expect(await judgeRoom(api.cluster, setups, target, 3000)).toEqual([])
  await expect(judgeRoom(api.cluster, setups, target, 11_000)).rejects.toThrow(
    /A client at this rate\S* asks for 0\.7\d* processors/,
  )
})
