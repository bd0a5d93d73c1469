const pods = new WeakSet<object>()

/** Declares an object as a pod that was read just now. Its fields keep the values of that moment. */
export function markAsPod(pod: object): void {
  pods.add(pod)
}

/** Remembers which plain data fixtures have returned to a scenario, such as the rows of a query. */
export class ReadData {
  readonly #objects = new WeakSet<object>()
  /** The simple values in that data, and the lengths of its lists, all as texts. */
  readonly #values = new Set<string>()
  /** The simple values that the scenario has taken from pods, as texts. */
  readonly #valuesOfPods = new Set<string>()
  #lastReadMs = 0
  #lastPodMs = 0
  #lastOwnWaitMs = 0

  /** Notes what a call has returned. Handles, faults and other objects with methods are no data. */
  add(result: unknown, nowMs: number): void {
    if (typeof result === 'object' && result !== null && pods.has(result)) this.#lastPodMs = nowMs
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

  /** Notes that the scenario has taken a value, or an object with values, from a pod. */
  addFromPod(taken: unknown): void {
    for (const part of isData(taken) ? Object.values(taken) : [taken]) {
      if (isValue(part)) this.#valuesOfPods.add(String(part))
    }
  }

  /** Whether a fixture has returned this very list or object. */
  isRead(value: unknown): boolean {
    return isData(value) && this.#objects.has(value)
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
    if (!isValue(value)) return undefined
    // The scenario's own client may have read an equal value.
    const lastMs = Math.max(this.#lastReadMs, this.#lastOwnWaitMs)
    if (this.#valuesOfPods.has(String(value))) return Math.max(lastMs, this.#lastPodMs)
    return this.#values.has(String(value)) ? lastMs : undefined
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
