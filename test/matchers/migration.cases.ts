import { vi } from 'vitest'
import { LegacyCluster } from '../../fixtures/cassandra/migration/legacy-cluster.ts'
import { Migrated } from '../../fixtures/cassandra/migration/migrated.ts'
import { MigrationCheck } from '../../fixtures/cassandra/migration/migration-check.ts'
import { RolledBack } from '../../fixtures/cassandra/migration/rolled-back.ts'
import { TransfersExpectations } from '../../fixtures/cassandra/migration/transfers-expectations.ts'
import { InconclusiveError } from '../../lib/base/model/errors.ts'
import { until } from '../../lib/base/std/poll.ts'
import { IDENTITY_SCRIPT, parseIdentity } from '../../lib/migrate/identity.ts'
import * as shell from '../../lib/migrate/instance-shell.ts'
import type { Finding } from '../../lib/migrate/finding.ts'
import {
  type CassandraNode,
  cassandraNode,
  identityOf,
  nodetoolStatus,
  ringIn,
  tableOf,
} from './cassandra-nodes.ts'
import type { Bench, Cases } from './frame.ts'
import { named, standIn } from './servers.ts'

interface Size {
  readonly nodes?: number
  readonly rows?: number
}

/** A finished migration of the machines `i-N` to the pods `db-N`, with what EC2 and their shells say. */
async function migration(bench: Bench, { nodes: count = 3, rows = 2 }: Size) {
  const machines = Array.from({ length: count }, (_, index) => ({
    ...cassandraNode(index),
    name: `i-${index}`,
    ip: `172.16.0.${index}`,
    state: 'running',
    files: 'as drained',
    /** Nodes in its ring beside the machines. */
    met: new Array<CassandraNode>(),
  }))
  const { cassandra, nodes: pods } = await ringIn(bench, 'abc'.slice(0, count), {
    beside: machines,
  })
  for (const node of [...machines, ...pods]) {
    for (let id = 0; id < rows; id++)
      tableOf(node, 'documents').set(id, { id, body: 'text', written: 1 })
  }
  vi.spyOn(shell, 'runOn').mockImplementation(async (_shell, { instanceId }, script) => {
    const machine = named(machines, instanceId)
    if (script === IDENTITY_SCRIPT) return identityOf(machine)
    return script === 'nodetool status'
      ? nodetoolStatus([...machines, ...machine.met])
      : machine.files
  })
  const volumes = [
    ...pods.map(({ volumeId, zone }) => ({ VolumeId: volumeId, AvailabilityZone: zone })),
    ...machines.map(({ name }) => ({
      VolumeId: `vol-of-${name}`,
      Attachments: [{ InstanceId: name, State: 'attached' }],
    })),
  ]
  const ec2 = {
    listVolumes: async () => volumes,
    listInstances: async () =>
      machines.map(({ name, state }) => ({ InstanceId: name, State: { Name: state } })),
  }
  const { context } = cassandra
  const site = { machines: machines.map(({ name, ip }) => ({ instanceId: name, address: ip })) }
  const legacy: LegacyCluster = Reflect.construct(LegacyCluster, [context, site, rows])
  const planned = pods.map(({ name, zone }, index) => ({
    index,
    zone,
    pod: name,
    claim: `data-${name}`,
    volume: `pv-${name}`,
    instanceId: `i-${index}`,
    source: { id: `vol-of-i-${index}` },
  }))
  const was = {
    legacy,
    plan: { nodes: planned },
    identities: machines.map((machine) => parseIdentity(identityOf(machine))),
    digests: await legacy.digests(),
    fingerprints: await legacy.fingerprints(),
    volumeIds: pods.map(({ volumeId }) => volumeId),
    volumesBefore: new Set(planned.map(({ source }) => source.id)),
  }
  const migrated = new Migrated(context, standIn(ec2), standIn(was))
  return { bench, context, cassandra, pods, machines, volumes, legacy, migrated }
}

type World = Awaited<ReturnType<typeof migration>>
type Change = (world: World) => unknown

/** Makes the cases of one matcher, each of which changes a finished migration and then calls it. */
const after =
  (call: (world: World) => Promise<void>) =>
  (change: Change, size: Size = {}) =>
  async (bench: Bench) => {
    const world = await migration(bench, size)
    change(world)
    await call(world)
  }

const asItIs: Change = () => undefined
const podWith =
  (parts: Partial<CassandraNode>): Change =>
  ({ pods }) =>
    Object.assign(pods[1] ?? {}, parts)
const machineWith =
  (parts: Partial<World['machines'][number]>): Change =>
  ({ machines }) =>
    Object.assign(machines[1] ?? {}, parts)
const podLostARow: Change = ({ pods }) => pods[1]?.tables.get('documents')?.delete(0)
const { hostId: ANOTHER_HOST } = cassandraNode(9)
const NO_NODES = { nodes: 0 }
const NO_ROWS = { rows: 0 }

