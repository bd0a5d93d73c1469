import { z } from 'zod'

/**
 * The schema of each argument that comes before a method's options, and the schema of each option. A
 * method that checks those arguments itself gives only their number. A method with any number of
 * arguments has the schema of their list.
 */
export type CallOptions =
  | readonly [before: readonly z.ZodType[] | number, shape: z.ZodRawShape]
  | z.ZodArray

/** The type of the options with these schemas. A scenario's undefined ones never reach the method. */
export type OptionsOf<Shape extends z.ZodRawShape> = Defined<z.output<z.ZodObject<Shape>>>
type Defined<Fields> = { readonly [Name in keyof Fields]: Exclude<Fields[Name], undefined> }

/** A property, so that a copy of the object keeps it. */
const OPTIONS = Symbol('options')

interface WithOptions {
  readonly [OPTIONS]?: Readonly<Record<string, CallOptions>>
}

/**
 * Declares the arguments of a fixture's methods. A scenario's calls are then parsed before they are
 * made, because nothing checks the types of a scenario before it runs.
 */
export function withOptions<Fixture extends object>(
  fixture: Fixture,
  byMethod: Readonly<Record<string, CallOptions>>,
): Fixture {
  return Object.assign(fixture, { [OPTIONS]: { ...optionsOf(fixture), ...byMethod } })
}

export function optionsOf(fixture: WithOptions): Readonly<Record<string, CallOptions>> {
  return fixture[OPTIONS] ?? {}
}

/** A time or count. Infinity lifts a limit. */
export const amountSchema = z.custom<number>(
  (value) => typeof value === 'number' && value >= 0,
  'expected a number that is not negative',
)
/** Longer than any fault should last, and within the range of Node's timers. */
export const MAX_SECONDS = 86_400
export const secondsSchema = z.number().positive().max(MAX_SECONDS)

/** The milliseconds of an option in seconds, if the scenario gives it. */
export function givenMs(seconds: number | undefined): number | undefined {
  return seconds === undefined ? undefined : Math.ceil(seconds * 1000)
}

export const shareSchema = z.number().min(0).max(1)
/** A pod or a zone, as a fixture gives it. */
export const namedSchema = z.object({ name: z.string() })

/** An object from a fixture, which is known by this member. */
export function objectWith(member: string, expected: string): z.ZodType {
  return z.custom(
    (value) => typeof value === 'object' && value !== null && member in value,
    `expected ${expected}`,
  )
}

export const podSchema = objectWith('placement', 'a pod, such as await cassandra.pod(0)')
/** Not one of `otherPods()`. */
export const serverSchema = objectWith(
  'deployment',
  'a pod of the database, such as await cassandra.pod(0)',
)
