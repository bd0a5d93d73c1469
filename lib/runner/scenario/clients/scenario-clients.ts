import { basename } from 'node:path'
import { givenMs } from '../../../base/model/call-options.ts'
import { CLIENT_SETTINGS, clientSettingsOf } from '../../../base/model/database-facts.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import { setCount } from '../../../traffic/workloads/mix.ts'
import type { ScenarioContext } from '../context.ts'
import type { ClientChoices, PreparedClients } from '../zone-test/tested-database.ts'
import type { LoadParams, TimeoutOptions } from './clients-options.ts'
import { chooseOwnLoad } from './own-load.ts'
import { Clients } from './clients.ts'

/**
 * The clients of every fixture of a database. Options override settings, and those override defaults.
 *
 * @param prepare calls the database's `prepareClients`, as a trial does
 */
export async function scenarioClients(
  context: ScenarioContext,
  options: LoadParams & TimeoutOptions,
  prepare: (choices: ClientChoices) => Promise<PreparedClients>,
): Promise<Clients> {
  const deployment = await context.deployment()
  const { facts } = deployment.database
  const given = CLIENT_SETTINGS.filter((name) => options[name])
  const foreign = given.find((name) => !clientSettingsOf(facts).includes(name))
  if (foreign) throw new PreflightError(`The clients of ${facts.title} have no option ${foreign}.`)
  const { statements, load } = chooseOwnLoad(context, options, deployment.access)
  const choices: ClientChoices = {
    ...Object.fromEntries(given.map((name) => [name, options[name]])),
    statements,
    load,
  }
  const { access, addresses, usage = '', ...rest } = await prepare(choices)
  const deadlineMs = givenMs(options.timeoutSeconds) ?? access.deadlineMs
  const own = load ? basename(load) : statements && 'your statements'
  const isService =
    access.writesTo?.startsWith(`${addresses.writes}.`) && !addresses.writes.includes('.')
  const writes = `${isService ? 'the Service ' : ''}${addresses.writes}`
  const ways =
    addresses.writes === addresses.reads
      ? `write to and read from ${writes}`
      : `write to ${writes} and read from ${addresses.reads}`
  const summary = `The clients ${own ? `run ${own}. They ` : ''}${ways}${usage || '.'}`
  context.run.timeline.emit({ kind: NOTICE, text: summary })
  context.control.evidence({ check: 'the settings of the clients', verdict: 'true', summary })
  // Only a sweep is sure to reach each shard every few seconds.
  const sets = facts.sharded && setCount(true, rest)
  return Clients.prepare(
    context,
    { ...(sets && { sets }), ...options },
    { ...rest, access: { ...access, deadlineMs } },
  )
}
