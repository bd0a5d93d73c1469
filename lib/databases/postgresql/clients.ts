import { InconclusiveError } from '../../base/model/errors.ts'
import type { ClientsDatabase } from '../../runner/scenario/clients/clients.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { until } from '../../base/std/poll.ts'
import { BANK_ACCOUNTS, OPENING_BALANCE } from '../../traffic/workloads/bank.ts'
import { LATEST_SHARE, LOAD_SCHEMA_NAME, makeTables } from '../sql/load-schema.ts'
import { OPERATION_DEADLINE_MS } from '../sql/operation-client.ts'
import { connectionWith } from './connections.ts'
import { replicationProblem, readRoles } from './database.ts'

/** Makes the clients' tables on every server, and returns how to reach the servers. */
export async function prepareClients(
  context: ScenarioContext,
  banks: readonly string[],
): Promise<ClientsDatabase> {
  const deployment = await context.deployment()
  const { namespace, port, sets } = deployment.workload
  await makeTablesEverywhere(context, banks)
  const [{ statefulSet: cluster }] = sets
  // Clients use the Service's address, not its name. In a zone that is cut off, names may not resolve.
  // Then no client would reach a primary there, and nobody would see that it still takes writes.
  const addressOf = async (name: string): Promise<string> => {
    const { spec } = await context.run.cluster.core.readNamespacedService({ name, namespace })
    return spec?.clusterIP ?? name
  }
  return {
    access: {
      system: 'postgresql',
      dataName: LOAD_SCHEMA_NAME,
      writesTo: await addressOf(`${cluster}-rw`),
      readsFrom: await addressOf(`${cluster}-r`),
      port,
      deadlineMs: OPERATION_DEADLINE_MS,
    },
    latestShare: LATEST_SHARE,
  }
}

/** Makes the clients' tables, and waits until every standby has them. */
async function makeTablesEverywhere(
  context: ScenarioContext,
  banks: readonly string[],
): Promise<void> {
  const deployment = await context.deployment()
  const { primary } = await readRoles(context, deployment)
  if (primary === undefined) throw new InconclusiveError('There is no primary to make tables on.')
  const connection = await connectionWith(context, deployment, primary)
  await makeTables(connection, banks, { accounts: BANK_ACCOUNTS, opening: OPENING_BALANCE })
  await until({ what: 'the tables on every standby', budget: 'replicaCatchesUp' }, async () => {
    return (await replicationProblem(context, deployment)) ?? true
  })
}
