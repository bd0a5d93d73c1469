import { injectElsewhere, injectNothing, withoutCordonsNoted } from '../faults.ts'
import { deleteByForce, hangToo } from '../pods.ts'
import { mountElsewhere, swapClaims } from '../volumes.ts'
import { changeRowOnOneReplica, dropAcknowledgedId } from './row.ts'
import type { Defect, DefectRun } from '../defect.ts'

/**
 * Defects of Cassandra and of its pods, volumes and clients.
 *
 * Defects that make a node lose its data use cassandra-0, the seed. It joins again at once as
 * another member. Any other node refuses to bootstrap while its old self is missed. It would only
 * be not ready after five minutes.
 */
export const CASSANDRA_DEFECTS: readonly Defect[] = [
  {
    name: 'data-not-on-the-claim',
    defect: 'The claim is mounted elsewhere, so the data is in the container and dies with it.',
    seams: { manifests: (objects) => objects.map((item) => mountElsewhere(item)) },
    isDeployed: true,
    red: { id: 'cassandra/failover/cordon', errorClass: 'IdentityError', reason: /another member/ },
  },
  {
    name: 'replication-factor-1',
    defect: 'The keyspace keeps one copy of each row.',
    seams: { replicationFactor: 1 },
    isDeployed: true,
    red: {
      id: 'cassandra/failover/replicas',
      errorClass: 'PlacementError',
      reason: /has 1 replicas, not 3/,
    },
  },
  {
    name: 'claims-swapped',
    defect: 'The claims of cassandra-1 and cassandra-2 lead to one another’s volumes.',
    seams: {
      afterMassDeletion: async (context) =>
        swapClaims(context, await context.ownDeployment(), 1, 2),
    },
    red: {
      id: 'cassandra/failover/all-pods',
      errorClass: 'IdentityError',
      reason: /was on volume .* and is on/,
    },
  },
  {
    name: 'row-changed-on-one-replica',
    defect: 'One replica holds another value than the one that was acknowledged.',
    seams: { beforeReplicaReads: changeRowOnOneReplica },
    red: {
      id: 'cassandra/failover/replicas',
      errorClass: 'DataLossError',
      reason: /On .*Row eu-south-1 should be/,
    },
  },
  {
    name: 'write-dropped',
    defect: 'A write is acknowledged and dropped; the row that is there has the same values.',
    seams: { write: () => Promise.resolve() },
    red: {
      id: 'cassandra/failover/cordon-1',
      errorClass: 'DataLossError',
      reason: /Row eu-south-1 is that of \d+, an earlier write/,
    },
  },
  {
    name: 'acknowledged-id-dropped',
    defect: 'A write that was acknowledged to a client is gone.',
    seams: { beforeLastReads: dropAcknowledgedId },
    red: {
      id: 'cassandra/process/killed',
      errorClass: 'DataLossError',
      reason: /1 of \d+ acknowledged writes was lost/,
    },
  },
  {
    name: 'fault-not-injected',
    defect: 'The database is said to hang and doesn’t.',
    seams: { fault: injectNothing },
    red: {
      id: 'cassandra/process/hung',
      errorClass: 'InconclusiveError',
      reason: /pause-process .*not observed/,
    },
  },
  {
    name: 'outage-in-another-zone',
    defect: 'Another zone loses its power than the one that is named.',
    seams: { fault: injectElsewhere },
    red: {
      id: 'cassandra/zone-outage/quorum',
      errorClass: 'InconclusiveError',
      reason: /zone-outage .*not observed: .* to be stopped/,
    },
  },
  {
    name: 'detach-only-reported',
    defect: 'The volume is said to be detached and isn’t.',
    seams: { fault: injectNothing },
    red: {
      id: 'cassandra/detach/normal',
      errorClass: 'InconclusiveError',
      reason: /detach-volume .*not observed: .* to be detached or busy .*last seen: attached/,
    },
  },
  {
    name: 'hung-with-its-volume',
    defect: 'The database hangs together with its volume, and its readiness probe fails.',
    seams: { fault: hangToo },
    red: {
      id: 'cassandra/slow-volume/stalled',
      errorClass: 'AvailabilityError',
      reason: /^Pod cassandra-1 was not Ready .*during the fault/,
    },
  },
  {
    name: 'slow-only-reported',
    defect: 'The volume is said to be slow and isn’t.',
    seams: { fault: injectNothing },
    red: {
      id: 'cassandra/slow-volume/slow',
      errorClass: 'InconclusiveError',
      reason: /slow-volume .*not observed/,
    },
  },
  {
    name: 'heal-skipped',
    defect: 'The fault is said to be healed and isn’t.',
    seams: { heal: () => Promise.resolve() },
    red: {
      id: 'cassandra/detach/forced',
      errorClass: 'AvailabilityError',
      reason: /nothing replaced it/,
    },
  },
  {
    name: 'journal-not-written',
    defect: 'The zone is cordoned, and the journal has nothing of it.',
    seams: { faultContext: withoutCordonsNoted },
    red: {
      id: 'cassandra/cordon/pending',
      errorClass: 'CleanupError',
      reason: /The journal has nothing of/,
    },
    leaves: { exitCode: 4, leaks: [/^Node .* was schedulable .* is cordoned/] },
  },
  {
    name: 'repair-skipped',
    defect: 'The repair is said to be done and isn’t.',
    seams: { repair: () => Promise.resolve() },
    red: {
      id: 'cassandra/partition/repair',
      errorClass: 'DataLossError',
      reason: /^\d+ acknowledged ids are missing: .* on cassandra-2/,
    },
  },
  {
    name: 'held-pod-deleted',
    defect: 'The pod of a machine without power is deleted by force while its kubelet is away.',
    seams: { whileHeld: deleteByForce },
    red: {
      id: 'cassandra/power-cut/held',
      errorClass: 'SchedulingError',
      reason: /^Pod cassandra-1 went away on \S+ while its node was gone/,
    },
  },
  {
    name: 'budget-without-effect',
    defect: 'The disruption budget lets every pod go.',
    seams: { minAvailable: () => 0 },
    red: {
      id: 'cassandra/drain/budget',
      errorClass: 'AvailabilityError',
      reason: /^Pod cassandra-2 was evicted while others were away/,
    },
  },
  {
    name: 'consistency-lowered',
    defect: 'What is asked at QUORUM goes out at ONE, as with a driver that downgrades.',
    seams: { consistency: () => 'ONE' },
    red: {
      id: 'cassandra/two-zones-batch/no-loss',
      errorClass: 'AvailabilityError',
      reason: /A read at QUORUM succeeded, though.* A write at QUORUM succeeded, though/,
    },
  },
  {
    name: 'cordon-not-applied',
    defect: 'The zone is said to be cordoned and isn’t.',
    seams: { fault: injectNothing },
    red: {
      id: 'cassandra/failover/cordon-2',
      errorClass: 'InconclusiveError',
      reason: /was not observed/,
    },
  },
  {
    name: 'volume-left',
    defect: 'The clean-up forgets a claim, and so its volume.',
    seams: { claimsToDelete: (claims) => claims.slice(1) },
    red: {
      id: 'cassandra/failover/cleanup',
      errorClass: 'LeftoverError',
      reason: /is left, Bound.*EC2 lists volume/,
    },
  },
]

