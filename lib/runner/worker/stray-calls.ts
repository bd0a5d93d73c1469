import { AsyncLocalStorage } from 'node:async_hooks'
import { basename } from 'node:path'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { getCallSites } from 'node:util'
import {
  AssertionFailedError,
  CheckFailedError,
  InconclusiveError,
  ScenarioTimeoutError,
} from '../../base/model/errors.ts'
import type { Evidence } from '../../base/model/scenario.ts'
import { Deadline, unlessAborted } from '../../base/std/deadline.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { formatDuration } from '../../base/std/text.ts'
import {
  type Call,
  type Interceptor,
  instrument,
  interceptCalls,
  withCallbacks,
} from './intercept-calls.ts'
import { asCall, CheckCalls, isMatcherName, WatchedPromise } from './check-calls.ts'
import { testingMethodOfCaller } from './array-callbacks.ts'
import { ReadData } from './read-data.ts'
import { blameScenario } from './details/scenario-error.ts'
import { traceCall, withOrigin } from './details/trace.ts'

/** Enough for a chain or a callback to reach its check. An endless loop stops here. */
const MAX_CALLS_AFTER_RETURN = 25
/** A loop that catches each refusal must leave time for the clean-up. */
const REFUSAL_DELAY_MS = 200
/** After the time limit, the heal waits this long for each clean-up, and for the calls to end. */
const GRACE_MS = 5000

/** Registers code of the scenario that runs after its body, however that ends. The last runs first. */
export type AtEnd = (cleanUp: () => unknown) => void

/** Tells the time on the run's clock. */
export interface ScenarioClock {
  nowMs(): number
  /** When the scenario's latest fault was seen to take effect; 0 without one. */
  lastFaultMs(): number
  /** The faults whose heal has not begun yet. */
  openFaults?(): readonly { readonly state: string }[]
}

/** Set in a scenario's own code, and unset within the fixtures, which await their work themselves. */
const current = new AsyncLocalStorage<BodyCalls | undefined>()
/** The rejections that nobody has handled so far, each with the scenario that it belongs to. */
const owners = new WeakMap<Promise<unknown>, BodyCalls>()

/**
 * Runs a scenario's body, and then waits for the fixture calls that it has left running. Later calls
 * are refused, so that they can't disturb the clean-up or the next scenario.
 *
 * @param evidence gets an unknown verdict if an `await` is missing, even after this has returned
 * @throws the errors of the body and of its stray calls, InconclusiveError for a missing `await`, or
 *   ScenarioTimeoutError after `limitMs`
 */
export async function runToEnd<Fixtures extends object>(
  body: (fixtures: Fixtures, atEnd: AtEnd) => Promise<void>,
  fixtures: Fixtures,
  evidence: (item: Evidence) => void,
  limitMs = Infinity,
  clock: ScenarioClock = { nowMs: () => performance.now(), lastFaultMs: () => 0 },
): Promise<void> {
  if (!process.listeners('unhandledRejection').includes(onUnhandled)) {
    process.on('unhandledRejection', onUnhandled)
    process.on('rejectionHandled', (promise) => owners.get(promise)?.unhandled.delete(promise))
  }
  await new BodyCalls(evidence, limitMs, clock).run((atEnd) =>
    body(interceptCalls(fixtures, intercept), atEnd),
  )
}

/** Node calls this in the asynchronous context of the rejection. */
function onUnhandled(error: unknown, promise: Promise<unknown>): void {
  const calls = current.getStore()
  if (calls) calls.addUnhandled(promise, error)
  // The test runner is silent about rejections once there is another listener.
  else console.error('Unhandled rejection:', error)
}

const intercept: Interceptor = (name, owner) => {
  const calls = current.getStore()
  if (!calls) return undefined
  const place = placeOfCaller(2)
  calls.checks.use(owner)
  return (call, args) => {
    traceCall(name, args, place)
    return calls.make(`${name}()${place}`, call, args, isMatcherName(name))
  }
}

/**
 * The file and line of a call, for the end of its name: ` (orders.scenario.ts:12)`.
 *
 * @param depth 1: the call of the function that asks; 2: the call of its caller
 */
export function placeOfCaller(depth = 1): string {
  const site = getCallSites(depth + 2)[depth + 1]
  return site?.scriptName ? ` (${basename(site.scriptName)}:${site.lineNumber})` : ''
}

/** Makes sure that the calls of this object's methods are awaited, like those of a fixture. */
export function watchCalls(value: object): void {
  instrument(value, intercept)
}

/** The scenario whose own code is running. */
export interface RunningBody {
  readonly evidence: (item: Evidence) => void
  readonly checks: Pick<CheckCalls, 'begin' | 'use'>
  readonly data: Pick<ReadData, 'lookedAtMs' | 'isRead' | 'answer'>
  /** Assertions that have proven nothing so far, by their place. One that did prove something has none. */
  readonly doubts: Map<string, Evidence | undefined>
  readonly clock: ScenarioClock
  /** Notes a call that has no effects and ends at once. It is stray if the body has returned. */
  note(name: string): void
  /** Runs a check that the scenario must await. It counts as the scenario's own code. */
  follow<Result>(name: string, work: () => Promise<Result>): Promise<Result>
}

