import { spawn } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { V1Pod, V1PodSpec } from '@kubernetes/client-node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Scope } from '../../lib/base/model/target.ts'
import { BUDGETS } from '../../lib/base/std/budgets.ts'
import { HOSTNAME_LABEL, JOINED_LABEL } from '../../lib/cluster/kube/autoscalers.ts'
import type { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { changeNode, changeTaints } from '../../lib/cluster/kube/node-state.ts'
import { findBinary, startTestApiServer } from '../../lib/cluster/kube/testing/api-server.ts'
import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { inScope, withoutScaleUp } from '../../lib/cluster/manifests/transform/in-scope.ts'
import { Journal } from '../../lib/runner/run/journal.ts'
import { reserveRoom, unmetNeeds } from '../../lib/runner/supervisor/room/reserve-room.ts'
import { RoomKeeper } from '../../lib/runner/supervisor/room/room-keeper.ts'
import { admitNode, releaseNode } from '../../lib/runner/undo/hold-nodes.ts'
import { playClusterAutoscaler } from './cluster-autoscaler.ts'

/** How a run asks for nodes, with the real scheduler and Job controller, but without kubelets. */
const GROUP = 'eks.amazonaws.com/nodegroup'
const ZONES = ['a', 'b', 'c']
const SOON = { timeout: 60_000, interval: 200 }
const namespace = 'default'
const scope: Scope = {
  nodeGroups: ['db'],
  maxBlastRadius: 10,
  autoscalers: ['Cluster Autoscaler'],
  label: { key: HOSTNAME_LABEL, values: ZONES.map((zone) => `db-${zone}`) },
  growing: [
    {
      name: 'db',
      label: { key: GROUP, value: 'db' },
      zones: ZONES,
      taints: [],
      mayEraseDisks: false,
    },
  ],
}
const zones = ZONES.map((name) => ({ name, nodes: [{ name: `db-${name}` }] }))
const target = { kind: 'kubeconfig', namespace, scope, zones } as const

const stack = new AsyncDisposableStack()
const added: string[] = []
let cluster: Cluster
let journal: Journal

async function addNode(
  name: string,
  labels: Readonly<Record<string, string>>,
  memory = '4Gi',
): Promise<void> {
  const has = { cpu: '2', memory, pods: '17' }
  const metadata = { name, labels: { ...labels, [HOSTNAME_LABEL]: name } }
  await cluster.core.createNode({ body: { metadata, status: { capacity: has, allocatable: has } } })
  await changeTaints(cluster, name, () => [])
}

beforeAll(async () => {
  const api = stack.use(await startTestApiServer(undefined, undefined, ['job-controller']))
  cluster = api.cluster
  const flags = [`--kubeconfig=${api.kubeconfig}`, '--leader-elect=false', '--secure-port=0']
  const scheduler = spawn(await findBinary('kube-scheduler'), flags, { stdio: 'ignore' })
  stack.defer(() => void scheduler.kill('SIGKILL'))
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-room-'))
  stack.defer(() => rm(dir, { recursive: true }))
  journal = stack.adopt(new Journal(join(dir, 'journal.ndjson')), (one) => one.close())
  for (const zone of ZONES) {
    await addNode(`db-${zone}`, { [GROUP]: 'db', [ZONE_LABEL]: zone })
    await addNode(`web-${zone}`, { [GROUP]: 'web', [ZONE_LABEL]: zone }, '64Gi')
    const body = {
      metadata: { name: `neighbour-${zone}` },
      spec: { ...asking('3Gi'), nodeName: `db-${zone}` },
    }
    await cluster.core.createNamespacedPod({ namespace, body })
  }
  stack.use(
    await playClusterAutoscaler(cluster, ({ metadata: { labels = {} } = {} }) => {
      const name = `new-${labels[GROUP]}-${labels[ZONE_LABEL]}`
      added.push(name)
      return addNode(name, labels)
    }),
  )
})

afterAll(() => stack.disposeAsync())

function asking(memory: string): Readonly<V1PodSpec> {
  return { containers: [{ name: 'c', image: 'none', resources: { requests: { memory } } }] }
}

const ring = (memory: string): V1Pod => ({ metadata: { name: 'ring' }, spec: asking(memory) })
const jobs = async (): Promise<unknown[]> => (await cluster.objects.list('batch/v1', 'Job')).items
const runOf = (): ConstructorParameters<typeof RoomKeeper>[0] => ({
  id: 'run-1',
  cluster,
  journal,
  target,
  timeline: { emit: () => undefined },
})

test('only a full zone gets a node, and only in a group that may grow', async () => {
  const needs = [
    { pod: ring('1Gi'), zone: 'a' },
    { pod: ring('512Mi'), zone: 'b' },
  ]
  const held = new AsyncDisposableStack()
  const unmet = await unmetNeeds(cluster, target, needs)
  expect(unmet).toEqual(needs.slice(0, 1))
  await reserveRoom(cluster, target, unmet, { held })
  expect(added.splice(0)).toEqual(['new-db-a'])
  await held.disposeAsync()
  expect(await jobs()).toEqual([])
})

test('a pod that is too large for the group is refused with the autoscaler’s words', async () => {
  Object.assign(BUDGETS, { autoscalerDecides: 0 })
  await using held = new AsyncDisposableStack()
  await expect(
    reserveRoom(cluster, target, [{ pod: ring('8Gi'), zone: 'c' }], { held }),
  ).rejects.toMatchObject({
    message: expect.stringMatching(/no node in c for ring, .*8192Mi .*: no group fits\.$/),
    hint: expect.stringContaining('Let db launch'),
  })
})

test('a memory limit that no node has is given up, and the request gets its room', async () => {
  const resources = { requests: { memory: '100Mi' }, limits: { memory: '64Gi' } }
  const pod = { spec: { containers: [{ name: 'c', image: 'none', resources }] } }
  const needs = [{ pod, zone: 'c' }]
  expect(await unmetNeeds(cluster, target, needs)).toEqual(needs)
  await using held = new AsyncDisposableStack()
  await reserveRoom(cluster, target, needs, { held })
  expect(added).toEqual([])
})

test('a waiting pod gets a node after its zone’s cordon, and the undo releases that node', async () => {
  await using keeper = new RoomKeeper(runOf(), [])
  await keeper.look()
  await changeNode(cluster, 'db-b', () => ({ spec: { unschedulable: true } }))
  const labels = { 'zonefall.io/run': 'run-1', 'zonefall.io/role': 'database' }
  const metadata = withoutScaleUp({ name: 'ring-0', labels }, scope)
  const spec = inScope({ ...asking('2Gi'), nodeSelector: { [ZONE_LABEL]: 'b' } }, scope)
  await cluster.core.createNamespacedPod({ namespace, body: { metadata, spec } })
  const pod = (): Promise<V1Pod> => cluster.core.readNamespacedPod({ namespace, name: 'ring-0' })
  await expect
    .poll(pod, SOON)
    .toMatchObject({ status: { conditions: [{ reason: 'Unschedulable' }] } })
  await keeper.look()
  expect(await jobs()).toEqual([])

  await changeNode(cluster, 'db-b', () => ({ spec: { unschedulable: null } }))
  await expect
    .poll(() => keeper.look().then(pod), SOON)
    .toMatchObject({ spec: { nodeName: 'new-db-b' } })
  expect(added.splice(0)).toEqual(['new-db-b'])
  for (const { undo } of journal.pending()) {
    if (undo.kind === 'release-node') await releaseNode(undo, { cluster })
  }
  expect(JSON.stringify(await cluster.core.listNode())).not.toMatch(/zonefall\.io|scale-down/)
})

test('a zone gets a node as soon as its last one is being deleted', async () => {
  await using keeper = new RoomKeeper(
    runOf(),
    ZONES.map((zone) => ({ pod: ring('1Gi'), zone })),
  )
  await changeNode(cluster, 'db-c', () => ({
    metadata: { finalizers: ['karpenter.sh/termination'] },
    spec: { unschedulable: true },
  }))
  await cluster.core.deleteNode({ name: 'db-c' })
  await expect
    .poll(
      () => keeper.look().then(() => cluster.core.listNode({ labelSelector: JOINED_LABEL })),
      SOON,
    )
    .toMatchObject({ items: [{ metadata: { name: 'new-db-c' } }] })
  expect(await jobs()).toEqual([])
})

test('a node of another group never joins', async () => {
  const node = await cluster.core.readNode({ name: 'web-a' })
  expect(await admitNode(runOf(), node)).toBe(false)
  expect(await cluster.core.readNode({ name: 'web-a' })).toEqual(node)
})
