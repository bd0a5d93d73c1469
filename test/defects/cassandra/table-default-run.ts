import type { Defect, DefectRun } from '../defect.ts'
import { loseAnother } from '../pods.ts'

/** The faults of the default run, each with a pod that it doesn't hit. */
const FAULTS = [
  ['cordon', 'cassandra-1'],
  ['detach', 'cassandra-0'],
  ['terminate', 'cassandra-0'],
] as const

const SECOND_SERVER = FAULTS.map(([name, spared]): Defect => ({
  name: `second-server-in-${name}`,
  defect: 'A second server is lost when the heal begins, while the first is still away.',
  seams: { whileClosed: (context) => loseAnother(context, spared) },
  red: {
    id: `cassandra/failover/${name}`,
    errorClass: 'AvailabilityError',
    reason: /^Operations stopped for .* while recovering from/,
  },
}))

const ONE_REPLICA = FAULTS.map(([name]): Defect => ({
  name: `one-replica-in-${name}`,
  defect: 'The keyspaces keep one copy of each row.',
  seams: { replicationFactor: 1 },
  // The ring's random tokens decide which rows the victim has, and so which check fails first.
  red: {
    id: `cassandra/failover/${name}`,
    errorClass: 'CheckFailedError',
    reason: /QUORUM|at ALL succeeded|were lost|downtime|replicas, not 3/,
  },
}))

/** Defects that each fault of `npm test` must notice. */
export const DEFAULT_RUN_DEFECTS: readonly Defect[] = [...SECOND_SERVER, ...ONE_REPLICA]

export const DEFAULT_RUN_RUNS: readonly DefectRun[] = [SECOND_SERVER, ONE_REPLICA].map(
  (defects) => ({
    suite: 'long',
    defects: defects.map(({ name }) => name),
    run: defects.map(({ red }) => red.id),
  }),
)
