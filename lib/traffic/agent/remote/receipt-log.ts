import type { GivenReceipt } from '../../../base/model/operation.ts'
import type { ReceiptsRequest } from '../protocol.ts'

export const RECEIPTS_IN_A_REQUEST = 1000

/**
 * The receipts of a team's load, on their way from the agent that got them to all agents of its fleet.
 * It only grows, so a position says which of them an agent has been told.
 */
export class ReceiptLog {
  readonly #receipts: GivenReceipt[] = []
  #sample: string | undefined

  get length(): number {
    return this.#receipts.length
  }

  add(receipts: readonly GivenReceipt[]): void {
    for (const receipt of receipts) this.#receipts.push(receipt)
  }

  /** Keeps a receipt from the load's trial. See `ReceiptBook`. */
  addSample(receipt: string): void {
    this.#sample = receipt
  }

  /**
   * The next request for an agent that has got so many receipts; undefined if it lacks nothing.
   *
   * @param count undefined if it has got no request yet
   */
  since(count: number | undefined): ReceiptsRequest | undefined {
    const receipts = this.#receipts.slice(count, (count ?? 0) + RECEIPTS_IN_A_REQUEST)
    const sample = count === undefined ? this.#sample : undefined
    return receipts.length > 0 || sample !== undefined ? { sample, receipts } : undefined
  }
}
