import { afterAll, beforeAll, expect, test } from 'vitest'
import { cassandraAccess } from '../../lib/databases/cassandra/driver/access.ts'
import { cassandraFacts } from '../../lib/databases/cassandra/facts.ts'
import { AgentFleet } from '../../lib/traffic/agent/remote/fleet.ts'
import type { FleetOptions } from '../../lib/traffic/agent/remote/install-agents.ts'
import { cause } from '../../lib/faults/active-fault.ts'
import { killProcess } from '../../lib/faults/kill-process.ts'
import { zonePartition } from '../../lib/faults/zone-partition.ts'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import type { OperationRecord, Schedule } from '../../lib/base/model/operation.ts'
import { poll, until } from '../../lib/base/std/poll.ts'
import { ordersOf } from '../../lib/traffic/workloads/agenda.ts'
import { listed, planOf } from '../../lib/traffic/workloads/testing/listed.ts'
import { type BenchRun, FaultBench } from '../benches/fault-bench.ts'
import { undoAll } from '../../lib/runner/undo/undo.ts'

/**
 * Agents in pods of real zones, without a database. Every operation is refused, but every one must
 * still be in the records.
 */
let bench: FaultBench

beforeAll(async () => {
  bench = await FaultBench.start('agents-test')
})
afterAll(() => bench[Symbol.asyncDispose]())

const DATABASE = cassandraAccess('nobody.default.svc.cluster.local', 9042, {
  datacenter: 'none',
  consistency: 'QUORUM',
})

interface Told {
  readonly kind: string
  readonly subject?: string
  readonly data?: Readonly<Record<string, unknown>>
}

async function install(
  { run, context }: BenchRun,
  cluster: Cluster = bench.cluster,
): Promise<{ fleet: AgentFleet; schedules: Schedule[]; told: Told[] }> {
  const told: Told[] = []
  const options: FleetOptions = {
    ...context,
    database: cassandraFacts,
    cluster,
    events: { emit: (event) => void told.push(event) },
    zones: run.target.zones,
    runNowNs: () => Math.round(performance.now() * 1e6),
  }
  const fleet = await AgentFleet.install(options)
  const clients = fleet.agents.map(({ zone }) => ({ process: zone, zone }))
  const plan = planOf({ workload: 'availability', clients, durationMs: 600_000, ratePerSecond: 20 })
  const schedules = listed(plan)
  await fleet.load(ordersOf(plan), DATABASE)
  await fleet.start()
  return { fleet, schedules, told }
}

async function someHistory(fleet: AgentFleet): Promise<void> {
  await until({ what: 'some history of each agent', budget: 'clientsStop' }, () => {
    const read = fleet.agents.map(({ history }) => history.last)
    return read.every((last) => last > 3) || read
  })
}

function untilTold(told: readonly Told[], kind: string, zone: string): Promise<Told> {
  return poll({ what: `${kind} of ${zone}`, budget: 'clientsStop', intervalMs: 100 }, () => {
    const found = told.find((event) => event.kind === kind && event.subject === `zone/${zone}`)
    return found ? { done: true, value: found } : { done: false, seen: told }
  })
}

/** Checks that every operation that was due is there once, in order. */
function expectWhole(records: readonly OperationRecord[], schedule: Schedule | undefined): void {
  expect(records.length).toBeGreaterThan(0)
  const planned = (schedule?.operations ?? []).slice(0, records.length)
  expect(records.map(({ index }) => index).toSorted((a, b) => a - b)).toEqual(
    planned.map(({ index }) => index),
  )
}

async function takeDown(bench: BenchRun): Promise<void> {
  expect(await undoAll(bench.run, bench.run.journal.pending())).toEqual([])
  expect(await bench.leaks()).toEqual([])
}