/** Undefined outside a scenario, and within a fixture, a driver or a library that a fixture calls. */
export function runningBody(): RunningBody | undefined {
  return current.getStore()
}

/** The fixture calls of one scenario's body. */
class BodyCalls implements RunningBody {
  readonly unhandled = new Map<Promise<unknown>, unknown>()
  readonly checks = new CheckCalls()
  readonly data = new ReadData()
  readonly doubts = new Map<string, Evidence | undefined>()
  readonly clock: ScenarioClock
  /** Each call's site, with its name as the message, by a promise that is fulfilled when the call has ended in any way. */
  readonly #running = new Map<Promise<unknown>, Error>()
  readonly #callOfError = new Map<unknown, string>()
  /** An error that only passes through a fixture keeps its origin. */
  readonly #fromCallbacks = new Set<unknown>()
  /** The errors of the calls that ended after the body. */
  readonly #lateErrors: unknown[] = []
  readonly evidence: (item: Evidence) => void
  /** The first sign of a missing `await`, as a clause. */
  #stray: string | undefined
  #phase: 'body' | 'waiting' | 'over' = 'body'
  #callsLeft = Infinity
  #hasRefused = false

  readonly #deadline: Deadline
  /** The last call that had to be awaited. */
  #lastSite: Error | undefined

  constructor(evidence: (item: Evidence) => void, limitMs: number, clock: ScenarioClock) {
    this.evidence = evidence
    this.clock = clock
    this.#deadline = new Deadline(limitMs, () => this.#abandon(limitMs))
  }

