import { hash } from 'node:crypto'

/** Finds the receipts that were given more than once, with eight bytes for each receipt. */
export class ReceiptHashes {
  readonly #hashes: number[] = []

  /** Makes a test that is true for each receipt that these have twice, and hardly ever for another. */
  static repeatedIn(all: readonly ReceiptHashes[]): (receipt: string) => boolean {
    const sorted = new Float64Array(all.reduce((sum, one) => sum + one.#hashes.length, 0))
    let length = 0
    for (const one of all) {
      sorted.set(one.#hashes, length)
      length += one.#hashes.length
    }
    // oxlint-disable-next-line unicorn/no-array-sort -- a copy would double the memory.
    const repeated = new Set(sorted.sort().filter((one, at) => one === sorted[at - 1]))
    return (receipt) => repeated.size > 0 && repeated.has(hashOf(receipt))
  }

  add(receipt: string): void {
    this.#hashes.push(hashOf(receipt))
  }
}

/** It has 52 bits, which a number holds exactly. */
function hashOf(receipt: string): number {
  return Number.parseInt(hash('sha256', receipt).slice(0, 13), 16)
}
