import type { z } from 'zod'
import { PreflightError } from '../../model/errors.ts'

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
  const problems = parsed.error.issues.map(({ path, message }) => [...path, message].join(': '))
  throw new PreflightError(`The options of ${call} are wrong. ${problems.join('. ')}.`)
}