  async run(body: (atEnd: AtEnd) => Promise<void>): Promise<void> {
    using deadline = this.#deadline
    const { signal } = deadline
    const thrown: unknown[] = []
    const cleanUps: (() => unknown)[] = []
    const attempt = async (work: () => unknown, graceMs: number): Promise<void> => {
      try {
        await unlessAborted(
          deadline.run(() => current.run(this, work)),
          signal,
          graceMs,
        )
      } catch (error) {
        if (!signal.aborted) thrown.push(this.#classified(error))
      }
    }
    await attempt(() => body((cleanUp) => void cleanUps.push(cleanUp)), 0)
    for (let next = cleanUps.pop(); next; next = cleanUps.pop()) await attempt(next, GRACE_MS)
    const strays = this.#waitForStrays(thrown.length === 0 ? MAX_CALLS_AFTER_RETURN : 0)
    const errors = await unlessAborted(strays, signal, GRACE_MS).catch(() => [])
    if (signal.aborted) {
      // The heal must know of every change, and must come after it.
      await deadline.settled()
      throwAll([...thrown, signal.reason])
    }
    if (thrown.length > 0) {
      // A failed `Promise.all` leaves calls running too, so the `await` may be there.
      if (this.#stray !== undefined) this.#tell(`${this.#stray}. Is an await missing?`)
      const failures = errors.filter((error) => error instanceof CheckFailedError)
      throwAll([...new Set([...thrown, ...failures])])
    }
    for (const doubt of this.doubts.values()) if (doubt) this.evidence(doubt)
    const { unawaited, withoutResult } = this.checks
    if (unawaited !== undefined) this.#stray ??= `nobody awaited ${unawaited}`
    if (this.#stray === undefined) {
      if (withoutResult !== undefined) this.#tell(withoutResult, 'completed')
      return
    }
    const message = `An await is missing: ${this.#stray}.`
    this.#tell(message)
    const blamed = errors.map((error) => blameScenario(error, this.#callOfError.has(error)))
    throwAll([...blamed, new InconclusiveError(message)])
  }

  note(name: string): void {
    if (this.#phase !== 'body') this.#noteStray(`${name} was called after the scenario's end`)
  }

  follow<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- `make` passes the result on.
    return this.make(name, () => current.run(this, work), [], true) as Promise<Result>
  }

  make(name: string, call: Call, args: readonly unknown[], isCheck: boolean): unknown {
    this.note(name)
    if (this.#callsLeft === 0 || this.#deadline.signal.aborted) return this.#refuse(name)
    this.#callsLeft -= 1
    let isRunning = true
    // A callback such as `meanwhile` is the scenario's code again. One that outlives the call belongs
    // to the fixture.
    const given = withCallbacks(args, (callback) =>
      isRunning ? this.#callBack(callback) : callback(),
    )
    const result = asCall(name, () => current.run(undefined, call, given))
    if (!(result instanceof Promise)) {
      isRunning = false
      return result
    }
    const method = testingMethodOfCaller()
    if (method) {
      this.#noteStray(`${method}() doesn't await its callback, which calls ${name}. Use for … of`)
    }
    // The stack of an error that comes later doesn't reach back to the scenario.
    const site = new Error(name)
    this.#lastSite = site
    const ended = result
      .catch((error: unknown) => {
        if (!this.#fromCallbacks.has(error)) this.#callOfError.set(withOrigin(error, site), name)
        if (this.#phase !== 'body' && this.#counts(error)) this.#lateErrors.push(error)
      })
      .finally(() => {
        isRunning = false
        this.#running.delete(ended)
      })
    this.#running.set(ended, site)
    // The scenario gets a promise of its own, so that Node sees whether the scenario handles it.
    if (isCheck) return this.checks.follow(name, result)
    const open = this.clock.openFaults?.() ?? []
    const hasHealed = (): boolean => open.some(({ state }) => state !== 'active')
    // Whoever awaits it only after the heal knows when the answer came.
    let isAwaitedEarly = false
    const noted = result.then((value: unknown) => {
      this.data.add(value, this.clock.nowMs(), { site, isLate: isAwaitedEarly && hasHealed() })
      return value
    })
    return WatchedPromise.of(noted, () => (isAwaitedEarly ||= !hasHealed()), 'any')
  }

  addUnhandled(promise: Promise<unknown>, error: unknown): void {
    if (!this.#counts(error)) return
    if (this.#phase === 'over') this.#noteStray(this.#rejection(error))
    owners.set(promise, this)
    this.unhandled.set(promise, error)
  }

  /** @returns the errors that nobody has awaited */
  async #waitForStrays(callsLeft: number): Promise<unknown[]> {
    this.#phase = 'waiting'
    this.#callsLeft = callsLeft
    const [site] = this.#running.values()
    if (site) this.#noteStray(`${site.message} was still running at the scenario's end`)
    do {
      await Promise.all(this.#running.keys())
      // Chains go on, and Node reports rejections, before the event loop's next turn.
      await setImmediate()
    } while (this.#running.size > 0)
    for (const error of this.unhandled.values()) this.#noteStray(this.#rejection(error))
    this.#phase = 'over'
    this.#callsLeft = 0
    return [...new Set([...this.unhandled.values(), ...this.#lateErrors])]
  }

  /** A callback that hangs must not keep its fixture from ending at the time limit. */
  #callBack(callback: () => unknown): unknown {
    const result = current.run(this, callback)
    if (!(result instanceof Promise)) return result
    return unlessAborted(result, this.#deadline.signal).catch((error: unknown) => {
      this.checks.handOver(error)
      this.#fromCallbacks.add(error)
      throw error
    })
  }

  /** The error for the time limit. It says where the scenario is now. */
  #abandon(limitMs: number): ScenarioTimeoutError {
    const sites = [...this.#running.values()]
    const calls = [...new Set(sites.map(({ message }) => message))].join(' and ')
    const last = this.#lastSite ? `after ${this.#lastSite.message}` : 'before any call of a fixture'
    const where = calls === '' ? `in its own code, ${last}` : `for ${calls}`
    const error = new ScenarioTimeoutError(
      `The scenario reached its time limit of ${formatDuration(limitMs)} while it waited ${where}.`,
      { hint: 'If it needs longer, set timeout in its declaration, in milliseconds.' },
    )
    return withOrigin(error, sites.at(-1) ?? this.#lastSite)
  }

  async #refuse(name: string): Promise<never> {
    this.#hasRefused = true
    await setTimeout(REFUSAL_DELAY_MS)
    throw new InconclusiveError(`${name} was refused, because its scenario has ended.`)
  }

  /** An assertion of any library refutes the scenario, unless it was made within a fixture. */
  #classified(error: unknown): unknown {
    const isAssertion = error instanceof Error && error.name === 'AssertionError'
    const isFromFixture = this.#callOfError.has(error)
    if (!isAssertion || isFromFixture) return blameScenario(error, isFromFixture)
    return new AssertionFailedError(error.message, { cause: error })
  }

  /** After a refusal, other errors than a failed check may be only its consequences. */
  #counts(error: unknown): boolean {
    return !this.#hasRefused || error instanceof CheckFailedError
  }

  #rejection(error: unknown): string {
    const name = this.#callOfError.get(error)
    return name === undefined
      ? `nothing handled the error "${messageOf(error)}"`
      : `nothing handled the error of ${name}`
  }

  #noteStray(clause: string): void {
    if (this.#stray !== undefined || this.#deadline.signal.aborted) return
    this.#stray = clause
    if (this.#phase === 'over') this.#tell(`An await is missing: ${clause}.`)
  }

  #tell(summary: string, check = 'awaited'): void {
    current.run(undefined, this.evidence, { check, verdict: 'unknown', summary })
  }
}

function throwAll(errors: readonly unknown[]): never {
  throw errors.length === 1
    ? errors[0]
    : new AggregateError(errors, errors.map((error) => messageOf(error)).join(' '))
}
