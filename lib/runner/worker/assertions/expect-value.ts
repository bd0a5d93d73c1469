import { type Assertion, expect } from 'vitest'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { placeOfCaller, runningBody } from '../stray-calls.ts'
import type { Comparison } from './cannot-fail.ts'
import { assertLater, assertNow } from './record.ts'
import { refuse } from './refuse-habit.ts'
import { showValues } from './show-value.ts'
import { hasPrintedForm } from '../details/printed-form.ts'

type Snapshot = `${string}Snapshot`
type MatcherName = Exclude<Extract<keyof Assertion, `to${Capitalize<string>}`>, 'to' | Snapshot>
type Matchers<Result extends void | Promise<void>, Value> = Pick<
  Assertion<Result, Value>,
  MatcherName
>
type Negatable<Checks> = Checks & { readonly not: Checks }

/** vitest's matchers, except those for snapshots. */
export type ValueChecks<Value> = Negatable<Matchers<void, Value>> & {
  readonly resolves: Negatable<Matchers<Promise<void>, Awaited<Value>>>
  readonly rejects: Negatable<Matchers<Promise<void>, unknown>>
}

const MODIFIERS: ReadonlySet<string> = new Set(['not', 'resolves', 'rejects'])
const BY_IDENTITY = new Map<string, Comparison['deniesIdentity']>([
  ['toBe', 'of-value'],
  ['toContain', 'of-items'],
])

/** vitest's matchers for a value. Each call is a check of the running scenario. */
export function valueChecks(actual: unknown, message?: string): object {
  const checks = matchersOf(actual, message, [], () => runningBody()?.checks.use(checks))
  return checks
}

function matchersOf(
  actual: unknown,
  message: string | undefined,
  path: readonly string[],
  onCall: () => void,
): object {
  const get = (_target: object, key: string | symbol): unknown => {
    // `await` and `inspect` ask for such members.
    if (typeof key !== 'string' || key === 'then') return undefined
    const names = [...path, key]
    if (MODIFIERS.has(key)) return matchersOf(actual, message, names, onCall)
    if (!isMatcher(key)) {
      refuse(
        new InconclusiveError(`expect(${showValues(actual)}) has no check ${key}.`, {
          hint:
            actual instanceof Promise
              ? 'Is an await missing before the value?'
              : "A plain value has vitest's matchers, such as toBe and toEqual, except those for snapshots.",
        }),
      )
    }
    return (...args: unknown[]): unknown => {
      onCall()
      const assertion = {
        name: `${names.join('.')}()${placeOfCaller()}`,
        actual,
        expected: args[0],
        deniesIdentity: path.includes('not') ? BY_IDENTITY.get(key) : undefined,
        describe: () => `expect(${showValues(actual)}).${names.join('.')}(${showValues(...args)})`,
      }
      const evaluate = (value: unknown): unknown => {
        const owner = path.reduce<object>(
          (chain, name) => Reflect.get(chain, name),
          // A matcher's own message cuts a pod off before its name.
          expect(value, message ?? (hasPrintedForm(value) ? showValues(value) : undefined)),
        )
        return Reflect.apply(Reflect.get(owner, key), owner, args)
      }
      return path.some((name) => name !== 'not')
        ? assertLater(assertion, evaluate)
        : assertNow(assertion, () => evaluate(actual))
    }
  }
  return new Proxy({}, { get })
}

function isMatcher(name: string): boolean {
  // oxlint-disable-next-line vitest/valid-expect -- It only lists the matchers.
  return /^to[A-Z]/.test(name) && !name.endsWith('Snapshot') && name in expect(undefined)
}
