import { relative } from 'node:path'
import { bundleAgent, type BundledDatabase, linesInLoad } from '../../../traffic/agent/bundle.ts'
import type { SetUpAnswer } from '../../../traffic/agent/protocol.ts'
import type { RemoteAgent } from '../../../traffic/agent/remote/remote-agent.ts'
import { AgentUnreachable } from '../../../traffic/agent/remote/transport.ts'
import { accessInZone, type OperationAccess } from '../../../traffic/driver/client/access.ts'
import { dataNameOf } from '../../../base/model/data-name.ts'
import { InconclusiveError, PreflightError } from '../../../base/model/errors.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import type { ScenarioContext } from '../context.ts'
import type { Installed } from './install-clients.ts'
import { setupOf } from '../deployment/read-setup.ts'
import { recordTestData } from '../test-data/record.ts'

/** Tries a team's load, or else makes the test data unless it is there. */
export async function setUpFor(
  context: ScenarioContext,
  { fleet: { agents }, database, bundled }: Installed,
): Promise<void> {
  const { access, ofApplication, needsSetUp } = database
  if (bundled.load !== undefined) await tryOwnLoad(agents, bundled)
  else if (ofApplication) await ofApplication.setUp(agents, access)
  else if (needsSetUp ?? access.dataName === dataNameOf(context.run.id))
    await setUpData(context, agents, access)
}

/**
 * Puts the test data into the journal, and lets the first client's driver make it.
 *
 * @throws InconclusiveError with the driver's last error
 */
async function setUpData(
  context: ScenarioContext,
  [agent]: readonly RemoteAgent[],
  access: OperationAccess,
): Promise<void> {
  if (!agent) throw new InconclusiveError('No zone has a node for a client.')
  const { database } = await context.deployment()
  const bundle = await bundleAgent(database.facts)
  const change = await recordTestData(context, {
    bundle,
    connect: accessInZone(access, agent.zone),
  })
  const { problem, isFinal, isUnsent } = await trySetUp(agent, `the test data ${access.dataName}`)
  if (problem === undefined) return
  if (isFinal === true && access.options?.['statements']) {
    throw new PreflightError(`The statements of the clients were refused. ${problem}`, {
      hint: 'The tables must exist, and have their schema or keyspace in their names. Set keyType and idType for columns that are not text. For generated ids or existing rows, write a load with defineLoad.',
    })
  }
  // Without a connection there is no data, and the clean-up could not connect either.
  if (change !== undefined && isUnsent) context.run.journal.undone(change)
  const hint = `Check these settings in databases.${setupOf(context.state.file)}: credentials (the account must be allowed to make it), clientLabels (for a NetworkPolicy) and writesTo.`
  throw new InconclusiveError(
    `Our client in ${agent.zone} could not make ${access.dataName}: ${problem.replace(/\.$/, '')}.`,
    isFinal === true ? {} : { hint },
  )
}

/**
 * Lets the first client try a team's load.
 *
 * @throws PreflightError if it is wrong; InconclusiveError if it isn't served
 */
export async function tryOwnLoad(
  [agent]: readonly RemoteAgent[],
  bundled: BundledDatabase,
): Promise<void> {
  if (!agent) throw new InconclusiveError('No zone has a node for a client.')
  const { problem, isFinal, stack } = await trySetUp(agent, 'your load to work')
  if (problem === undefined) return
  if (isFinal !== true) {
    throw new InconclusiveError(
      `Your load was not served in ${agent.zone}: ${problem.replace(/\.$/, '')}.`,
      {
        hint: 'Check that write and find end, and the settings credentials and clientLabels (for a NetworkPolicy).',
      },
    )
  }
  const line = stack === undefined ? undefined : (await linesInLoad(bundled))(stack)
  throw new PreflightError(
    `The load ${line ?? relative('', bundled.load ?? '')} was refused. ${problem}`,
  )
}

/** Repeats the driver's `setUp` until it works or time is up. `isUnsent` is about all attempts. */
export async function trySetUp(agent: RemoteAgent, what: string): Promise<SetUpAnswer> {
  const attempts: Promise<SetUpAnswer>[] = []
  const last = await pollOrLast(
    { what, budget: 'clientsServed', intervalMs: 2000 },
    () => {
      const answer = agent.setUp().catch((error: unknown): SetUpAnswer => {
        if (!(error instanceof AgentUnreachable)) throw error
        return { problem: error.message }
      })
      attempts.push(answer)
      return answer
    },
    (answer) => answer.problem === undefined || answer.isFinal === true,
  )
  return { ...last, isUnsent: (await Promise.all(attempts)).every(({ isUnsent }) => isUnsent) }
}
