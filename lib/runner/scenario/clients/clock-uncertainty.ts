import type { ZoneHistory } from '../../../traffic/agent/remote/fleet.ts'

/**
 * The largest difference that a time in these histories may have from the run's clock, nanoseconds.
 * It is infinite if a clock was never compared. Then no order of events lets a check pass or fail.
 */
export function clockUncertaintyNs(
  histories: readonly Pick<ZoneHistory, 'uncertaintyNs' | 'unmeasured'>[],
): number {
  return histories.reduce(
    (most, { uncertaintyNs, unmeasured }) =>
      Math.max(most, unmeasured > 0 ? Number.POSITIVE_INFINITY : uncertaintyNs),
    0,
  )
}
