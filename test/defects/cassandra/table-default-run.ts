import type { Defect, DefectRun } from '../defect.ts'
import { loseAnother } from '../pods.ts'

/** The faults of the default run, each with pods that it doesn't hit. */
const FAULTS = [
  ['cordon', ['cassandra-1']],
  ['detach', ['cassandra-0']],
  // With a spare node, the first server may be back before the heal, so two more must go.
  ['terminate', ['cassandra-0', 'cassandra-1']],
] as const

/** Defects that each fault of `npm test` must notice. */
export const DEFAULT_RUN_DEFECTS: readonly Defect[] = FAULTS.map(([name, spared]): Defect => ({
  name: `second-server-in-${name}`,
  defect: 'More servers are lost when the heal begins, so that two are away at once.',
  seams: {
    whileClosed: async (context) => {
      for (const pod of spared) await loseAnother(context, pod)
    },
  },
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