const sameCluster = after(({ bench, migrated, cassandra }) =>
  bench.expect(migrated).toBeTheSameCluster(cassandra),
)
const copiesAlone = after(({ bench, migrated, cassandra }) =>
  bench.expect(migrated).toUseTheCopiesAlone(cassandra),
)
const sameRows = after(({ bench, migrated, cassandra }) =>
  bench.expect(migrated).toHaveTheSameRows(cassandra),
)
const sourceAlone = after(({ bench, migrated }) =>
  bench.expect(migrated).toHaveLeftTheSourceAlone(),
)

/** The legacy clients write until the drain, and the pods get all rows but the lost ones. */
const hasWrites = (writes: number, lost: number) =>
  after(async ({ bench, migrated, cassandra, legacy, machines, pods }) => {
    const drain = () => machines.map((machine) => Object.assign(machine, { isUp: false }))
    if (writes === 0) drain()
    const clients = await legacy.clients()
    await clients.untilAcknowledged(writes)
    drain()
    await until({ what: 'a refusal', budget: 'stateVisible' }, () => clients.refused > 0 || 'none')
    await clients.stop()
    for (const id of clients.acknowledged.slice(lost)) {
      for (const pod of pods) tableOf(pod, 'arrivals').set(id, { id })
    }
    await bench.expect(migrated).toHaveAcknowledgedWritesOf(clients, cassandra)
  })(asItIs)

const refuted = (saying: RegExp) =>
  after(({ bench, migrated, cassandra }) =>
    bench.expect(migrated).toBeRefuted((one) => one.checks.toHaveTheSameRows(cassandra), {
      mistake: 'a lost row',
      saying,
    }),
  )

const refusedByDatabase = after(({ bench, migrated, cassandra }) =>
  bench
    .expect(migrated)
    .toBeRefusedByTheDatabase(cassandra, { mistake: 'a rack', saying: /snitch/ }),
)
const deploymentFails =
  (said: string): Change =>
  ({ context }) =>
    vi.spyOn(context, 'ready').mockRejectedValue(new InconclusiveError(said))

const RACK: Finding = { id: 'rack', text: 'It is of rack r1.', todo: '', severity: 'refuse' }

const findsNothing = (findings: Finding[], nodes = 3) =>
  after(({ bench, context }) =>
    bench.expect(new MigrationCheck(context, findings, nodes)).toFindNothing(),
  )(asItIs)

const refusesRack = (findings: Finding[], nodes = 3) =>
  after(({ bench, context }) =>
    bench.expect(new MigrationCheck(context, findings, nodes)).toRefuse('a rack', [['rack', /r1/]]),
  )(asItIs)

const rolledBack = (matcher: 'toBeTheSameRing' | 'toHaveTheSameRows' | 'toTakeWrites') =>
  after(async ({ bench, context, legacy, migrated }) => {
    vi.spyOn(legacy, 'restart').mockResolvedValue()
    await bench.expect(await RolledBack.restart(context, migrated))[matcher]()
  })
const sameRing = rolledBack('toBeTheSameRing')
const sameLegacyRows = rolledBack('toHaveTheSameRows')
const takesWrites = rolledBack('toTakeWrites')

/** @param timesMs how long the adoption and then each way to load took for the sample */
function transfers({ bench, context, legacy }: World, timesMs: number[] = []) {
  const measured = timesMs.map((ms, at) => ({
    name: `way ${at}`,
    bytes: 1e6,
    stages: [{ what: 'all', ms, grows: at > 0 }],
  }))
  const subject = { context, legacy, measured, measuredAtMs: 0 }
  return bench.expect({ checks: new TransfersExpectations(standIn(subject)) })
}

const loaded = after((world) => transfers(world).toHaveLoadedEveryRow('network'))

const favoursAdoption = (timesMs: number[]) =>
  after((world) =>
    transfers(world, timesMs).toFavourAdoption({
      gigabytes: 1,
      reported: { who: 'somebody', megabytesPerSecond: 1 },
    }),
  )(asItIs)

