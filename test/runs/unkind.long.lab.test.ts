import type { V1Pod } from '@kubernetes/client-node'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { cassandraAccess } from '../../lib/databases/cassandra/driver/access.ts'
import { cassandraFacts } from '../../lib/databases/cassandra/facts.ts'
import { AgentFleet } from '../../lib/traffic/agent/remote/fleet.ts'
import { cause } from '../../lib/faults/active-fault.ts'
import { FAULTS } from '../../lib/faults/index.ts'
import { planVolume } from '../../lib/faults/mounted-volume.ts'
import { applyObjects } from '../../lib/cluster/manifests/apply.ts'
import { orAbsent } from '../../lib/cluster/kube/client/cluster.ts'
import { parseManifests } from '../../lib/cluster/manifests/manifests.ts'
import { isPodReady } from '../../lib/cluster/kube/pod-state.ts'
import { poll, until } from '../../lib/base/std/poll.ts'
import { ordersOf } from '../../lib/traffic/workloads/agenda.ts'
import { planOf } from '../../lib/traffic/workloads/testing/listed.ts'
import { withLabClass } from '../../lib/cluster/manifests/transform/lab-class.ts'
import { placeManifests } from '../../lib/cluster/manifests/transform/place-manifests.ts'
import { type BenchRun, FaultBench } from '../benches/fault-bench.ts'
import { undoAll } from '../../lib/runner/undo/undo.ts'

/** The harness on nodes that behave like those of EKS, without a database. */
let bench: FaultBench
const namespace = 'default'

beforeAll(async () => {
  bench = await FaultBench.start('unkind-test', { unkind: true })
})
afterEach(() => bench.heal())
afterAll(() => bench[Symbol.asyncDispose]())

/** Starts an agent whose operations are all refused, and names its zone's nodes for a fault. */
async function agentIn({ run, context }: BenchRun, index: number) {
  const zones = run.target.zones.slice(index, index + 1)
  const runNowNs = (): number => Math.round(performance.now() * 1e6)
  const fleet = await AgentFleet.install({ ...context, database: cassandraFacts, zones, runNowNs })
  const clients = zones.map(({ name }) => ({ process: name, zone: name }))
  await fleet.load(
    ordersOf(planOf({ workload: 'availability', clients, durationMs: 600_000, ratePerSecond: 5 })),
    cassandraAccess('127.0.0.1', 9042, { datacenter: 'none', consistency: 'QUORUM' }),
  )
  await fleet.start()
  const nodes = zones.flatMap((zone) => zone.nodes)
  return { fleet, params: { subject: `zone/${zones[0]?.name}`, nodes } }
}

function readyPod(name: string, oldUid?: string): Promise<V1Pod> {
  return poll({ what: `pod ${name} to be Ready`, budget: 'podReady' }, async () => {
    const pod = await orAbsent(bench.cluster.core.readNamespacedPod({ namespace, name }))
    return pod && isPodReady(pod) && pod.metadata?.uid !== oldUid
      ? { done: true, value: pod }
      : { done: false, seen: pod?.status }
  })
}

async function takeDown(run: BenchRun): Promise<void> {
  expect(await undoAll(run.run, run.run.journal.pending())).toEqual([])
  expect(await run.leaks()).toEqual([])
}

test('an agent starts again after a power cut that follows the pull of its image', async () => {
  const run = await bench.run()
  const { fleet, params } = await agentIn(run, 0)
  using _fleet = fleet
  await (await cause(FAULTS['power-cut'], run.context, params)).heal()
  const { items } = await bench.cluster.core.listNamespacedEvent({ namespace })
  expect(items.map(({ reason }) => reason)).toContain('Pulling')
  await until({ what: 'the agent to start again', budget: 'containerRestarted' }, async () => {
    const { items: pods } = await bench.cluster.core.listNamespacedPod({ namespace })
    return fleet.agents[0]?.status?.incarnation === 2 || (pods[0]?.status?.containerStatuses ?? [])
  })
  await fleet.stop()
  await takeDown(run)
})

test('an orderly stop ends an agent for good, after it has handed over its history', async () => {
  const run = await bench.run()
  const { fleet, params } = await agentIn(run, 1)
  using _fleet = fleet
  await (await cause(FAULTS['stop-instance'], run.context, params)).heal()
  const { items } = await bench.cluster.core.listNamespacedPod({ namespace })
  expect(items[0]?.status?.phase).toMatch(/Succeeded|Failed/)
  await fleet.stop()
  expect(fleet.histories()).toMatchObject([{ isLost: true }])
  // Its last report is from after it stopped sending: the next operation was overdue.
  const { clockNs = 0, startClockNs = 0, clients = [] } = fleet.agents[0]?.status ?? {}
  expect(clients).toMatchObject([{ inFlight: 0 }])
  expect(clients[0]?.nextDueNs).toBeLessThan(clockNs - startClockNs)
  await takeDown(run)
})

const MANIFESTS = `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: retained }
provisioner: kubernetes.io/aws-ebs
reclaimPolicy: Retain
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - name: db
          image: registry.k8s.io/pause:3.10
          volumeMounts: [{ name: eks, mountPath: /eks }]
  volumeClaimTemplates:
    - metadata: { name: eks }
      spec: { storageClassName: gp2, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - metadata: { name: kept }
      spec: { storageClassName: retained, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
    - metadata: { name: any }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`

test('in-tree volumes are found and removed, a claim without a class is bound, and an address returns', async () => {
  const benchRun = await bench.run()
  const { run, context } = benchRun
  const placed = placeManifests(parseManifests(MANIFESTS, 'db.yaml'), run.target, run.id)
  const {
    objects,
    changes: [note],
  } = await withLabClass(placed, run.target, run.cluster)
  expect(note).toContain('EKS has no default class')
  await applyObjects(run.cluster, run.journal, objects, { namespace, scope: 'scenario' })
  const before = await readyPod('db-0')
  const { items } = await bench.cluster.core.listPersistentVolume()
  const gp2 = items.find(({ spec }) => spec?.storageClassName === 'gp2')
  const { volumeId } = await planVolume(context, { pod: 'db-0', claim: 'eks-db-0' })
  expect(gp2?.spec?.awsElasticBlockStore?.volumeID).toContain(volumeId)

  const zone = run.target.zones.find(({ nodes }) => nodes[0]?.name === before.spec?.nodeName)
  if (!zone) throw new Error('the pod is in a zone')
  const cordon = await cause(FAULTS['cordon-zone'], context, zone)
  await cause(FAULTS['delete-pod'], context, { pod: 'db-0' })
  // The rest of a released address.
  await delay(30_000)
  await cordon.heal()
  expect((await readyPod('db-0', before.metadata?.uid)).status?.podIP).toBe(before.status?.podIP)
  await takeDown(benchRun)
  const ids = items.flatMap(({ spec }) => spec?.awsElasticBlockStore?.volumeID ?? [])
  expect(ids).toHaveLength(2)
  const ec2 = await bench.aws.ec2()
  await expect.poll(() => ec2.listVolumes(ids), { timeout: 10_000 }).toEqual([])
})
