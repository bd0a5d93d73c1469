import type { OperationRecord } from '../../base/model/operation.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import type { AvailabilityEvidence } from './availability.ts'
import { seconds } from './findings.ts'
import { attemptsOf, measureOutage } from './outage.ts'
import type { Phase } from './phases.ts'

export interface PhaseOutage {
  readonly of: string
  readonly fromNs: number
  readonly untilNs: number
  readonly badMs: number
}

/**
 * The outages of writes and of reads in these phases, as trials and goals measure them. Phases that
 * touch count as one, so that the heal of one of two faults doesn't halve an outage.
 */
export function outagesIn(
  history: readonly OperationRecord[],
  phases: readonly Phase[],
): PhaseOutage[] {
  const windows: { fromNs: number; untilNs: number }[] = []
  for (const { fromNs, untilNs } of phases) {
    const last = windows.at(-1)
    if (last?.untilNs === fromNs) last.untilNs = untilNs
    else windows.push({ fromNs, untilNs })
  }
  const attempts = Object.entries(attemptsOf(history, ({ outcome }) => outcome !== 'ok'))
  return windows.flatMap((window) =>
    attempts
      .filter(([, all]) => all.length > 0)
      .map(([of, all]) => ({
        of,
        ...window,
        badMs: measureOutage(all, { ...window, steadyNs: 0 }).badMs,
      })),
  )
}

/** Adds the outages to a judgement, which becomes false if one of them is over the limit. */
export function withOutages(
  judgement: Judgement<AvailabilityEvidence>,
  outages: readonly PhaseOutage[],
  limitMs: number,
): Judgement<AvailabilityEvidence> {
  const over = outages.filter(({ badMs }) => badMs > limitMs)
  const told = (over.length > 0 ? over : outages).map(
    ({ of, badMs }) =>
      `The ${of} had an outage of ${seconds(badMs * 1e6)} (limit: ${seconds(limitMs * 1e6)}).`,
  )
  return over.length > 0
    ? { ...judgement, verdict: 'false', summary: [...told, judgement.summary].join(' ') }
    : { ...judgement, summary: [judgement.summary, ...told].join(' ') }
}
