import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as delay } from 'node:timers/promises'

/** Node's timers can't wait longer. */
const LONGEST_MS = 2 ** 31 - 1

const current = new AsyncLocalStorage<Deadline | undefined>()

/**
 * A time limit for some work and for all that it starts. JavaScript can't stop code, so work that
 * runs past the limit is abandoned: its waits end, and `uninterrupted` refuses it.
 */
export class Deadline implements Disposable {
  readonly #passed = new AbortController()
  readonly #uninterrupted = new Set<Promise<unknown>>()
  readonly #errorAtLimit: () => Error
  #leftMs: number
  #sinceMs = 0
  #pauses = 1
  #timer: NodeJS.Timeout | undefined

  /** The clock starts at once. */
  constructor(limitMs: number, errorAtLimit: () => Error) {
    this.#leftMs = limitMs
    this.#errorAtLimit = errorAtLimit
    this.resume()
  }

  /** Aborted at the limit, with the error as its reason. */
  get signal(): AbortSignal {
    return this.#passed.signal
  }

  run<Result>(work: () => Result): Result {
    return current.run(this, work)
  }

  pause(): void {
    this.#pauses += 1
    if (this.#pauses > 1) return
    clearTimeout(this.#timer)
    this.#leftMs -= performance.now() - this.#sinceMs
  }

  resume(): void {
    this.#pauses -= 1
    if (this.#pauses > 0 || this.#leftMs > LONGEST_MS) return
    this.#sinceMs = performance.now()
    const abort = (): void => this.#passed.abort(this.#errorAtLimit())
    this.#timer = setTimeout(abort, Math.max(0, this.#leftMs))
  }

  /** See `uninterrupted`. */
  async shield<Result>(work: () => Promise<Result>): Promise<Result> {
    this.signal.throwIfAborted()
    const running = current.run(undefined, work)
    this.#uninterrupted.add(running)
    try {
      return await running
    } finally {
      this.#uninterrupted.delete(running)
    }
  }

  /** Waits for the uninterrupted work that has begun. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#uninterrupted)
  }

  [Symbol.dispose](): void {
    this.pause()
  }
}

/** The signal of the deadline under which this code runs, if there is one. */
export function deadlineSignal(): AbortSignal | undefined {
  return current.getStore()?.signal
}

/** Whether this code belongs to work that has run past its deadline. */
export function isAbandoned(): boolean {
  return deadlineSignal()?.aborted === true
}

/**
 * Runs work that no deadline may cut in half, such as a change to the cluster.
 *
 * @throws the deadline's error, without starting the work, if the deadline has passed
 */
export function uninterrupted<Result>(work: () => Promise<Result>): Promise<Result> {
  return current.getStore()?.shield(work) ?? work()
}

/** Does the same, and the work's time doesn't count towards the deadline. */
export async function offTheClock<Result>(work: () => Promise<Result>): Promise<Result> {
  const deadline = current.getStore()
  deadline?.pause()
  try {
    return await uninterrupted(work)
  } finally {
    deadline?.resume()
  }
}

/**
 * The result of some work, unless the signal is aborted first.
 *
 * @param graceMs the time that the work still has then
 * @throws the signal's reason
 */
export async function unlessAborted<Result>(
  work: Result | Promise<Result>,
  signal: AbortSignal,
  graceMs = 0,
): Promise<Result> {
  const aborted = Promise.withResolvers<void>()
  const onAbort = (): void => aborted.resolve()
  const ended = new AbortController()
  if (signal.aborted) onAbort()
  else signal.addEventListener('abort', onAbort, { signal: ended.signal })
  const givenUp = aborted.promise.then(async (): Promise<never> => {
    await delay(graceMs, undefined, { signal: ended.signal })
    throw signal.reason
  })
  try {
    return await Promise.race([work, givenUp])
  } finally {
    ended.abort()
  }
}
