import { AsyncLocalStorage } from 'node:async_hooks'
import { UnmetNeedError } from '../../base/model/errors.ts'
import { messageOf } from '../../base/std/message-of.ts'

const currentPlace = new AsyncLocalStorage<string | undefined>()

/** Runs a call that a line of a scenario has made. @param name `toReturn() (orders.scenario.ts:12)` */
export function asCall<Result>(name: string, work: () => Result): Result {
  return currentPlace.run(/ \((.+:\d+)\)$/.exec(name)?.[1], work)
}

/** The line of the scenario for which this code runs: `orders.scenario.ts:12`. */
export function placeOfCall(): string | undefined {
  return currentPlace.getStore()
}

export function isMatcherName(name: string): boolean {
  return /^to[A-Z]/.test(name)
}

/** Follows each check of a scenario from its `expect()` to its result, to find those that got lost. */
export class CheckCalls {
  /** The calls of `expect()` that no matcher has followed yet. */
  #begun: { readonly checks: object; readonly name: string }[] = []
  readonly #unawaited = new Set<{ readonly name: string }>()
  /** The error of the last call of each line, if it had one. */
  readonly #errors = new Map<string, unknown>()

  /** @param checks what `expect()` has returned */
  begin(checks: object, name: string): void {
    this.#begun.push({ checks, name })
  }

  /** Notes that a matcher of these checks was called. That also settles earlier tries of its line. */
  use(checks: object): void {
    const used = this.#begun.findLast((one) => one.checks === checks)
    if (used) this.#begun = this.#begun.filter(({ name }) => name !== used.name)
  }

  /** Notes that an error has left a callback. The fixture that called it then decides what it means. */
  handOver(error: unknown): void {
    for (const [name, own] of this.#errors) if (own === error) this.#errors.delete(name)
  }

  /** @returns the promise to give to the scenario */
  follow(name: string, result: Promise<unknown>): Promise<unknown> {
    const call = { name }
    this.#unawaited.add(call)
    const ended = result.then(
      (value: unknown) => {
        this.#errors.delete(name)
        return value
      },
      (error: unknown) => {
        if (!(error instanceof UnmetNeedError)) this.#errors.set(name, error)
        throw error
      },
    )
    return WatchedPromise.of(ended, () => this.#unawaited.delete(call))
  }

  /** The first check that nobody has awaited. */
  get unawaited(): string | undefined {
    return [...this.#unawaited][0]?.name
  }

  /** Why another check has no result, as sentences. */
  get withoutResult(): string | undefined {
    const [begun] = this.#begun
    if (begun) {
      return `${begun.name} checked nothing, because no matcher was called. Write expect(value).toBe(…), with the matcher's parentheses.`
    }
    const [failed] = this.#errors
    return (
      failed &&
      `${failed[0]} ended with an error, which the scenario caught. Let it end the scenario, or repeat the check with check(name, fn). ${messageOf(failed[1])}`
    )
  }
}

/**
 * Tells when it is awaited, or a promise that is chained to it. `await`, `Promise.all` and their like
 * call the `then` of a subclass, and only they pass it the engine's own nameless functions.
 */
export class WatchedPromise<Value> extends Promise<Value> {
  #onAwait: () => void = () => undefined
  #counts: 'await' | 'any' = 'await'

  static override get [Symbol.species](): PromiseConstructor {
    return Promise
  }

  /** @param counts with `any`, a plain `then` counts too */
  static of<Value>(
    promise: Promise<Value>,
    onAwait: () => void,
    counts: 'await' | 'any' = 'await',
  ): WatchedPromise<Value> {
    const watched = new WatchedPromise<Value>((resolve) => resolve(promise))
    watched.#onAwait = onAwait
    watched.#counts = counts
    return watched
  }

  // oxlint-disable-next-line unicorn/no-thenable -- It is a promise.
  override then<Fulfilled = Value, Rejected = never>(
    onFulfilled?: ((value: Value) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((error: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    const next = super.then(onFulfilled, onRejected)
    if (this.#counts === 'await' && !isEnginesOwn(onFulfilled))
      return WatchedPromise.of(next, this.#onAwait)
    this.#onAwait()
    return next
  }

  /** The inherited one would pass such functions too. */
  override finally(onEnd?: (() => void) | null): Promise<Value> {
    return WatchedPromise.of(super.then((value) => value).finally(onEnd), this.#onAwait)
  }
}

function isEnginesOwn(callback: unknown): boolean {
  return (
    typeof callback === 'function' &&
    callback.name === '' &&
    Function.prototype.toString.call(callback).endsWith('{ [native code] }')
  )
}
