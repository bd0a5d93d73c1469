import type { GivenReceipt } from '../../../base/model/operation.ts'
import { parseReceipt } from './receipt-text.ts'
import { ReceiptIndex } from './receipts.ts'

/** A book forgets the oldest sets of the background load when they have more receipts than this. */
export const MOST_BACKGROUND_RECEIPTS = 50_000

/** The receipts that a client knows: its own, and those that the harness has passed on. */
export class ReceiptBook {
  /** For a read of a set without receipts, which must still reach the database. */
  sample: string | undefined
  readonly #sets = new Map<string, Map<string, string[]>>()
  /** The keys of the background load's sets, the one that was added to last at the end. */
  readonly #passing = new Set<string>()
  #newestKey: string | undefined
  #passingReceipts = 0
  /** Made only when it is needed, because most loads never need it. */
  #index: ReceiptIndex | undefined
  /** How many receipts the index has that the book has forgotten. */
  #outdated = 0

  add({ key, value, receipt }: GivenReceipt, isBackground = false): void {
    const set = this.#sets.get(key) ?? new Map<string, string[]>()
    const ids = set.get(receipt) ?? []
    if (!ids.includes(value)) this.#sets.set(key, set.set(receipt, ids.concat(value)))
    if (ids.length === 0) this.#index?.add(parseReceipt(receipt))
    this.sample ??= receipt
    if (!isBackground) return
    if (key !== this.#newestKey) this.#passing.delete(key)
    this.#passing.add(key)
    this.#newestKey = key
    if (ids.length === 0) this.#passingReceipts += 1
    if (this.#passingReceipts > MOST_BACKGROUND_RECEIPTS) this.#forgetOldest()
  }

  #forgetOldest(): void {
    const [key = ''] = this.#passing
    const size = this.#sets.get(key)?.size ?? 0
    this.#passing.delete(key)
    this.#sets.delete(key)
    this.#passingReceipts -= size
    this.#outdated += size
    if (this.#outdated > MOST_BACKGROUND_RECEIPTS) [this.#index, this.#outdated] = [undefined, 0]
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
