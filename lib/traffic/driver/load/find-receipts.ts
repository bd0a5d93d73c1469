import type { Load } from '../../../base/model/load.ts'
import type { LoadCall } from './load-call.ts'
import { parseReceipt } from './receipt-text.ts'
import { type Likeness, pairOtherRows } from './other-rows.ts'
import { matchAnswers } from './receipts.ts'

/** `find` never gets more receipts at once than when it was tried, so no `LIMIT` turns into a loss. */
export const RECEIPTS_AT_ONCE = 75

export interface Answers {
  readonly answers: readonly unknown[]
  /** See `matchAnswers`. */
  readonly positions: readonly number[]
  readonly others: readonly Likeness[]
}

/** Calls a team's `find` once. An empty answer, such as `null`, stands for nothing. */
export async function findReceipts(
  load: Load,
  call: LoadCall,
  texts: readonly string[],
): Promise<Answers> {
  const receipts = texts.map(parseReceipt)
  const given: unknown = await call.read((tools) => load.find(tools, [...receipts]))
  // A failed request says nothing about a receipt, even if the team's code has caught its error.
  if (call.errors.length > 0) throw call.errors[0]
  if (!Array.isArray(given)) throw new TypeError('It must return a list.')
  const answers = given.filter((answer) => answer !== null && answer !== undefined)
  const positions = matchAnswers(receipts, answers)
  return { answers, positions, others: pairOtherRows(receipts, answers, positions) }
}
