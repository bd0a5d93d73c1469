import type { Counted } from '../../base/model/rate.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { phaseText } from './availability-text.ts'
import type { AvailabilityEvidence, AvailabilityExpectation } from './availability.ts'
import { countOf } from './findings.ts'
import type { Phase } from './phases.ts'
import { placementsIn, TIMES_NOT_KNOWN } from './placements.ts'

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
  const isRefusal = maxRatio < 1
  const shares = covered.flatMap((phase) => {
    const { untilNs, seenNs = [phase.fromNs] } = phase
    // Refusals are expected from when the first fault was seen to act. Errors count from the start, but answers
    // from before the last fault acted can't make up for later errors.
    const starts = isRefusal ? [Math.min(...seenNs)] : [phase.fromNs, Math.max(...seenNs)]
    const isServed = ({ outcome, doneNs }: Counted): boolean =>
      outcome === 'ok' && (!isRefusal || doneNs < untilNs)
    const breaks = (some: readonly Counted[]): boolean => {
      const share = countOf(some.filter(isServed)) / countOf(some)
      return share < minRatio || share > maxRatio
    }
    return [...Map.groupBy(background, ({ zone }) => zone)].map(([zone, own]) =>
      starts.map((fromNs) => {
        const due = own.filter(({ dueNs }) => dueNs >= fromNs && dueNs < untilNs)
        // Answers are usual until a fault acts, so those that began earlier cast no doubt on a refusal.
        const { best, worst } = placementsIn(
          own.filter((one) => !(isRefusal && isServed(one) && one.dueNs < fromNs)),
          { fromNs, untilNs },
          (one) => isServed(one) === isRefusal,
        )
        const what = `operations of the background load in ${zone} were acknowledged ${phaseText(phase, all)}`
        const text = (some: readonly Counted[]): string =>
          `${countOf(some.filter(isServed))} of the ${countOf(some)} ${what}`
        return {
          broken: breaks(best) ? `${text(due)}.` : undefined,
          doubt: breaks(worst) ? `The limit is broken if ${text(worst)}.` : undefined,
        }
      }),
    )
  })
  const details = shares.flatMap((own) => own.find(({ broken }) => broken)?.broken ?? [])
  const evidence = { zones: [], measures: [], details }
  if (details[0] !== undefined) return [{ verdict: 'false', summary: details[0], evidence }]
  const doubt = shares.flat().find((one) => one.doubt)?.doubt
  return doubt ? [{ verdict: 'unknown', summary: `${doubt} ${TIMES_NOT_KNOWN}`, evidence }] : []
}