export const cases: Cases = {
  'MigratedExpectations.toBeTheSameCluster': [
    ['true', /3 pods are the legacy nodes/, sameCluster(asItIs)],
    ['false', /db-1 has hostId/, sameCluster(podWith({ hostId: ANOTHER_HOST }))],
    ['empty', /nothing to look at\. 0 pods/, sameCluster(asItIs, NO_NODES)],
  ],
  'MigratedExpectations.toUseTheCopiesAlone': [
    ['true', /3 claims are bound/, copiesAlone(asItIs)],
    ['false', /pv-db-1 is vol-new, not vol-1/, copiesAlone(podWith({ volumeId: 'vol-new' }))],
    [
      'false',
      /vol-new was made beside/,
      copiesAlone(({ volumes }) => volumes.push({ VolumeId: 'vol-new', AvailabilityZone: 'a' })),
    ],
    ['empty', /nothing to look at\. 0 claims/, copiesAlone(asItIs, NO_NODES)],
  ],
  'MigratedExpectations.toHaveTheSameRows': [
    ['true', /Each of 3 replicas has all 2 rows/, sameRows(asItIs)],
    ['false', /db-1 has 1 rows/, sameRows(podLostARow)],
    ['empty', /nothing to look at\. Each of 3 replicas has all 0/, sameRows(asItIs, NO_ROWS)],
    ['empty', /nothing to look at\. Each of 0 replicas/, sameRows(asItIs, NO_NODES)],
  ],
  'MigratedExpectations.toHaveAcknowledgedWritesOf': [
    ['true', /All \d+ writes/, hasWrites(5, 0)],
    ['false', /1 of \d+ writes .* are missing/, hasWrites(5, 1)],
    ['empty', /wrote nothing/, hasWrites(0, 0)],
  ],
  'MigratedExpectations.toHaveLeftTheSourceAlone': [
    ['true', /3 legacy machines run/, sourceAlone(asItIs)],
    ['false', /The files on vol-of-i-1/, sourceAlone(machineWith({ files: 'changed' }))],
    ['false', /i-1 does not run/, sourceAlone(machineWith({ state: 'stopped' }))],
    [
      'false',
      /i-1 has 10.0.0.0 in its ring/,
      sourceAlone(machineWith({ met: [cassandraNode(0)] })),
    ],
    ['empty', /nothing to look at\. 0 legacy machines/, sourceAlone(asItIs, NO_NODES)],
  ],
  'MigratedExpectations.toBeRefuted': [
    ['true', /db-1 has 1 rows/, refuted(/has 1 rows/)(podLostARow)],
    ['false', /Noticed as something else/, refuted(/another rack/)(podLostARow)],
    // This pattern also matches the message of a check that has said nothing.
    ['false', /Nobody noticed/, refuted(/.*/)(asItIs)],
    ['empty', /Nobody noticed/, refuted(/has 1 rows/)(asItIs, NO_ROWS)],
  ],
  'MigratedExpectations.toBeRefusedByTheDatabase': [
    ['true', /snitch's rack/, refusedByDatabase(deploymentFails("The snitch's rack differs."))],
    ['false', /The database started/, refusedByDatabase(asItIs)],
    ['empty', /another reason: No pod/, refusedByDatabase(deploymentFails('No pod was made.'))],
  ],
  'MigrationCheckExpectations.toFindNothing': [
    ['true', /It finds nothing/, findsNothing([])],
    ['false', /It finds rack/, findsNothing([RACK])],
    ['empty', /nothing to look at/, findsNothing([], 0)],
  ],
  'MigrationCheckExpectations.toRefuse': [
    ['true', /rack: It is of rack r1/, refusesRack([RACK])],
    ['false', /It doesn't find rack/, refusesRack([])],
    ['empty', /nothing to look at/, refusesRack([RACK], 0)],
  ],
  'RolledBackExpectations.toBeTheSameRing': [
    ['true', /3 machines are up/, sameRing(asItIs)],
    ['false', /i-1 is \S+9, and was/, sameRing(machineWith({ hostId: ANOTHER_HOST }))],
    ['empty', /nothing to look at\. 0 machines/, sameRing(asItIs, NO_NODES)],
  ],
  'RolledBackExpectations.toHaveTheSameRows': [
    ['true', /Each of 3 legacy replicas has all 2 rows/, sameLegacyRows(asItIs)],
    ['false', /i-1 has 0 rows/, sameLegacyRows(machineWith({ tables: new Map() }))],
    ['empty', /nothing to look at\. Each of 3/, sameLegacyRows(asItIs, NO_ROWS)],
  ],
  'RolledBackExpectations.toTakeWrites': [
    ['true', /All 3 machines take writes/, takesWrites(asItIs)],
    ['false', /at ALL through i-0 failed: Code 4096/, takesWrites(machineWith({ isUp: false }))],
    ['empty', /nothing to look at\. All 0 machines/, takesWrites(asItIs, NO_NODES)],
  ],
  'TransfersExpectations.toHaveLoadedEveryRow': [
    ['true', /Each of 3 replicas has all 2 rows/, loaded(asItIs)],
    ['false', /db-1 has 1 of 2 rows/, loaded(podLostARow)],
    ['empty', /nothing to look at\. Each of 3/, loaded(asItIs, NO_ROWS)],
  ],
  'TransfersExpectations.toFavourAdoption': [
    ['true', /Adoption takes 60 s/, favoursAdoption([60_000, 1000, 1000, 1000, 1000])],
    [
      'false',
      /By way 2 the rows are there no later/,
      favoursAdoption([60_000, 1000, 1, 1000, 1000]),
    ],
    ['empty', /was not measured/, favoursAdoption([])],
  ],
}
