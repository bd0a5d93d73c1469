import type { OperationRecord } from '../../base/model/operation.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { formatDuration } from '../../base/std/text.ts'
import type { AvailabilityEvidence } from './availability.ts'
import { groupsIn, isOf } from './operation-groups.ts'
import type { Phase } from './phases.ts'
import { BY_CHANCE, isSteadyAt } from './steady-service.ts'

const STEP_NS = 2e9
/** Longer than the timeout of an operation, so that a slow service gives some answer. */
const SILENT_NS = 15e9
/** Whether service is steady depends on no earlier operations. */
const RECENT_NS = 60e9

/**
 * Refutes a service that was steady under a fault, broke down, and had not returned when the hold
 * ended. Only the heal has kept that downtime short, so no limit can excuse it.
 *
 * @param phases all that the clients lived through
 * @param gaveUpNs when the wait for steady service at the end of the hold ran out
 * @param limitsTime also refutes a service that was never steady, and gave no answer at the end
 */
export function judgeLateHarm(
  history: readonly OperationRecord[],
  phases: readonly Phase[],
  gaveUpNs: number,
  limitsTime: boolean,
): Judgement<AvailabilityEvidence>[] {
  const seenNs = phases.flatMap((phase) => phase.seenNs ?? [])
  const fromNs = Math.max(0, ...seenNs)
  const length = (gaveUpNs - fromNs) / STEP_NS
  const earlierNs = Array.from({ length }, (_, step) => gaveUpNs - step * STEP_NS)
  return groupsIn(history).flatMap((group) => {
    const own = history.filter((one) => isOf(one, group))
    const steadyNs = earlierNs.find((untilNs) =>
      isSteadyAt(own, { fromNs: Math.max(fromNs, untilNs - RECENT_NS), untilNs }),
    )
    if (steadyNs === gaveUpNs) return []
    if (steadyNs !== undefined) {
      return refuted(
        `The ${group} were served steadily until about ${timeBetween(fromNs, steadyNs)} after the fault. ` +
          `They then broke down, and had not recovered ${timeBetween(steadyNs, gaveUpNs)} later, when the hold ended.`,
      )
    }
    const last = own.filter(({ dueNs }) => dueNs >= gaveUpNs - SILENT_NS && dueNs < gaveUpNs)
    const isAnswered = last.some(({ outcome, doneNs }) => outcome === 'ok' && doneNs < gaveUpNs)
    if (!limitsTime || isAnswered || last.length <= BY_CHANCE) return []
    return refuted(
      `The ${group} were still down ${timeBetween(fromNs, gaveUpNs)} after the fault, when the hold ended. If you expect that, set downUntilHeal.`,
    )
  })
}

function timeBetween(fromNs: number, untilNs: number): string {
  return formatDuration((untilNs - fromNs) / 1e6)
}

function refuted(summary: string): Judgement<AvailabilityEvidence> {
  return { verdict: 'false', summary, evidence: { zones: [], measures: [], details: [summary] } }
}
