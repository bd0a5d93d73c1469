/** A set of whole numbers below 2³², with one bit for each number up to the highest. */
export class Bits {
  #words = new Int32Array(0)

  /** The lowest number from this one on that none of these sets has. */
  static firstInNone(all: readonly Bits[], from: number): number {
    for (let at = from >>> 5, wanted = -1 << (from & 31); ; at += 1, wanted = -1) {
      for (const bits of all) wanted &= ~bits.#wordAt(at)
      if (wanted !== 0) return 32 * at + 31 - Math.clz32(wanted & -wanted)
    }
  }

  add(number: number): void {
    const at = number >>> 5
    if (at >= this.#words.length) {
      const larger = new Int32Array(2 * at + 16)
      larger.set(this.#words)
      this.#words = larger
    }
    this.#words[at] = this.#wordAt(at) | (1 << (number & 31))
  }

  has(number: number): boolean {
    return (this.#wordAt(number >>> 5) & (1 << (number & 31))) !== 0
  }

  #wordAt(at: number): number {
    return at < this.#words.length ? (this.#words[at] ?? 0) : 0
  }
}