test('a zone that is cut off goes on and is read later; a killed agent goes on from where it is', async () => {
  const run = await bench.run()
  const { fleet, schedules, told } = await install(run)
  const [killed, cut] = run.run.target.zones
  if (!killed || !cut) throw new Error('the lab has three zones')
  const victim = fleet.agents.find(({ zone }) => zone === killed.name)
  await someHistory(fleet)
  const plan = await zonePartition.plan(run.context, cut)
  // Not observed here: the fault's own test checks that the API server loses the node.
  const { changes } = await zonePartition.inject(run.context, plan)
  await cause(killProcess, run.context, { pod: victim?.pod ?? '', container: 'agent' })
  await untilTold(told, 'agent.silent', cut.name)
  await untilTold(told, 'agent.restarted', killed.name)
  await run.context.takeBack(changes)
  await untilTold(told, 'agent.back', cut.name)
  await fleet.stop()
  fleet[Symbol.dispose]()

  const histories = fleet.histories()
  expect(histories.map(({ zone, isLost }) => [zone, isLost])).toEqual(
    run.run.target.zones.map(({ name }) => [name, false]),
  )
  for (const { zone, records, uncertaintyNs, withoutRecord, unmeasured } of histories) {
    expectWhole(
      records,
      schedules.find((one) => one.zone === zone),
    )
    expect(uncertaintyNs).toBeLessThan(100e6)
    expect(unmeasured).toBe(0)
    // The driver itself refuses, so nothing was sent.
    const recorded = records.filter(({ error }) => error !== 'no-record')
    expect(new Set(recorded.map(({ outcome }) => outcome))).toEqual(new Set(['fail']))
    // Nothing was recorded while the process was away. In the other zones everything was recorded.
    expect([zone, withoutRecord > 0]).toEqual([zone, zone === killed.name])
    // The next process ran the later operations.
    expect(records.at(-1)?.outcome).toBe('fail')
  }
  await takeDown(run)
})

test('who may not use the proxy asks by exec; what an agent did that is gone is unknown', async () => {
  const run = await bench.run()
  const { fleet, schedules, told } = await install(run, await withoutProxy())
  const ways = told.filter(({ kind }) => kind === 'agent.ready').map(({ data }) => data)
  expect(ways).toMatchObject(Array.from({ length: 3 }, () => ({ transport: 'exec' })))
  const [lost] = fleet.agents
  if (!lost) throw new Error('there should be agents')
  await someHistory(fleet)
  await bench.cluster.core.deleteNamespacedPod({ namespace: 'default', name: lost.pod })
  await until({ what: 'the end of an agent', budget: 'podGone' }, async () => {
    const { items } = await bench.cluster.core.listNamespacedPod({ namespace: 'default' })
    const left = items.filter(({ metadata }) => metadata?.name === lost.pod)
    return left.length === 0 || 'it is still there'
  })
  await fleet.stop()
  const sinceStartNs = performance.now() * 1e6 - fleet.startRunNs
  fleet[Symbol.dispose]()

  expect(told.filter(({ kind }) => kind === 'agent.lost')).toMatchObject([
    { subject: `zone/${lost.zone}` },
  ])
  for (const { zone, records, isLost, withoutRecord } of fleet.histories()) {
    expectWhole(
      records,
      schedules.find((one) => one.zone === zone),
    )
    expect([zone, isLost]).toEqual([zone, zone === lost.zone])
    const unknown = records.filter(({ outcome }) => outcome === 'info')
    expect(unknown).toHaveLength(withoutRecord)
    // All of them come after the last one that was read.
    expect(records.slice(records.length - withoutRecord)).toEqual(unknown)
    expect(withoutRecord > 0).toBe(isLost)
    // Operations that would have been due later were never sent.
    expect(records.at(-1)?.dueNs).toBeLessThan(sinceStartNs)
  }
  await takeDown(run)
})

/** A user with all rights that agents need, except the proxy. */
async function withoutProxy(): Promise<Cluster> {
  const { objects } = bench.cluster
  const header = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'no-proxy' } }
  const rules = [
    { apiGroups: [''], resources: ['pods', 'pods/exec', 'configmaps'], verbs: ['get', 'create'] },
    { apiGroups: [''], resources: ['nodes'], verbs: ['list'] },
  ]
  await objects.create({ ...header, kind: 'ClusterRole', rules })
  await objects.create({
    ...header,
    kind: 'ClusterRoleBinding',
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'no-proxy' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'no-proxy' }],
  })
  const { kubeconfig, context } = bench.started.description
  return Cluster.connect({ kubeconfig, context, impersonate: 'no-proxy' })
}
