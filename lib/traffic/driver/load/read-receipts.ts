import type { Load } from '../../../base/model/load.ts'
import type { FoundValue, OperationAnswer, OtherRow } from '../../../base/model/operation.ts'
import { findReceipts, RECEIPTS_AT_ONCE } from './find-receipts.ts'
import type { LoadCall } from './load-call.ts'
import type { ReceiptBook } from './receipt-book.ts'

/** Reads a set: asks a team's `find` for each receipt that the client knows of it. */
export async function readReceipts(
  load: Load,
  book: ReceiptBook,
  key: string,
  newCall: () => LoadCall,
): Promise<OperationAnswer> {
  const sought = book.of(key)
  if (sought.length === 0) {
    if (book.sample === undefined) throw new Error('no receipt to look for')
    sought.push([book.sample, []])
  }
  const found: FoundValue[] = []
  const missed: string[] = []
  const otherRows: OtherRow[] = []
  for (let from = 0; from < sought.length; from += RECEIPTS_AT_ONCE) {
    const part = sought.slice(from, from + RECEIPTS_AT_ONCE)
    const idsAt = (at: number): readonly string[] => part[at]?.[1] ?? []
    const texts = part.map(([receipt]) => receipt)
    const { positions, others } = await findReceipts(load, newCall(), texts)
    const shown = [...positions]
    for (const { answer, at, isAltered, ...told } of others) {
      // A row that is exactly another write's has taken over this write's id.
      const mayBeOwn = isAltered && !book.knows(answer)
      if (mayBeOwn) shown.push(at)
      for (const value of idsAt(at))
        otherRows.push({ value, ...told, ...(mayBeOwn && { isAltered }) })
    }
    for (const at of shown) for (const value of idsAt(at)) found.push({ value })
    const isShown = new Set(shown)
    for (const at of part.keys()) if (!isShown.has(at)) missed.push(...idsAt(at))
  }
  return { outcome: 'ok', found, missed, ...(otherRows.length > 0 && { otherRows }) }
}
