/** Remembers which plain data fixtures have returned to a scenario, such as the rows of a query. */
export class ReadData {
  readonly #objects = new WeakSet<object>()
  /** The simple values in that data, and the lengths of its lists, all as texts. */
  readonly #values = new Set<string>()
  #lastReadMs = 0
  #lastOwnWaitMs = 0

  /** Notes what a call has returned. Handles, faults and other objects with methods are no data. */
  add(result: unknown, nowMs: number): void {
    if (result === undefined || (typeof result === 'object' && !isData(result))) return
    this.#lastReadMs = nowMs
    const left: unknown[] = [result]
    while (left.length > 0) {
      const part = left.pop()
      if (isValue(part)) this.#values.add(String(part))
      if (!isData(part) || this.#objects.has(part)) continue
      this.#objects.add(part)
      if (Array.isArray(part)) left.push(part.length)
      for (const field of Object.values(part)) left.push(field)
    }
  }

  /** Notes that the scenario waits for something other than a fixture, such as a client of its own. */
  addOwnWait(nowMs: number): void {
    this.#lastOwnWaitMs = nowMs
  }

  /**
   * The latest time at which an assertion about this value can have looked. It may compare the value
   * with newer data, so that is the time of the last read. Undefined if no fixture has returned it.
   */
  lookedAtMs(value: unknown): number | undefined {
    if (isData(value)) return this.#objects.has(value) ? this.#lastReadMs : undefined
    // The scenario's own client may have read an equal value.
    const isKnown = isValue(value) && this.#values.has(String(value))
    return isKnown ? Math.max(this.#lastReadMs, this.#lastOwnWaitMs) : undefined
  }
}

/** A longer text, such as a dump, is not worth its memory. */
const MAX_LENGTH = 1000

function isValue(value: unknown): value is string | number | bigint | boolean {
  if (typeof value === 'string') return value.length <= MAX_LENGTH
  return ['number', 'bigint', 'boolean'].includes(typeof value)
}

function isData(value: unknown): value is object {
  if (Array.isArray(value)) return true
  return (
    typeof value === 'object' &&
    value !== null &&
    Reflect.getPrototypeOf(value) === Object.prototype &&
    Object.values(value).every((field) => typeof field !== 'function')
  )
}
