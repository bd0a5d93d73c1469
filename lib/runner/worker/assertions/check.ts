import { z } from 'zod'
import {
  AssertionFailedError,
  CheckFailedError,
  InconclusiveError,
  PreflightError,
  UnmetNeedError,
} from '../../../base/model/errors.ts'
import type { Evidence } from '../../../base/model/scenario.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { inTime, pollOrLast, within } from '../../../base/std/poll.ts'
import { placeOfCaller, runningBody } from '../stray-calls.ts'
import { collectAssertions, record } from './record.ts'
import { showValues } from './show-value.ts'
import { timeLimitMs } from './time-limit.ts'
import { parseOptions } from '../parse-options.ts'
import { withOrigin } from '../details/trace.ts'

export interface CheckOptions {
  /** The time in which a try must succeed; default 30 s. */
  readonly withinSeconds?: number
}

/** What the tries of a function have shown. */
type TriesResult = Pick<Evidence, 'verdict' | 'summary'> & {
  readonly data: { readonly tries: number; readonly waitedMs: number }
  readonly error: unknown
  readonly looked: TryResult['looked']
}

type TryResult = Pick<Evidence, 'verdict' | 'summary'> & {
  readonly isFinal?: true
  readonly error?: unknown
  /** Set if all its assertions were about data that had been read earlier. */
  readonly looked?: Pick<Evidence, 'lookedAtMs' | 'isAboutThePast'> | undefined
}

/** More assertions of one try would make its summary unreadable. */
const MAX_SHOWN = 3

/**
 * Calls `look` again and again, until it returns true, or all of its assertions hold. The report
 * gets the last try as evidence.
 *
 * @param name the statement, for the report: `the stock adds up`
 * @throws AssertionFailedError if the last try returned false, or made a false assertion
 * @throws InconclusiveError if it threw another error, checked nothing, or did not end in time
 */
export function check(
  name: string,
  look: () => unknown,
  options: CheckOptions = {},
): Promise<void> {
  const body = runningBody()
  if (!body) throw new PreflightError('check() works only in the body of a scenario.')
  if (typeof name !== 'string' || name.trim() === '' || typeof look !== 'function') {
    throw new PreflightError(`check()${placeOfCaller()} needs a name and a function.`, {
      hint: "await check('the stock adds up', async () => expect(await stock()).toBe(5))",
    })
  }
  parseOptions('check()', z.strictObject({ withinSeconds: z.unknown().optional() }), options)
  const limitMs = timeLimitMs('withinSeconds', options.withinSeconds, 'stateVisible')
  return body.follow(`check()${placeOfCaller()}`, async () => {
    const { verdict, summary: seen, data, error, looked } = await tryUntilTrue(name, look, limitMs)
    const summary =
      verdict === 'true'
        ? `"${name}" held after ${(data.waitedMs / 1000).toFixed(1)} s: ${seen}`
        : `"${name}" ${verdict === 'false' ? 'did not hold' : 'could not be checked'} within ${limitMs / 1000} s: ${seen}`
    record(body, { check: name, verdict, summary, data, examined: 1, ...looked })
    if (verdict === 'false') throw withOrigin(new AssertionFailedError(summary), error)
    if (verdict === 'unknown') throw withOrigin(new InconclusiveError(summary), error)
  })
}

/** The loop of `check()`, without its evidence. A try that ends after the limit doesn't count. */
async function tryUntilTrue(
  name: string,
  look: () => unknown,
  limitMs: number,
): Promise<TriesResult> {
  const startedMs = performance.now()
  let tries = 0
  let latest: Promise<unknown> = Promise.resolve()
  const last = await inTime(
    pollOrLast(
      { what: `"${name}" to hold`, budget: 'stateVisible', budgetMs: limitMs },
      () => {
        tries += 1
        const result = tryOnce(look)
        latest = result.catch(() => undefined)
        return result
      },
      ({ verdict, isFinal }) => verdict === 'true' || isFinal === true,
    ),
  )
  const data = { tries, waitedMs: Math.round(performance.now() - startedMs) }
  // The calls of a try that was cut off would otherwise look as if they lacked an await.
  if (last?.verdict !== 'true') {
    await inTime(within({ what: `the last try of "${name}"`, budget: 'sqlQuery' }, () => latest))
  }
  return {
    verdict: last?.verdict ?? 'unknown',
    summary: last?.summary ?? 'The first try did not end.',
    data,
    error: last?.error,
    looked: last?.looked,
  }
}

async function tryOnce(look: () => unknown): Promise<TryResult> {
  const found: Evidence[] = []
  let returned: unknown
  try {
    returned = await collectAssertions(found, look)
  } catch (error) {
    if (error instanceof UnmetNeedError || error instanceof PreflightError) throw error
    const isFalse =
      error instanceof CheckFailedError ||
      (error instanceof Error && error.name === 'AssertionError')
    return { verdict: isFalse ? 'false' : 'unknown', summary: messageOf(error), error }
  }
  const caught = found.find(({ verdict }) => verdict !== 'true')
  if (caught) return caught
  if (returned === false) return { verdict: 'false', summary: 'The function returned false.' }
  if (found.length > 0) {
    const shown = found.slice(0, MAX_SHOWN).map(({ summary }) => summary)
    const more = found.length > MAX_SHOWN ? [`In all, ${found.length} assertions hold.`] : []
    const lookedAtMs = found.reduce((ms, one) => Math.max(ms, one.lookedAtMs ?? Infinity), 0)
    const looked = lookedAtMs < Infinity ? { lookedAtMs, isAboutThePast: true as const } : undefined
    return { verdict: 'true', summary: [...shown, ...more].join(' '), looked }
  }
  if (returned === true) return { verdict: 'true', summary: 'The function returned true.' }
  return {
    verdict: 'unknown',
    summary: `The function made no assertion, and returned ${showValues(returned)} instead of true or false.`,
    isFinal: true,
  }
}
