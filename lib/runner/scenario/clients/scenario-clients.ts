import { givenMs } from '../../../base/model/call-options.ts'
import { CLIENT_SETTINGS, clientSettingsOf } from '../../../base/model/database-facts.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import type { ScenarioContext } from '../context.ts'
import type { ClientChoices, PreparedClients } from '../zone-test/tested-database.ts'
import { type LoadParams, statementsFor } from './clients-load.ts'
import { Clients } from './clients.ts'

export interface TimeoutOptions {
  /** How long an operation may take. Default: 5 seconds. */
  readonly timeoutSeconds?: number
  /** @deprecated Use `timeoutSeconds`. */
  readonly deadlineMs?: number
}

/**
 * The clients of every fixture of a database. Options override settings, and those override defaults.
 *
 * @param prepare calls the database's `prepareClients`, as a trial does
 */
export async function scenarioClients(
  context: ScenarioContext,
  options: LoadParams & ClientChoices & TimeoutOptions,
  prepare: (choices: ClientChoices) => Promise<PreparedClients & Pick<LoadParams, 'sets'>>,
): Promise<Clients> {
  const deployment = await context.deployment()
  const { facts } = deployment.database
  const given = CLIENT_SETTINGS.filter((name) => options[name])
  const foreign = given.find((name) => !clientSettingsOf(facts).includes(name))
  if (foreign) throw new PreflightError(`The clients of ${facts.title} have no option ${foreign}.`)
  const statements = statementsFor(options, deployment.access) ?? false
  const choices: ClientChoices = {
    ...Object.fromEntries(given.map((name) => [name, options[name]])),
    statements,
  }
  const { access, addresses, usage = '', sets, ...rest } = await prepare(choices)
  const deadlineMs = givenMs(options, 'timeoutSeconds', 'deadlineMs') ?? access.deadlineMs
  const summary = `The clients ${statements ? 'run your statements. They ' : ''}write to ${addresses.writes} and read from ${addresses.reads}${usage || '.'}`
  context.run.timeline.emit({ kind: NOTICE, text: summary })
  context.control.evidence({ check: 'the settings of the clients', verdict: 'true', summary })
  return Clients.prepare(
    context,
    { ...options, ...(sets && { sets }) },
    { ...rest, access: { ...access, deadlineMs } },
  )
}