/**
 * Each defect in one run. A defect that spoils the deployment for later scenarios has its own run.
 */
export const CASSANDRA_RUNS: readonly DefectRun[] = [
  {
    suite: 'long',
    defects: ['data-not-on-the-claim'],
    run: [
      'cassandra/failover/placement',
      'cassandra/failover/replicas',
      'cassandra/failover/cordon',
    ],
  },
  {
    suite: 'long',
    defects: ['replication-factor-1'],
    run: ['cassandra/failover/placement', 'cassandra/failover/replicas'],
  },
  {
    suite: 'long',
    defects: ['claims-swapped'],
    run: ['cassandra/failover/placement', 'cassandra/failover/all-pods'],
  },
  {
    suite: 'check',
    defects: ['acknowledged-id-dropped', 'fault-not-injected'],
    run: ['cassandra/process/killed', 'cassandra/process/hung'],
  },
  {
    suite: 'long',
    // The second scenario writes the rows that the third one's write would replace. After each red
    // scenario, the next one gets a new ring.
    defects: ['write-dropped', 'cordon-not-applied', 'volume-left'],
    run: [
      'cassandra/failover/placement',
      'cassandra/failover/replicas',
      'cassandra/failover/cordon-1',
      'cassandra/failover/cordon-2',
      'cassandra/failover/cleanup',
    ],
  },
  {
    suite: 'long',
    defects: ['row-changed-on-one-replica'],
    run: ['cassandra/failover/placement', 'cassandra/failover/replicas'],
  },
  {
    suite: 'long',
    defects: ['outage-in-another-zone'],
    run: ['cassandra/zone-outage/quorum'],
    holdSeconds: 5,
  },
  {
    suite: 'long',
    defects: ['detach-only-reported', 'heal-skipped'],
    run: ['cassandra/detach/normal', 'cassandra/detach/forced'],
    holdSeconds: 5,
  },
  {
    suite: 'long',
    defects: ['hung-with-its-volume', 'slow-only-reported'],
    run: ['cassandra/slow-volume/stalled', 'cassandra/slow-volume/slow'],
  },
  {
    suite: 'long',
    defects: ['repair-skipped'],
    run: ['cassandra/partition/repair'],
    holdSeconds: 5,
  },
  { suite: 'long', defects: ['held-pod-deleted'], run: ['cassandra/power-cut/held'] },
  { suite: 'long', defects: ['budget-without-effect'], run: ['cassandra/drain/budget'] },
  {
    suite: 'long',
    defects: ['consistency-lowered'],
    run: ['cassandra/two-zones-batch/no-loss'],
    holdSeconds: 5,
  },
  { suite: 'long', defects: ['journal-not-written'], run: ['cassandra/cordon/pending'] },
]
