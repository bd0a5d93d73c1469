import { z } from 'zod'
import { driverPath } from '../traffic/driver/load-driver.ts'
import type { DatabaseDefinition } from '../base/model/database-definition.ts'
import type { DatabaseFacts } from '../base/model/database-facts.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { Database } from '../runner/scenario/deployment/database.ts'
import type { TestedDatabase } from '../runner/scenario/zone-test/tested-database.ts'
import { importUserFile } from '../base/std/import-user-file.ts'
import { genericDatabase } from './generic/database.ts'
import { genericZoneTest } from './generic/zone-test.ts'

/**
 * The default export of a definition's module `hooks`. Each hook is called once for a scenario. It
 * gets what zonefall makes of the definition and the driver, and returns what is used instead.
 */
export interface DatabaseHooks {
  /** When the database is healthy, and how to tell its members apart. */
  deployment?(defaults: Database): Database
  /** The review, the clients' address, the switchover and the diagnosis in a trial. */
  trial?(defaults: TestedDatabase): TestedDatabase
}

const hook = z.custom<() => never>((value) => typeof value === 'function').exactOptional()
const hooksModule = z.object({ default: z.strictObject({ deployment: hook, trial: hook }) })

/** @throws PreflightError if the module can't be imported, or exports something else */
export async function loadHooks(
  definition: Pick<DatabaseDefinition, 'title' | 'hooks'> | undefined,
): Promise<DatabaseHooks> {
  if (!definition?.hooks) return {}
  const path = driverPath(definition.hooks)
  const loaded = await importUserFile(path).catch((cause: unknown) => {
    const message = `The hooks of ${definition.title}, ${path}, can't be imported.`
    throw new PreflightError(message, { cause })
  })
  const { data } = hooksModule.safeParse(loaded)
  if (data) return data.default
  throw new PreflightError(
    `The default export of ${path} must be an object with only the functions deployment and trial.`,
  )
}

const STEPS = Object.keys({
  isSharded: true,
  review: true,
  promote: true,
  leaders: true,
  prepareClients: true,
  unavailableData: true,
  diagnose: true,
  answeringServers: true,
  settle: true,
} satisfies Record<keyof TestedDatabase, true>)

/** @throws PreflightError for a step that no trial calls, because the trial would pass without its check */
function withKnownSteps(trial: TestedDatabase, title: string): TestedDatabase {
  const unknown = Object.keys(trial).filter((step) => !STEPS.includes(step))
  if (unknown.length === 0) return trial
  throw new PreflightError(
    `The hook trial of ${title} returns ${unknown.join(', ')}, which zonefall never calls.`,
    { hint: `The steps of a trial are ${STEPS.join(', ')}.` },
  )
}

/** What a scenario uses of a database. */
export function applyHooks(
  facts: DatabaseFacts,
  hooks: DatabaseHooks,
): { readonly database: Database; readonly trial: TestedDatabase } {
  const database = genericDatabase(facts)
  const trial = genericZoneTest(facts)
  return {
    database: hooks.deployment ? { ...hooks.deployment(database), facts } : database,
    trial: hooks.trial ? withKnownSteps(hooks.trial(trial), facts.title) : trial,
  }
}
