import { PreflightError } from '../../../base/model/errors.ts'
import { MOST_RATE_PER_CLIENT, MOST_RATE_WITH_RECEIPTS } from '../../../base/model/rate-limits.ts'
import type { ScenarioContext } from '../context.ts'
import { setupOf } from '../deployment/read-setup.ts'
import type { LoadParams } from './clients-options.ts'

/** The setting `rate`, in operations a second. */
export interface StatedRate {
  readonly total: number
  readonly perZone: number
}

/** The rate of the scenario's database, unless the clients have their own. Each zone sends an equal share. */
export function statedRateOf(
  { run, state }: ScenarioContext,
  { ratePerSecond }: LoadParams,
): StatedRate | undefined {
  const total = run.options.rates?.[setupOf(state.file)]
  if (total === undefined || ratePerSecond !== undefined) return undefined
  return { total, perZone: total / run.target.zones.length }
}

/**
 * The most that one of so many zones has to send, which is when another one is lost.
 *
 * @param isStated whether the rate is a stated one, which the pods of a zone can share
 * @throws PreflightError if that is more than a client can send
 */
export function peakRateOf(perZone: number, clients: number, isStated = false): number {
  const peak = (perZone * clients) / Math.max(1, clients - 1)
  if (isStated || peak <= MOST_RATE_PER_CLIENT) return peak
  throw new PreflightError(
    `After the loss of a zone, each client would have to send ${Math.ceil(peak)} operations a second, but it can send only ${MOST_RATE_PER_CLIENT}.`,
    { hint: 'Lower the rate.' },
  )
}

/** @throws PreflightError if a team's load would give more receipts than zonefall can look for */
export function refuseRateOfReceipts(rate: StatedRate | undefined): void {
  if (!rate || rate.total <= MOST_RATE_WITH_RECEIPTS) return
  throw new PreflightError(
    `With a load of your own, the rate can be at most ${MOST_RATE_WITH_RECEIPTS} operations a second, and it is ${rate.total}.`,
    { hint: 'Lower the rate, or use statements in place of the load.' },
  )
}
