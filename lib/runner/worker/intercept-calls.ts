import { types } from 'node:util'
import { type CallOptions, optionsOf, withOptions } from '../../base/model/call-options.ts'
import { parseArguments } from './parse-options.ts'
import { hideInternals } from './details/printed-form.ts'

/** Makes a call with these arguments, and returns its result. */
export type Call = (args: readonly unknown[]) => unknown

/**
 * Is asked at each call of a fixture's method. It returns the function that makes the call, or
 * undefined to leave the call alone.
 */
export type Interceptor = (
  name: string,
  owner: object,
) => ((call: Call, args: readonly unknown[]) => unknown) | undefined

type Callable = (...args: unknown[]) => unknown

const visited = new WeakSet<object>()
const wrapped = new WeakSet<object>()

/**
 * Sends the calls of all fixtures to an interceptor, and also the calls of all that they return:
 * pods, faults, clients and their checks. The objects are changed in place, because a proxy can't
 * reach private fields. An object keeps its first interceptor.
 */
export function interceptCalls<Fixtures extends object>(
  fixtures: Fixtures,
  interceptor: Interceptor,
): Fixtures {
  return new Proxy(fixtures, {
    get: (target, key) => {
      const fixture: unknown = Reflect.get(target, key)
      // `expect` and `check` report their calls themselves, because a scenario can also import them.
      return isCallable(fixture) ? fixture : instrument(fixture, interceptor)
    },
  })
}

/** The same arguments, but their functions run through `around`, also those in an object of options. */
export function withCallbacks(
  args: readonly unknown[],
  around: (callback: () => unknown) => unknown,
): unknown[] {
  const wrap = (value: unknown): unknown =>
    isCallable(value)
      ? new Proxy(value, {
          apply: (target, self, given) => around(() => target.apply(self, given)),
        })
      : value
  return args.map((arg) =>
    isPlain(arg) && !visited.has(arg) && Object.values(arg).some((value) => isCallable(value))
      ? Object.fromEntries(Object.entries(arg).map(([key, value]) => [key, wrap(value)]))
      : wrap(arg),
  )
}

/** Sends the calls of one object to an interceptor, and those of all that it returns. */
export function instrument(value: unknown, interceptor: Interceptor): unknown {
  if (value instanceof Promise) return value.then((given) => instrument(given, interceptor))
  if (!isOwnObject(value) || visited.has(value)) return value
  visited.add(value)
  hideInternals(value)
  wrapMethods(value, interceptor)
  const isData = Array.isArray(value) || isPlain(value)
  // Descriptors avoid getters, which may have effects.
  for (const { value: part } of Object.values(Object.getOwnPropertyDescriptors(value))) {
    if (!isOwnObject(part)) continue
    // The fields of an instance's fields lead into the whole engine.
    if (isData) instrument(part, interceptor)
    else wrapMethods(part, interceptor)
  }
  return value
}

/** Declares that all methods of a fixture whose options are not declared have none. */
export function withoutOtherOptions<Fixture extends object>(fixture: Fixture): Fixture {
  const none = [...methodsOf(fixture)].map(([name, { length }]): [string, CallOptions] => [
    name,
    [length, {}],
  ])
  return withOptions(fixture, { ...Object.fromEntries(none), ...optionsOf(fixture) })
}

function wrapMethods(object: object, interceptor: Interceptor): void {
  if (wrapped.has(object)) return
  wrapped.add(object)
  for (const [name, method] of methodsOf(object)) {
    const apply = (target: Callable, self: unknown, args: unknown[]): unknown => {
      const make = interceptor(name, object)
      if (!make) return Reflect.apply(target, self, args)
      const options = new Map(Object.entries(optionsOf(object))).get(name)
      const parsed = options ? parseArguments(`${name}()`, options, args) : args
      return make((given) => instrument(Reflect.apply(target, self, given), interceptor), parsed)
    }
    const value = new Proxy(method, { apply })
    Reflect.defineProperty(object, name, { configurable: true, writable: true, value })
  }
}

/** An object's own and inherited methods, without those that every object has. */
export function methodsOf(value: object): Map<string, Callable> {
  const members = new Map<string, unknown>()
  let holder: object | null = Array.isArray(value) ? null : value
  for (; holder !== null && holder !== Object.prototype; holder = Reflect.getPrototypeOf(holder)) {
    for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(holder))) {
      if (name !== 'constructor' && !members.has(name)) members.set(name, member.value)
    }
  }
  return new Map([...members].filter((entry): entry is [string, Callable] => isCallable(entry[1])))
}

/** Lists, plain objects and instances of classes, but no built-in objects such as maps and buffers. */
export function isOwnObject(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'
}

function isPlain(value: unknown): value is object {
  return isOwnObject(value) && Reflect.getPrototypeOf(value) === Object.prototype
}

function isCallable(value: unknown): value is Callable {
  return typeof value === 'function'
}
