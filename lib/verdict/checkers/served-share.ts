import { type Operation, type Share, shareIn } from '../judge/carried.ts'
import type { Case } from '../judge/cases.ts'
import type { Figure } from '../judge/limit.ts'
import { SLOW_NS } from '../judge/outage.ts'
import { isIn, SECOND_NS, type Span } from '../judge/span.ts'
import { isUnrecorded } from '../../base/model/operation.ts'
import type { Phase } from './phases.ts'

/** A share, and how many of its operations were acknowledged too late to prove anything. */
export type ServedShare = Share & { readonly held: number }

/**
 * The share of a zone's operations in a phase that were not acknowledged. Errors count from the phase's start,
 * but the answers from before its faults were seen to act can't make up for later errors.
 *
 * @param isHealed whether a heal has ended the phase. It may have let slow operations through.
 */
export function unservedShare(
  operationsOf: (one: Case) => readonly Operation[],
  phase: Phase,
  isHealed: boolean,
  searches: readonly Span[] = [],
): Figure<ServedShare> {
  const { fromNs, untilNs, seenNs = [] } = phase
  const lastSeenNs = Math.max(fromNs, ...seenNs)
  // The seconds that a search adds to a fault must not make up for earlier failures.
  const endsNs = [
    untilNs,
    ...searches.flatMap((one) => (isIn(one.fromNs, phase) ? one.fromNs : [])),
  ]
  const hasFailed = ({ outcome }: Operation): boolean => outcome !== 'ok'
  const isHeld = (one: Operation): boolean =>
    isHealed && !hasFailed(one) && one.doneNs >= untilNs && untilNs - one.dueNs > SLOW_NS
  return (one) => {
    const operations = operationsOf(one).filter(
      ({ dueNs }) => dueNs >= fromNs - SECOND_NS && dueNs < untilNs,
    )
    // Of all starts, those just before an error give the highest share.
    const failedNs = operations
      .filter((early) => hasFailed(early) && early.dueNs < lastSeenNs)
      .map(({ dueNs }) => Math.max(fromNs, Math.floor(dueNs / SECOND_NS) * SECOND_NS))
    const shares = [...new Set([lastSeenNs, ...failedNs])]
      .flatMap((startNs) => endsNs.map((endNs) => ({ fromNs: startNs, untilNs: endNs })))
      .map((span) => shareIn(operations, span, hasFailed, (any) => hasFailed(any) || isHeld(any)))
      .filter(({ due }) => due > 0)
    const [highest] = shares.toSorted((a, b) => b.bad / b.due - a.bad / a.due)
    return {
      ...(highest ?? { bad: 0, due: 0 }),
      best: Math.max(0, ...shares.map(({ best }) => best)),
      worst: highest ? Math.max(...shares.map(({ worst }) => worst)) : Infinity,
      held: shareIn(operations, phase, isHeld).bad,
    }
  }
}

/**
 * The share of a zone's operations that were acknowledged in a phase, from when its first fault was seen to act.
 * An answer after its end refutes no refusal, and only a record can show one.
 */
export function answeredShare(
  operationsOf: (one: Case) => readonly Operation[],
  { fromNs, untilNs, seenNs }: Phase,
): Figure<Share> {
  const span = { fromNs: seenNs?.length ? Math.min(...seenNs) : fromNs, untilNs }
  const isAnswered = ({ outcome, doneNs }: Operation): boolean =>
    outcome === 'ok' && doneNs < untilNs
  const mayBeAnswered = (one: Operation): boolean =>
    isAnswered(one) || ('error' in one && isUnrecorded(one))
  // Answers are usual until a fault acts, so those that began earlier cast no doubt on a refusal.
  return (one) =>
    shareIn(
      operationsOf(one).filter((any) => any.dueNs >= span.fromNs || !isAnswered(any)),
      span,
      isAnswered,
      mayBeAnswered,
    )
}
