import { z } from 'zod'

/**
 * The position of the options among a method's arguments, and the schema of each option. A method
 * with any number of arguments has the schema of their list.
 */
export type CallOptions = readonly [position: number, shape: z.ZodRawShape] | z.ZodArray

/** A property, so that a copy of the object keeps it. */
const OPTIONS = Symbol('options')

interface WithOptions {
  readonly [OPTIONS]?: Readonly<Record<string, CallOptions>>
}

/**
 * Declares the options of a fixture's methods. A scenario's calls are then parsed before they are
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
export const shareSchema = z.number().min(0).max(1)
/** A pod or a zone, as a fixture gives it. */
export const namedSchema = z.object({ name: z.string() })
