import type { Defect, DefectRun } from '../defect.ts'
import { loseServers } from '../pods.ts'

/** The faults of the default run, each with the pods to delete. */
const FAULTS = [
  ['cordon', ['cassandra-1']],
  ['detach', ['cassandra-0']],
  // With a spare node, the first server may be back before the heal, so it goes again. One must stay,
  // or the servers lose each other's addresses.
  ['terminate', ['cassandra-0', 'cassandra-2']],
] as const

/** Defects that each fault of `npm test` must notice. */
export const DEFAULT_RUN_DEFECTS: readonly Defect[] = FAULTS.map(([name, lost]): Defect => ({
  name: `second-server-in-${name}`,
  defect: 'A second server is lost when the heal begins, while the first is still away.',
  seams: { whileClosed: (context) => loseServers(context, lost) },
  red: {
    id: `cassandra/failover/${name}`,
    errorClass: 'AvailabilityError',
    reason: /^Operations stopped for .* while recovering from/,
  },
}))

export const DEFAULT_RUN_RUNS: readonly DefectRun[] = [
  {
    suite: 'long',
    defects: DEFAULT_RUN_DEFECTS.map(({ name }) => name),
    run: DEFAULT_RUN_DEFECTS.map(({ red }) => red.id),
  },
]
