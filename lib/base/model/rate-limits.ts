/** What one client was measured to send: tools/bench/README.md. */
export const MOST_RATE_PER_CLIENT = 4500
/** The highest is what zonefall's own process was measured to receive. */
export const RATE_LIMITS = { least: 15, most: 100_000 } as const
/** zonefall's own process compares the receipts of a team's load one by one, and keeps a hash of each. */
export const MOST_RATE_WITH_RECEIPTS = 9000

export const RATE_EXPECTED = `must be a whole number of operations a second, from ${RATE_LIMITS.least} to ${RATE_LIMITS.most}, which is the most that zonefall can check`

/** The number of client pods in a zone that may have to send so many operations a second. */
export function podsFor(peakPerSecond = 0): number {
  return Math.max(1, Math.ceil(peakPerSecond / MOST_RATE_PER_CLIENT))
}

/** The clients of a search for headroom have pods and CPU time for this rate, in place of the stated one. */
export function rateWithRoom(statedPerSecond: number): number {
  return Math.min(RATE_LIMITS.most, 2 * statedPerSecond)
}

/** The most that a search can send from two of three zones. */
export function mostRateAt(statedPerSecond: number): number {
  const pods = podsFor(rateWithRoom(statedPerSecond) / 2)
  return Math.min(RATE_LIMITS.most, 2 * pods * MOST_RATE_PER_CLIENT)
}

export function isRate(rate: number): boolean {
  return Number.isInteger(rate) && rate >= RATE_LIMITS.least && rate <= RATE_LIMITS.most
}
