import type { z } from 'zod'
import type { DatabaseDefinition } from '../../base/model/database-definition.ts'
import type { DriverOptions } from '../../base/model/driver.ts'
import type { settingsSchema } from './settings.ts'

export type * from '../../base/model/database-definition.ts'
export type { ShownLogin, Variables, VariableSource } from '../../base/model/variables.ts'
export type { Cause, Risk } from '../../base/model/risk.ts'

/** Gives a database's definition its type. List the result under the setting `definitions`. */
export function defineDatabase<Options extends DriverOptions = DriverOptions, Details = unknown>(
  definition: DatabaseDefinition<Options, Details>,
): DatabaseDefinition<Options, Details> {
  return definition
}

/**
 * The export of a `zonefall.config.ts`. It gives the settings their type, so that editors can
 * complete them.
 */
export function defineConfig(
  settings: z.input<typeof settingsSchema>,
): z.input<typeof settingsSchema> {
  return settings
}
