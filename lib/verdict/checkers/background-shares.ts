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
    const { untilNs, seenNs = [phase.fromNs] } = phase
    // Refusals are expected from when the first fault was seen to act. Errors count from the start, but answers
    // from before the last fault acted can't make up for later errors.
    const starts = (
      maxRatio < 1 ? [Math.min(...seenNs)] : [phase.fromNs, Math.max(...seenNs)]
    ).filter((fromNs) => untilNs - fromNs >= SHORTEST_NS)
    return [...Map.groupBy(background, ({ zone }) => zone)].flatMap(([zone, own]) => {
      const shares = starts.map((fromNs) => {
        const due = own.filter(({ dueNs }) => dueNs >= fromNs && dueNs < untilNs)
        const served = due.filter(
          ({ outcome, doneNs }) => outcome === 'ok' && (maxRatio === 1 || doneNs < untilNs),
        )
        return { ok: countOf(served), count: countOf(due) }
      })
      const broken = shares.find(({ ok, count }) => ok / count < minRatio || ok / count > maxRatio)
      if (!broken) return []
      return `${broken.ok} of the ${broken.count} operations of the background load in ${zone} were acknowledged ${phaseText(phase, all)}.`
    })
  })
  const [summary] = details
  return summary === undefined
    ? []
    : [{ verdict: 'false', summary, evidence: { zones: [], measures: [], details } }]
}
