import { checkableOptions } from './driver/aws-regions.ts'
import { cqlString } from './driver/cql-text.ts'
import type { PodSession } from './driver/pod-session.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { databaseSeams } from '../seams.ts'

/** The facts about a ring that are needed to make keyspaces and tables on it. */
export interface SchemaFacts {
  readonly datacenter: string
  /**
   * The text after `WITH REPLICATION =`. It spreads the copies over the racks, if there are
   * several.
   */
  readonly replication: string
  /** The text after `WITH` of a table. It makes it possible to compare the replicas. */
  readonly tableOptions: string
}

/** Asks a node for the facts that keyspaces and tables depend on. */
export async function readSchemaFacts(
  context: ScenarioContext,
  session: PodSession,
): Promise<SchemaFacts> {
  const { rows } = await session.execute(
    'SELECT release_version, data_center FROM system.local',
    [],
    { consistency: 'ONE' },
  )
  const datacenter = String(rows[0]?.['data_center'])
  const { replicationFactor, usesRacks } = databaseSeams(context)
  const hasRacks = (await racksOf(session)).size > 1
  return {
    datacenter,
    replication:
      usesRacks && hasRacks
        ? onRacksOf(datacenter, replicationFactor)
        : onTheNextNodes(replicationFactor),
    tableOptions: checkableOptions(String(rows[0]?.['release_version'])),
  }
}

/** The racks of all nodes that a node knows. */
export async function racksOf(session: PodSession): Promise<ReadonlySet<string>> {
  return new Set((await session.nodes()).map(({ rack }) => rack))
}

/**
 * The text after `WITH REPLICATION =` that puts copies on the next nodes of the ring, wherever they
 * are.
 */
function onTheNextNodes(copies: number): string {
  return `{ 'class' : 'SimpleStrategy', 'replication_factor' : ${copies} }`
}

/**
 * The same text for copies in one datacenter. Each copy is in another rack, as long as there are
 * enough racks.
 */
function onRacksOf(datacenter: string, copies: number): string {
  return `{ 'class' : 'NetworkTopologyStrategy', ${cqlString(datacenter)} : ${copies} }`
}
