import { inspect, type InspectOptions } from 'node:util'

/** The contexts of scenarios. Each leads into the whole state of its run. */
const contexts = new WeakSet<object>()
const printedFields = new WeakMap<object, () => object>()

/** Makes `console.log`, diffs and the messages of matchers show only these fields of an object. */
export function printAs<Value extends object>(
  value: Value,
  title: string,
  fields: () => object = () => ({}),
): Value {
  // chai passes options of its own, and no function that takes them.
  const print = (_depth: unknown, options: InspectOptions, isNode?: unknown): string =>
    `${title} ${inspect(fields(), isNode ? { ...options, depth: 2 } : { breakLength: Infinity })}`
  printedFields.set(value, fields)
  return Object.defineProperty(value, inspect.custom, { configurable: true, value: print })
}

/** The fields that `printAs` shows of a value; undefined if it shows none. */
export function printedFieldsOf(value: unknown): object | undefined {
  const fields = typeof value === 'object' && value !== null && printedFields.get(value)?.()
  return fields && Object.keys(fields).length > 0 ? fields : undefined
}

/** Whether this is an object that `printAs` has changed, or a list that begins with one. */
export function hasPrintedForm(value: unknown): boolean {
  const [first]: unknown[] = Array.isArray(value) ? value : [value]
  return typeof first === 'object' && first !== null && Object.hasOwn(first, inspect.custom)
}

/** From now on, `hideInternals` acts on the objects that have this context. */
export function markAsContext(context: object): void {
  contexts.add(printAs(context, 'ScenarioContext'))
}

/**
 * Leaves only the data of a fixture or a handle enumerable. `node:assert` and `JSON.stringify` don't
 * ask an object how it prints. The other fields can still be read.
 */
export function hideInternals(value: object): void {
  if (!contexts.has(Object.getOwnPropertyDescriptor(value, 'context')?.value)) return
  for (const key of Reflect.ownKeys(value)) {
    const field: unknown = Object.getOwnPropertyDescriptor(value, key)?.value
    if (typeof key === 'symbol' || isMachinery(field)) {
      Object.defineProperty(value, key, { enumerable: false })
    }
  }
}

/** An instance of a class, or a plain object with methods. */
function isMachinery(field: unknown): boolean {
  if (Object.prototype.toString.call(field) !== '[object Object]') return false
  return (
    Object.getPrototypeOf(field) !== Object.prototype ||
    Object.values(field ?? {}).some((part) => typeof part === 'function')
  )
}
