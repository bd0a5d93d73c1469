import type { OperationRecord } from '../../base/model/operation.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { formatDuration } from '../../base/std/text.ts'
import type { AvailabilityEvidence } from './availability.ts'
import { groupsIn, isOf } from './operation-groups.ts'
import type { Phase } from './phases.ts'
import { isSteadyAt } from './steady-service.ts'

const STEP_NS = 2e9
/** Whether service is steady depends on no earlier operations. */
const RECENT_NS = 60e9

/**
 * Refutes a service that was steady under a fault, broke down, and had not returned when the hold
 * ended. Only the heal has kept that downtime short, so no limit can excuse it.
 *
 * @param phases all that the clients lived through
 * @param gaveUpNs when the wait for steady service at the end of the hold ran out
 */
export function judgeLateHarm(
  history: readonly OperationRecord[],
  phases: readonly Phase[],
  gaveUpNs: number,
): Judgement<AvailabilityEvidence>[] {
  const seenNs = phases.flatMap((phase) => phase.seenNs ?? [])
  const fromNs = Math.max(0, ...seenNs)
  const length = (gaveUpNs - fromNs) / STEP_NS
  const earlierNs = Array.from({ length }, (_, step) => gaveUpNs - step * STEP_NS)
  return groupsIn(history).flatMap((group) => {
    const own = history.filter((one) => isOf(one, group))
    const steadyNs =
      earlierNs.find((untilNs) =>
        isSteadyAt(own, { fromNs: Math.max(fromNs, untilNs - RECENT_NS), untilNs }),
      ) ?? gaveUpNs
    if (steadyNs === gaveUpNs) return []
    const summary =
      `The ${group} were served steadily until about ${formatDuration((steadyNs - fromNs) / 1e6)} after the fault. ` +
      `They then broke down, and had not recovered ${formatDuration((gaveUpNs - steadyNs) / 1e6)} later, when the hold ended.`
    return { verdict: 'false', summary, evidence: { zones: [], measures: [], details: [summary] } }
  })
}
