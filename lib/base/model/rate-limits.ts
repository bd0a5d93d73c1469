/** What one client was measured to send: tools/bench/README.md. */
export const MOST_RATE_PER_CLIENT = 4500
/** The limits for three zones, of which two must be able to send everything. */
export const RATE_LIMITS = { least: 15, most: 2 * MOST_RATE_PER_CLIENT } as const

export const RATE_EXPECTED = `must be a whole number of operations a second, from ${RATE_LIMITS.least} to ${RATE_LIMITS.most}, which is the most that our clients can send`

/** The number of client pods in a zone that may have to send so many operations a second. */
export function podsFor(peakPerSecond = 0): number {
  return Math.max(1, Math.ceil(peakPerSecond / MOST_RATE_PER_CLIENT))
}

export function isRate(rate: number): boolean {
  return Number.isInteger(rate) && rate >= RATE_LIMITS.least && rate <= RATE_LIMITS.most
}
