import type { OperationRecord, OtherRow } from '../../base/model/operation.ts'
import { differencesText } from '../../base/wording/other-row-text.ts'
import { otherRowsIn } from './receipts.ts'

const QUOTED_CHARACTERS = 100

/** An acknowledged write of a team's load whose receipt `find` did not return. */
export interface MissedWrite {
  readonly write: OperationRecord
  /** False if its row may be there, with trimmed or rounded values. */
  readonly isLost: boolean
  readonly other: OtherRow | undefined
}

/**
 * The lost writes that have receipts, and then the altered ones, each in the order of their acknowledgement.
 *
 * @param lost those of the history that a checker has found lost
 */
export function missedWrites(
  history: readonly OperationRecord[],
  lost: Iterable<OperationRecord>,
): MissedWrite[] {
  const [rows, gone] = [otherRowsIn(history), new Set(lost)]
  const all = history.flatMap((write): MissedWrite | [] => {
    if (write.receipt === undefined) return []
    const [isLost, row] = [gone.has(write), rows.get(write.value ?? '')]
    // A lost write may have had an altered row once, and a kept one may have been missed once.
    const other = isLost === (row?.isAltered === undefined) ? row : undefined
    return isLost || other ? { write, isLost, other } : []
  })
  return all.toSorted(
    (a, b) => Number(b.isLost) - Number(a.isLost) || a.write.doneNs - b.write.doneNs,
  )
}

/** Says that rows were altered, which leaves their writes in doubt; nothing if none was. */
export function alteredSentences(missed: readonly MissedWrite[]): string[] {
  const rows = missed.flatMap(({ isLost, other }) => (isLost ? [] : (other ?? [])))
  const [first] = rows
  if (!first) return []
  const [writes, theirs] =
    rows.length === 1 ? ['1 write', 'its receipt'] : [`${rows.length} writes`, 'their receipts']
  return [
    `The database seems to have trimmed or rounded ${writes}, so that find did not return ${theirs}. ` +
      `In the first, ${differencesText(first)}. ` +
      "That is no loss, but another write's row could look the same. Put the values into the receipt as they are stored.",
  ]
}

/** Whether a sentence can quote a receipt. A long one, or one with tagged values, reads better in the table. */
export function isQuotable(receipt = ''): boolean {
  return receipt.length <= QUOTED_CHARACTERS && !receipt.includes('{"$')
}
