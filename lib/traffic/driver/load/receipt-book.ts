import type { GivenReceipt } from '../../../base/model/operation.ts'
import { parseReceipt } from './receipt-text.ts'
import { ReceiptIndex } from './receipts.ts'

/** The receipts that a client knows: its own, and those that the harness has passed on. */
export class ReceiptBook {
  /** For a read of a set without receipts, which must still reach the database. */
  sample: string | undefined
  readonly #sets = new Map<string, Map<string, string[]>>()
  /** Made only when it is needed, because most loads never need it. */
  #index: ReceiptIndex | undefined

  add({ key, value, receipt }: GivenReceipt): void {
    const set = this.#sets.get(key) ?? new Map<string, string[]>()
    const ids = set.get(receipt) ?? []
    if (!ids.includes(value)) this.#sets.set(key, set.set(receipt, [...ids, value]))
    if (ids.length === 0) this.#index?.add(parseReceipt(receipt))
    this.sample ??= receipt
  }

  /** Whether an answer of `find` matches the receipt of any write. */
  knows(answer: unknown): boolean {
    if (!this.#index) {
      this.#index = new ReceiptIndex()
      for (const set of this.#sets.values())
        for (const receipt of set.keys()) this.#index.add(parseReceipt(receipt))
    }
    return this.#index.positionOf(answer) !== -1
  }

  /** Each receipt of a set, with the ids of the writes that have got it. */
  of(key: string): (readonly [receipt: string, ids: readonly string[]])[] {
    return [...(this.#sets.get(key) ?? [])]
  }
}
