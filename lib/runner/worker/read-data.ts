/** Remembers which plain data fixtures have returned to a scenario, such as the rows of a query. */
export class ReadData {
  readonly #known = new WeakSet<object>()
  #lastReadMs: number | undefined

  /** Notes what a call has returned. Handles, faults and other objects with methods are no data. */
  add(result: unknown, nowMs: number): void {
    if (result === undefined || (typeof result === 'object' && !isData(result))) return
    this.#lastReadMs = nowMs
    const left: unknown[] = [result]
    while (left.length > 0) {
      const part = left.pop()
      if (!isData(part) || this.#known.has(part)) continue
      this.#known.add(part)
      for (const field of Object.values(part)) left.push(field)
    }
  }

  /**
   * The latest time at which an assertion about this value can have looked. It may compare the value
   * with newer data, so that is the time of the last read. Undefined if no fixture has returned it.
   */
  lookedAtMs(value: unknown): number | undefined {
    return isData(value) && this.#known.has(value) ? this.#lastReadMs : undefined
  }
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
