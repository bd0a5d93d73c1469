/** Remembers which plain data fixtures have returned to a scenario, such as the rows of a query. */
export class ReadData {
  readonly #objects = new WeakSet<object>()
  #lastReadMs = 0
  /** The call whose answer the scenario is handling in this turn of the event loop. */
  answer: { readonly site: Error; readonly isLate: boolean } | undefined

  /** Notes what a call has returned. Handles, faults and other objects with methods are no data. */
  add(result: unknown, nowMs: number, answer?: ReadData['answer']): void {
    this.answer = undefined
    if (result === undefined || (typeof result === 'object' && !isData(result))) return
    this.answer = answer
    setImmediate(() => (this.answer = undefined))
    this.#lastReadMs = nowMs
    const left: unknown[] = [result]
    while (left.length > 0) {
      const part = left.pop()
      if (!isData(part) || this.#objects.has(part)) continue
      this.#objects.add(part)
      for (const field of Object.values(part)) left.push(field)
    }
  }

  /** Whether a fixture has returned this very list or object. */
  isRead(value: unknown): boolean {
    return isData(value) && this.#objects.has(value)
  }

  /**
   * The latest time at which an assertion about this value can have looked. It may compare the value
   * with newer data, so that is the time of the last read. Undefined if no fixture has returned it.
   */
  lookedAtMs(value: unknown): number | undefined {
    return this.isRead(value) ? this.#lastReadMs : undefined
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
