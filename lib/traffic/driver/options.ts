import { z } from 'zod'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import type { DriverOptions } from '../../base/model/driver.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { messageOf } from '../../base/std/message-of.ts'

/** The user's zod may be another copy than ours. */
const schemaError = z.object({
  issues: z.array(z.object({ path: z.array(z.unknown()), message: z.string() })),
})
const plainOptions = z.record(z.string(), z.json('must be plain data').optional())

/**
 * The options that a setup's driver gets.
 *
 * @throws PreflightError that names the setting
 */
export function driverOptions(
  database: Pick<DatabaseFacts, 'title' | 'options' | 'setupOptions'>,
  setup: string,
  given: DriverOptions = {},
): DriverOptions {
  const setting = `databases.${setup}.options`
  if (!database.options) {
    if (Object.keys(given).length === 0) return {}
    throw new PreflightError(`${setting} doesn't apply: ${database.title} has no options.`)
  }
  try {
    return plainOptions.parse(database.options({ ...database.setupOptions?.[setup], ...given }))
  } catch (error) {
    const { path = [], message = messageOf(error) } =
      schemaError.safeParse(error).data?.issues[0] ?? {}
    const where = [setting, ...path.map(String)].join('.')
    throw new PreflightError(`${where}: ${message.replace(/\.$/, '')}.`)
  }
}
