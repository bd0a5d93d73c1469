import { AsyncLocalStorage } from 'node:async_hooks'
import {
  AssertionFailedError,
  CheckFailedError,
  InconclusiveError,
  QueryError,
  SilenceError,
  ZonefallError,
} from '../../../base/model/errors.ts'
import type { Evidence } from '../../../base/model/scenario.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { WaitTimeoutError } from '../../../base/std/poll.ts'
import { type RunningBody, runningBody } from '../stray-calls.ts'
import {
  BOTH_EMPTY,
  type Comparison,
  whyAnyRefusalWouldDo,
  whyItCannotFail,
} from './cannot-fail.ts'
import { withOrigin } from '../details/trace.ts'

/** One call of a matcher of `expect`, or of a function of `node:assert`. */
export interface OwnAssertion extends Comparison {
  /** With its file and line: `toBe() (orders.scenario.ts:12)`. */
  readonly name: string
  /** The call with its values, which is worded only if it is recorded: `expect(3).toBe(3)`. */
  readonly describe: () => string
}

const LATE =
  'which was sent during a fault and came after its heal had begun. Is an await missing? If you mean to wait for the heal, await the request after it.'

/** The assertions of one try of `check()`. They are no evidence, because another try may follow. */
const tries = new AsyncLocalStorage<Evidence[]>()
/**
 * When each line of a scenario has held. A line is recorded once, and again after each fault, because
 * a loop would otherwise flood the report.
 */
const held = new WeakMap<RunningBody, Map<string, number>>()

/** Runs `work`, and puts its assertions into `found` instead of the scenario's evidence. */
export function collectAssertions<Result>(found: Evidence[], work: () => Result): Result {
  return tries.run(found, work)
}

/** Adds evidence to the running try of `check()`, or else to the scenario. */
export function record(body: RunningBody, item: Evidence): void {
  const found = tries.getStore()
  if (found) found.push(item)
  else body.evidence(item)
}

/**
 * Makes an assertion that ends at once. Outside a scenario's own code it only calls `evaluate`.
 *
 * @throws AssertionFailedError if `evaluate` throws; InconclusiveError if the value is a promise
 */
export function assertNow(assertion: OwnAssertion, evaluate: () => unknown): unknown {
  const body = runningBody()
  if (!body) return evaluate()
  body.note(assertion.name)
  if (assertion.actual instanceof Promise) {
    // A promise is truthy and defined, whatever it will hold.
    const summary = `An await is missing: ${assertion.name} got a promise instead of its value.`
    body.evidence({ check: 'awaited', verdict: 'unknown', summary })
    throw new InconclusiveError(summary)
  }
  try {
    const result = evaluate()
    recordHeld(body, assertion, whyItCannotFail(assertion, body.data))
    return result
  } catch (error) {
    throw refuted(body, assertion, error)
  }
}

/**
 * Makes an assertion about how a promise ends. The promise may come from a function.
 *
 * @throws the promise's error if it says only that zonefall could not make a call. Otherwise an
 *   assertion that a write is refused would hold although the database never saw the write.
 */
export function assertLater(
  assertion: OwnAssertion,
  evaluate: (settled: unknown) => unknown,
): unknown {
  const body = runningBody()
  const { actual, name } = assertion
  if (!body) return evaluate(actual)
  return body.follow(name, async () => {
    const promise: unknown = typeof actual === 'function' ? actual() : actual
    let refusal: unknown
    const value: unknown = await Promise.resolve(promise).catch((error: unknown) => {
      if (isNoAnswer(error)) throw error
      refusal = error
    })
    try {
      await evaluate(promise)
    } catch (error) {
      throw refuted(body, assertion, error)
    }
    const why =
      (await whyAnyRefusalWouldDo(refusal, evaluate)) ??
      whyItCannotFail({ ...assertion, actual: value }, body.data)
    recordHeld(body, assertion, why)
  })
}

function isNoAnswer(error: unknown): boolean {
  if ([CheckFailedError, QueryError, SilenceError].some((kind) => error instanceof kind))
    return false
  return error instanceof ZonefallError || error instanceof WaitTimeoutError
}

/** @param whyVoid why it proves nothing, if that is so */
function recordHeld(
  body: RunningBody,
  { name, actual, describe }: OwnAssertion,
  whyVoid: string | undefined,
): void {
  const {
    doubts,
    data: { answer },
  } = body
  const doubtOf = (why: string): Evidence => ({
    check: name,
    verdict: 'unknown',
    summary: `${name} ${why}`,
  })
  if (whyVoid !== undefined && (whyVoid !== BOTH_EMPTY || tries.getStore())) {
    record(body, doubtOf(whyVoid))
    return
  }
  // In a loop, one empty table or one late answer is no mistake. The stack tells a loop from other callers.
  const call = answer?.site.stack ?? ''
  const [place, why] = answer?.isLate
    ? [call, `judged the answer to ${answer.site.message}, ${LATE}`]
    : [name, whyVoid]
  if (why !== undefined) {
    if (!doubts.has(place)) doubts.set(place, doubtOf(why))
    return
  }
  doubts.set(name, undefined).set(call, undefined)
  const lookedAtMs = body.data.lookedAtMs(actual)
  if (!tries.getStore()) {
    const lines = held.get(body) ?? new Map<string, number>()
    const lastMs = lines.get(name)
    const nowMs = lookedAtMs ?? body.clock.nowMs()
    const faultMs = body.clock.lastFaultMs()
    if (lastMs !== undefined && !(lastMs < faultMs && faultMs <= nowMs)) return
    held.set(body, lines.set(name, nowMs))
  }
  record(body, {
    check: name,
    verdict: 'true',
    summary: `${describe()} holds.`,
    examined: 1,
    ...(lookedAtMs !== undefined && { lookedAtMs, isAboutThePast: true }),
  })
}

/** Records a false assertion, and returns the error for it. */
export function refuted(
  body: RunningBody,
  { name }: Pick<OwnAssertion, 'name'>,
  cause: unknown,
): AssertionFailedError {
  const summary = `${name} failed: ${messageOf(cause).trim().replaceAll(/\s+/g, ' ')}`
  record(body, { check: name, verdict: 'false', summary })
  return withOrigin(new AssertionFailedError(summary), cause)
}
