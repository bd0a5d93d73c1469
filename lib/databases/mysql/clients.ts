import { InconclusiveError } from '../../base/model/errors.ts'
import type { ClientsDatabase } from '../../runner/scenario/clients/clients.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { BANK_ACCOUNTS, OPENING_BALANCE } from '../../traffic/workloads/bank.ts'
import { connectionWith } from './connections.ts'
import { findPrimary } from './database.ts'
import { LATEST_SHARE, LOAD_SCHEMA_NAME, makeTables } from '../sql/load-schema.ts'
import { OPERATION_DEADLINE_MS } from '../sql/operation-client.ts'
import { mysqlHosts } from './hosts.ts'
import { hasApplied, logPosition } from './driver/replication.ts'

/** The default of each is the name in the manifests; see `hostsFor`. */
export interface MySqlClientsOptions {
  /** The host for writes and for reads that must show all writes. */
  readonly writesTo?: string
  /** The host for the other reads, whose servers may lag. */
  readonly readsFrom?: string
}

/** Makes the clients' tables on every server, and returns how to reach the servers. */
export async function prepareClients(
  context: ScenarioContext,
  options: MySqlClientsOptions,
  banks: readonly string[],
): Promise<ClientsDatabase> {
  const deployment = await context.deployment()
  const { namespace, port } = deployment.workload
  const found = await findPrimary(context, deployment)
  await makeTablesEverywhere(context, found.pod, banks)
  const hosts = await mysqlHosts(deployment, found)
  const named = (service: string): string => `${service}.${namespace}.svc.cluster.local`
  return {
    access: {
      system: 'mysql',
      dataName: LOAD_SCHEMA_NAME,
      writesTo: named(options.writesTo ?? hosts.writesTo),
      readsFrom: named(options.readsFrom ?? hosts.readsFrom),
      port,
      deadlineMs: OPERATION_DEADLINE_MS,
    },
    latestShare: LATEST_SHARE,
  }
}

/** Makes the clients' tables on the pod `first`, and waits until the others have them. */
async function makeTablesEverywhere(
  context: ScenarioContext,
  first: string,
  banks: readonly string[],
): Promise<void> {
  const deployment = await context.deployment()
  const pods = (await deployment.pods()).map(({ metadata }) => metadata?.name ?? '')
  const primary = await connectionWith(context, deployment, first)
  await makeTables(primary, banks, { accounts: BANK_ACCOUNTS, opening: OPENING_BALANCE })
  const position = await logPosition(primary)
  for (const pod of pods.filter((name) => name !== first)) {
    if (position === undefined) break
    const replica = await connectionWith(context, deployment, pod)
    if (!(await hasApplied(replica, position, budgetMs('replicaCatchesUp') / 1000))) {
      throw new InconclusiveError(`${pod} did not get the tables of the clients.`)
    }
  }
}
