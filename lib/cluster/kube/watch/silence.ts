/** A timer that is later than this shows that the process itself was stopped. */
const OWN_STALL_MS = 100

/** Calls a function when nothing was heard for some time. */
export class SilenceAlarm implements Disposable {
  readonly #limitMs: number
  readonly #onSilence: () => void
  #timer: NodeJS.Timeout | undefined
  #dueMs = 0

  /** Starts the time now. */
  constructor(limitMs: number, onSilence: () => void) {
    this.#limitMs = limitMs
    this.#onSilence = onSilence
    this.heard()
  }

  /** Must be called when something was heard. The time starts again. */
  heard(): void {
    this.#arm(this.#limitMs)
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #arm(ms: number): void {
    clearTimeout(this.#timer)
    this.#dueMs = performance.now() + ms
    this.#timer = setTimeout(() => {
      // Timers run before sockets are read. After a stop of this process, data that arrived
      // meanwhile has not been read yet.
      if (performance.now() - this.#dueMs > OWN_STALL_MS) this.#arm(OWN_STALL_MS)
      else this.#onSilence()
    }, ms)
  }
}
