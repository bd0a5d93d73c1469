import type { Counted } from '../../base/model/rate.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { phaseText } from './availability-text.ts'
import type { AvailabilityEvidence, AvailabilityExpectation } from './availability.ts'
import { countOf } from './findings.ts'
import type { Phase } from './phases.ts'

/** The background load is counted by seconds, so fewer say little about the edges of a phase. */
const SHORTEST_NS = 2e9

/**
 * A history is only a sample of a stated rate, and may lack a rare failure. So a limit on the share of acknowledged
 * operations must hold for the background load too.
 *
 * @returns only what refutes the claim
 */
export function judgeBackgroundShares(
  background: readonly Counted[],
  { minRatio = 0, maxRatio = 1 }: Pick<AvailabilityExpectation, 'minRatio' | 'maxRatio'>,
  covered: readonly Phase[],
  all: readonly Phase[],
): Judgement<AvailabilityEvidence>[] {
  const details = covered.flatMap((phase) => {
    // Refusals are expected only from when a fault was seen to act.
    const fromNs = maxRatio < 1 ? Math.max(phase.fromNs, ...(phase.seenNs ?? [])) : phase.fromNs
    if (phase.untilNs - fromNs < SHORTEST_NS) return []
    const due = background.filter(({ dueNs }) => dueNs >= fromNs && dueNs < phase.untilNs)
    return [...Map.groupBy(due, ({ zone }) => zone)].flatMap(([zone, own]) => {
      const served = own.filter(
        ({ outcome, doneNs }) => outcome === 'ok' && (maxRatio === 1 || doneNs < phase.untilNs),
      )
      const [ok, count] = [countOf(served), countOf(own)]
      if (ok / count >= minRatio && ok / count <= maxRatio) return []
      return `${ok} of the ${count} operations of the background load in ${zone} were acknowledged ${phaseText(phase, all)}.`
    })
  })
  const [summary] = details
  return summary === undefined
    ? []
    : [{ verdict: 'false', summary, evidence: { zones: [], measures: [], details } }]
}
