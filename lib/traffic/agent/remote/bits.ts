/** A set of whole numbers below 2³², with one bit for each number up to the highest. */
export class Bits {
  #bytes = new Uint8Array(0)

  add(number: number): void {
    const at = number >>> 3
    if (at >= this.#bytes.length) {
      const larger = new Uint8Array(2 * at + 64)
      larger.set(this.#bytes)
      this.#bytes = larger
    }
    this.#bytes[at] = (this.#bytes[at] ?? 0) | (1 << (number & 7))
  }

  has(number: number): boolean {
    const at = number >>> 3
    return at < this.#bytes.length && ((this.#bytes[at] ?? 0) & (1 << (number & 7))) !== 0
  }
}
