import { PreflightError } from '../../base/model/errors.ts'
import type { ClientsDatabase } from '../../runner/scenario/clients/clients.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { cassandraAccess } from './driver/access.ts'
import { LOAD_KEYSPACE, loadSchema } from './driver/load-schema.ts'
import { makeTables } from './driver/make-tables.ts'
import type { Consistency } from './driver/pod-session.ts'
import { readSchemaFacts } from './read-schema-facts.ts'
import { anySession } from './sessions.ts'

export interface CassandraClientsOptions {
  /** Consistency level of each operation; default QUORUM. */
  readonly consistency?: Consistency
}

/** Makes the clients' tables, and returns how to reach the nodes. */
export async function prepareClients(
  context: ScenarioContext,
  { consistency = 'QUORUM' }: CassandraClientsOptions,
  banks: readonly string[],
): Promise<ClientsDatabase> {
  if (banks.length > 0) {
    throw new PreflightError('Cassandra has no transactions, so its clients keep no bank.')
  }
  const { workload } = await context.deployment()
  const session = await anySession(context)
  const { datacenter, replication, tableOptions } = await readSchemaFacts(context, session)
  await makeTables(session, `tables of ${LOAD_KEYSPACE}`, loadSchema(replication, tableOptions))
  const [{ governingService }] = workload.sets
  // The Service is headless. It leads to every ready pod, where a driver finds all the others.
  const host = `${governingService}.${workload.namespace}.svc.cluster.local`
  return {
    access: cassandraAccess(host, workload.port, { datacenter, consistency }),
    latestShare: 0,
  }
}
