import { PreflightError } from '../../../base/model/errors.ts'
import type { Cost } from './estimate.ts'

/**
 * Refuses a run that may cost more than allowed. The cluster's own hours are included, because
 * somebody who has a cluster only for the run pays both.
 *
 * @throws PreflightError also when something has no price: then the cost is unknown
 */
export function refuseAboveBudget(
  { cost, costUsd }: { readonly cost: Cost | null; readonly costUsd: number | null },
  budgetUsd: number,
): void {
  if (costUsd === 0) return
  if (cost === null) {
    throw new PreflightError(
      `The cost of the run is unknown, so it can't be checked against ${usd(budgetUsd)}.`,
      { hint: 'Its nodes are not EC2 instances; omit --budget-usd.' },
    )
  }
  if (cost.unpriced.length > 0) {
    throw new PreflightError(
      `There is no price for ${cost.unpriced.join(', ')}, so the run can't be checked against ${usd(budgetUsd)}.`,
      { hint: 'Set it with --prices FILE, or omit --budget-usd.' },
    )
  }
  if (cost.totalUsd <= budgetUsd) return
  throw new PreflightError(
    `The run may cost ${usd(cost.totalUsd)}, more than the ${usd(budgetUsd)} of --budget-usd.`,
    {
      hint: `${usd(cost.addedUsd)} of it is for the run itself, the rest for the cluster during ${cost.hours.toFixed(1)} hours: npx zonefall plan lists both.`,
    },
  )
}

/** `0.42 USD`; rounded up, so that no sum looks smaller than its parts. */
export function usd(amount: number): string {
  return `${(Math.ceil(amount * 100 - 1e-9) / 100).toFixed(2)} USD`
}
