import { onTestFinished } from 'vitest'
import { BUDGETS } from '../budgets.ts'

/** Shortens the pauses between tries for this test. The real ones add up to nearly its time limit. */
export function shortenRetries(): void {
  const { firstRetry } = BUDGETS
  Object.assign(BUDGETS, { firstRetry: 2 })
  onTestFinished(() => void Object.assign(BUDGETS, { firstRetry }))
}
