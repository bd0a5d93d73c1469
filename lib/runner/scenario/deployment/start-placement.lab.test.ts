import { PatchStrategy, setHeaderOptions, type V1Pod } from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import {
  startThreeZoneApiServer,
  type TestApiServer,
} from '../../../cluster/kube/testing/api-server.ts'
import { startScheduler } from '../../../cluster/scheduling/testing/scheduler.ts'
import { poll } from '../../../base/std/poll.ts'
import { StartPlacement } from './start-placement.ts'

const MERGE_PATCH = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)
const namespace = 'default'

let api: TestApiServer
let scheduler: AsyncDisposable

beforeAll(async () => {
  api = await startThreeZoneApiServer()
  const has = { cpu: '2', memory: '4Gi', pods: '17' }
  for (const name of ['node-a', 'node-b', 'node-c']) {
    await api.cluster.core.patchNode({ name, body: { spec: { taints: null } } }, MERGE_PATCH)
    const body = {
      status: { capacity: has, allocatable: has, conditions: [{ type: 'Ready', status: 'True' }] },
    }
    await api.cluster.core.patchNodeStatus({ name, body }, MERGE_PATCH)
  }
  scheduler = await startScheduler(api.kubeconfig)
})

afterAll(async () => {
  await scheduler[Symbol.asyncDispose]()
  await api[Symbol.asyncDispose]()
})

/** Makes a pod that fits on no node, and waits until the scheduler has said so. */
async function unplaced(name: string, memory: string, more = {}): Promise<V1Pod> {
  const containers = [{ name: 'db', image: 'db', resources: { requests: { memory } } }]
  await api.cluster.core.createNamespacedPod({
    namespace,
    body: { metadata: { name }, spec: { containers, ...more } },
  })
  return poll({ what: `word of pod ${name}`, budget: 'schedulerExplains' }, async () => {
    const pod = await api.cluster.core.readNamespacedPod({ namespace, name })
    return pod.status?.conditions ? { done: true, value: pod } : { done: false, seen: 'nothing' }
  })
}

test('a pod that waits for room is told, one that is too large for every node is given up', async () => {
  const told = new Set<string>()
  const placement = new StartPlacement(api.cluster, (text) => void told.add(text))
  const { core } = api.cluster
  await core.patchNode({ name: 'node-a', body: { spec: { unschedulable: true } } }, MERGE_PATCH)
  await core.patchNode({ name: 'node-b', body: { spec: { unschedulable: true } } }, MERGE_PATCH)
  await core.patchNode({ name: 'node-c', body: { spec: { unschedulable: true } } }, MERGE_PATCH)

  const waiting = await unplaced('db-0', '3Gi')
  expect(await placement.find([waiting])).toEqual([])
  expect([...told]).toEqual([
    expect.stringMatching(
      /^db-0 has no node yet: 0\/3 nodes are available: 3 node\(s\) were unschedulable/,
    ),
  ])

  const large = await unplaced('db-1', '5Gi')
  expect(await placement.find([waiting, large])).toEqual([
    'db-1 asks for 5 GiB of memory, and the roomiest node that may take it has 4 GiB.',
  ])
  expect(told.size).toBe(2)
})

test('a pod that its own rules keep off every node is given up within a minute, but not for a cordon', async () => {
  const { core } = api.cluster
  const placement = new StartPlacement(api.cluster, () => undefined)
  const cordoned = await unplaced('db-2', '1Mi')
  for (const name of ['node-a', 'node-b', 'node-c']) {
    await core.patchNode({ name, body: { spec: { unschedulable: false } } }, MERGE_PATCH)
  }
  const byRack = await unplaced('db-3', '1Mi', {
    topologySpreadConstraints: [
      { topologyKey: 'rack', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' },
    ],
  })
  expect(await placement.find([cordoned, byRack], 0)).toEqual([])
  await expect
    .poll(
      async () =>
        placement.find(
          [cordoned, await core.readNamespacedPod({ namespace, name: 'db-3' })],
          50_000,
        ),
      { timeout: 30_000 },
    )
    .toEqual([expect.stringMatching(/^db-3 gets no node: .*missing required label/)])
})
