import type { Counted } from '../../base/model/rate.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { phaseText } from './availability-text.ts'
import type { AvailabilityEvidence, AvailabilityExpectation } from './availability.ts'
import { countOf } from './findings.ts'
import type { Phase } from './phases.ts'

/** Operations that were counted together were due within this time after the first of them. */
const COUNTED_NS = 1e9
/** A shorter phase is nearly all edges. */
const SHORTEST_NS = 2 * COUNTED_NS

/**
 * A history is only a sample of a stated rate, and may lack a rare failure. So a limit on the share of acknowledged
 * operations must hold for the background load too.
 *
 * @returns only what refutes the claim, or casts doubt on it
 */
export function judgeBackgroundShares(
  background: readonly Counted[],
  { minRatio = 0, maxRatio = 1 }: Pick<AvailabilityExpectation, 'minRatio' | 'maxRatio'>,
  covered: readonly Phase[],
  all: readonly Phase[],
): Judgement<AvailabilityEvidence>[] {
  const shares = covered.flatMap((phase) => {
    const { untilNs, seenNs = [phase.fromNs] } = phase
    // Refusals are expected from when the first fault was seen to act. Errors count from the start, but answers
    // from before the last fault acted can't make up for later errors.
    const starts = (
      maxRatio < 1 ? [Math.min(...seenNs)] : [phase.fromNs, Math.max(...seenNs)]
    ).filter((fromNs) => untilNs - fromNs >= SHORTEST_NS)
    return [...Map.groupBy(background, ({ zone }) => zone)].map(([zone, own]) =>
      starts.map((fromNs) => {
        const due = own.filter(({ dueNs }) => dueNs >= fromNs && dueNs < untilNs)
        const served = due.filter(
          ({ outcome, doneNs }) => outcome === 'ok' && (maxRatio === 1 || doneNs < untilNs),
        )
        const early = own.filter(
          ({ outcome, dueNs }) => outcome !== 'ok' && dueNs < fromNs && fromNs < dueNs + COUNTED_NS,
        )
        return {
          what: `operations of the background load in ${zone}`,
          when: phaseText(phase, all),
          ok: countOf(served),
          count: countOf(due),
          // Only the first of each group is known to have been due before the start.
          unplaced: countOf(early) - early.length,
        }
      }),
    )
  })
  const details = shares
    .flatMap(
      (own) => own.find(({ ok, count }) => ok / count < minRatio || ok / count > maxRatio) ?? [],
    )
    .map(({ ok, count, what, when }) => `${ok} of the ${count} ${what} were acknowledged ${when}.`)
  const evidence = { zones: [], measures: [], details }
  if (details[0] !== undefined) return [{ verdict: 'false', summary: details[0], evidence }]
  const unsure = shares.flat().find(({ ok, count, unplaced }) => ok / (count + unplaced) < minRatio)
  if (!unsure) return []
  const summary = `Up to ${unsure.unplaced} more ${unsure.what} may have failed ${unsure.when}, which would break minRatio. They are counted by the second, so their exact times are not known.`
  return [{ verdict: 'unknown', summary, evidence }]
}
