import { z } from 'zod'
import type { CallOptions } from '../../base/model/call-options.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { nearest } from '../../base/std/nearest.ts'
import { showValues } from './assertions/show-value.ts'

/**
 * Checks the options of a fixture's call, because nothing checks the types of a scenario before it
 * runs. A misspelt `pod` would otherwise ask another server.
 *
 * @throws PreflightError that names the option
 */
export function parseOptions<Options>(
  call: string,
  schema: z.ZodType<Options>,
  given: unknown,
): Options {
  const parsed = schema.safeParse(given)
  if (parsed.success) return parsed.data
  const { issues } = parsed.error
  const [unknown] = issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' && issue.path.length === 0 ? issue.keys : [],
  )
  if (unknown !== undefined && schema instanceof z.ZodObject) {
    const advice = adviceOn(unknown, Object.keys(schema.shape))
    throw new PreflightError(`${call} has no option ${unknown}. ${advice}`)
  }
  const problems = issues.map(({ path, message }) => [...path, message].join(': '))
  throw new PreflightError(`The options of ${call} are wrong. ${problems.join('. ')}.`)
}

/**
 * Checks the arguments of a call. It drops options that are undefined, which would replace a default.
 *
 * @throws PreflightError that names the argument or the option
 */
export function parseArguments(
  call: string,
  options: CallOptions,
  args: readonly unknown[],
): readonly unknown[] {
  if (options instanceof z.ZodArray) {
    for (const [at, arg] of args.entries()) checkArgument(call, at, options.element, arg)
    if (options.safeParse(args).success) return args
    throw new PreflightError(`${call} needs more arguments.`)
  }
  const [before, shape] = options
  const position = typeof before === 'number' ? before : before.length
  if (typeof before !== 'number') {
    for (const [at, schema] of before.entries()) checkArgument(call, at, schema, args[at])
  }
  const given = args[position] ?? {}
  const isObject = typeof given === 'object' && !(given instanceof Promise)
  if (isObject) parseOptions(call, z.strictObject(shape), given)
  if (!isObject || args.slice(position + 1).some((arg) => arg !== undefined)) {
    throw new PreflightError(
      `${call} got an argument that it can't use. ${listOf(Object.keys(shape))}`,
    )
  }
  const defined = Object.entries(given).filter(([, value]) => value !== undefined)
  return position < args.length ? args.with(position, Object.fromEntries(defined)) : args
}

function checkArgument(call: string, at: number, schema: z.core.$ZodType, given: unknown): void {
  const [issue] = z.safeParse(schema, given).error?.issues ?? []
  if (!issue) return
  const problem = [...issue.path, issue.message].join(': ')
  const isPromised = [given].flat().some((item) => item instanceof Promise)
  const got = isPromised ? 'a promise. Is an await missing?' : `${showValues(given)}.`
  throw new PreflightError(`Argument ${at + 1} of ${call} is wrong: ${problem}. It got ${got}`)
}

function adviceOn(typed: string, names: readonly string[]): string {
  const stem = nearest(withoutUnit(typed), names.map(withoutUnit))
  const meant = nearest(typed, names) ?? names.find((name) => withoutUnit(name) === stem)
  return meant === undefined ? listOf(names) : `Did you mean ${meant}?`
}

function listOf(names: readonly string[]): string {
  return names.length === 0 ? 'It takes no options.' : `Its options are { ${names.join(', ')} }.`
}

function withoutUnit(name: string): string {
  return name.replace(/(Ms|Millis|Milliseconds|Secs?|Seconds|Minutes|Percent)$/, '')
}
