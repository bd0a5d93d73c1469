import assert from 'node:assert'
import { placeOfCaller } from '../stray-calls.ts'
import { assertLater, assertNow } from './record.ts'
import { showValues } from './show-value.ts'

type Callable = (...args: unknown[]) => unknown

const ABOUT_PROMISES: ReadonlySet<string> = new Set(['rejects', 'doesNotReject'])
const DENY_IDENTITY: ReadonlySet<string> = new Set(['notEqual', 'notStrictEqual'])

/** `node:assert/strict`, whose calls are checks of the running scenario. */
export const countedStrict: typeof assert.strict = counted(assert.strict)
/** `node:assert`, whose calls are checks of the running scenario. */
export const countedAssert: typeof assert = counted(assert)

function counted<Module extends object>(module: Module): Module {
  const ok = countedFunction('ok', truthy)
  return new Proxy(module, {
    apply: (_target, _self, args) => makeAssertion('ok', placeOfCaller(), truthy, args),
    get: (target, key) => {
      if (key === 'strict') return countedStrict
      if (key === 'ok') return ok
      const member: unknown = Reflect.get(target, key)
      // Names with a capital are classes.
      const isAssertion =
        typeof key === 'string' && /^[a-z]/.test(key) && Object.hasOwn(target, key)
      if (!isAssertion || typeof member !== 'function') return member
      return countedFunction(key, (...args) => Reflect.apply(member, target, args))
    },
  })
}

function countedFunction(name: string, evaluate: Callable): Callable {
  return (...args) => makeAssertion(name, placeOfCaller(), evaluate, args)
}

function makeAssertion(name: string, place: string, evaluate: Callable, args: unknown[]): unknown {
  const [actual, ...others] = args
  const assertion = {
    name: `assert.${name}()${place}`,
    actual,
    expected: others[0],
    deniesIdentity: DENY_IDENTITY.has(name) ? ('of-value' as const) : undefined,
    describe: () => `assert.${name}(${showValues(...args)})`,
  }
  return ABOUT_PROMISES.has(name)
    ? assertLater(assertion, (promise) => evaluate(promise, ...others))
    : assertNow(assertion, () => evaluate(...args))
}

/** Without a message, Node would quote the line that calls it, which is this one. */
function truthy(value: unknown, message?: unknown): void {
  const given = typeof message === 'string' || message instanceof Error
  assert.ok(value, given ? message : `${showValues(value)} is not truthy`)
}
