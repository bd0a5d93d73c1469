import type { OperationRecord } from '../../base/model/operation.ts'
import type { Interruption } from '../../base/model/zone-trial.ts'

/** Operations that were due from `fromNs` and before `untilNs` are judged. */
export interface ServiceWindow {
  readonly fromNs: number
  readonly untilNs: number
  /** Service is steady if no operation fails for this long. */
  readonly steadyNs: number
}

/** An answer that takes longer counts as a pause of the service. */
const STALL_NS = 1e9

/**
 * How long operations were not served steadily. An interruption lasts from a failed operation to the
 * first answer of a steady stretch, so a trickle of answers doesn't end it. Interruptions add up.
 * Reports keep this measure for their readers; limits apply to `measureOutage`. n log n.
 *
 * @param isServed default: the operation was acknowledged
 */
export function measureInterruption(
  operations: readonly OperationRecord[],
  { fromNs, untilNs, steadyNs }: ServiceWindow,
  isServed: (operation: OperationRecord) => boolean = ({ outcome }) => outcome === 'ok',
): Interruption {
  const due = operations
    .filter(({ dueNs }) => dueNs >= fromNs && dueNs < untilNs)
    .toSorted((a, b) => a.dueNs - b.dueNs)
  let lastFailure = { at: -1, dueNs: -Infinity, endNs: 0 }
  let [stoppedNs, slowestNs, failed, answered] = [0, 0, 0, 0]
  for (const [at, operation] of due.entries()) {
    const { dueNs, doneNs } = operation
    if (isServed(operation)) {
      slowestNs = Math.max(slowestNs, doneNs - dueNs)
      continue
    }
    const next = due[at + 1]
    const endNs = next && isServed(next) ? next.doneNs : (next?.dueNs ?? untilNs)
    const goesOn = dueNs - lastFailure.dueNs < steadyNs
    stoppedNs += endNs - (goesOn ? lastFailure.endNs : dueNs)
    if (goesOn) answered += at - lastFailure.at - 1
    failed += 1
    lastFailure = { at, dueNs, endNs }
  }
  const isLastServed = lastFailure.at < due.length - 1
  return {
    stoppedMs: Math.round(Math.max(stoppedNs, slowestNs > STALL_NS ? slowestNs : 0) / 1e6),
    resumed: isLastServed && untilNs - Math.max(fromNs, lastFailure.dueNs) >= steadyNs,
    answered: failed === 0 ? 1 : answered / (answered + failed),
  }
}
