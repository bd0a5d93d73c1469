import { PreflightError } from '../../../base/model/errors.ts'
import { type BudgetName, budgetMs } from '../../../base/std/budgets.ts'
import { showValues } from './show-value.ts'
import { MAX_SECONDS } from '../../../base/model/call-options.ts'

/**
 * The time limit that a scenario gives in an option, or else the budget.
 *
 * @throws PreflightError for a value that is no time limit
 */
export function timeLimitMs(
  option: string,
  seconds: number | undefined,
  budget: BudgetName,
): number {
  if (seconds === undefined) return budgetMs(budget)
  if (Number.isFinite(seconds) && seconds > 0 && seconds <= MAX_SECONDS) {
    return Math.ceil(seconds * 1000)
  }
  throw new PreflightError(
    `${option} must be a number above 0 and up to ${MAX_SECONDS}, but is ${showValues(seconds)}.`,
  )
}
