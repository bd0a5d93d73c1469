import type { LoggedEvent, LoggedFault } from '../../../base/model/fault-events.ts'

/** The supervisor's event for a kubelet that has not renewed its Lease for the Lease's duration. */
export const LEASE_LOST = 'lease.lost'

/** A kubelet renews its Lease after a quarter of the duration. The rest allows for its jitter. */
const RENEWED_WITHIN = 0.3

/**
 * The earliest time by which an injected fault is known to have acted. That is when it was
 * observed, or before that, when the last of its nodes missed a heartbeat. The API's answer proves
 * nothing, because AWS acts later. What the database does is no proof either: it is being judged.
 *
 * @returns milliseconds on the run's clock; Infinity for a fault that was never observed
 */
export function seenToActMs(
  events: readonly LoggedEvent[],
  { injected, observed, touches = [] }: LoggedFault,
): number {
  if (observed === undefined) return Infinity
  const missedMs = touches
    .filter((item) => item.startsWith('node/'))
    .map((node) => {
      const lost = events.findLast(
        ({ kind, subject, atMs }) =>
          kind === LEASE_LOST && subject === node && atMs <= observed.atMs,
      )
      const seconds = lost?.data?.['seconds']
      if (!lost || lost.atMs < injected.atMs || typeof seconds !== 'number') return observed.atMs
      return lost.atMs - seconds * 1000 * (1 - RENEWED_WITHIN)
    })
  return missedMs.length === 0 ? observed.atMs : Math.max(injected.atMs, ...missedMs)
}
