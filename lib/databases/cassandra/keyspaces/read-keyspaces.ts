import { z } from 'zod'
import type {
  ConsistencyLevel,
  ReplicationOptions,
} from '../../../base/model/cassandra-settings.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { cqlName } from '../driver/cql-text.ts'
import { DATA_NAME } from '../../../base/model/data-name.ts'
import { LOAD_KEYSPACE } from '../driver/load-schema.ts'
import type { PodSession } from '../driver/pod-session.ts'
import { UNNEEDED_KEYSPACES } from './system-keyspaces.ts'
import type { RingNode, TokenRange, TokenRing } from './token-ring.ts'
import type { Placement } from '../../../cluster/probes/placement.ts'

const NOT_THE_USERS: ReadonlySet<string> = new Set([...UNNEEDED_KEYSPACES, LOAD_KEYSPACE])

const RING_SIZES: Readonly<Record<string, bigint>> = {
  'org.apache.cassandra.dht.Murmur3Partitioner': 2n ** 64n,
  'org.apache.cassandra.dht.RandomPartitioner': 2n ** 127n,
}

const text = z.string()

async function select<Shape extends z.ZodRawShape>(
  session: PodSession,
  columns: Shape,
  from: string,
  ...parameters: readonly string[]
): Promise<z.infer<z.ZodObject<Shape>>[]> {
  const statement = `SELECT ${Object.keys(columns).join(', ')} FROM ${from}`
  const { rows } = await session.execute(statement, parameters, { consistency: 'ONE' })
  return z.array(z.object(columns)).parse(rows)
}

/**
 * Asks each node for its own place in the ring. Its table of peers may list nodes that have left.
 *
 * @throws InconclusiveError for a partitioner whose tokens are not numbers
 */
export async function readTokenRing(
  members: readonly { readonly session: PodSession; readonly zone: string }[],
): Promise<TokenRing> {
  const columns = {
    partitioner: text,
    data_center: text,
    rack: text,
    tokens: z.array(text).nullable(),
  }
  const nodes: RingNode[] = []
  let size = 0n
  for (const { session, zone } of members) {
    for (const row of await select(session, columns, 'system.local')) {
      const { partitioner, data_center: datacenter, rack, tokens } = row
      size = RING_SIZES[partitioner] ?? 0n
      if (size === 0n) {
        throw new InconclusiveError(
          `zonefall can't tell where ${partitioner} puts rows. It knows Murmur3Partitioner and RandomPartitioner.`,
        )
      }
      if (tokens)
        nodes.push({
          pod: session.pod,
          zone,
          datacenter,
          rack,
          tokens: tokens.map((token) => BigInt(token)),
        })
    }
  }
  return { nodes, size }
}

/** The other nodes as one node knows them. One that has no pod counts as a zone of its own. */
export async function readPeers(
  session: PodSession,
  placements: readonly Placement[],
): Promise<RingNode[]> {
  const columns = {
    peer: z.coerce.string(),
    data_center: text.nullable(),
    rack: text.nullable(),
    tokens: z.array(text).nullable(),
  }
  const rows = await select(session, columns, 'system.peers')
  return rows.flatMap(({ peer, data_center: datacenter, rack, tokens }) => {
    const { pod = peer, zone = peer } = placements.find(({ ip }) => ip === peer) ?? {}
    return datacenter && rack && tokens
      ? { pod, zone, datacenter, rack, tokens: tokens.map(BigInt) }
      : []
  })
}

/** The replication of the user's keyspaces and of `system_auth`, by name. */
export async function readKeyspaces(session: PodSession): Promise<Map<string, ReplicationOptions>> {
  const columns = { keyspace_name: text, replication: z.record(text, text) }
  const rows = await select(session, columns, 'system_schema.keyspaces')
  return new Map(
    rows
      .map(({ keyspace_name: name, replication }) => [name, replication] as const)
      .filter(([name]) => !NOT_THE_USERS.has(name) && !DATA_NAME.test(name))
      .toSorted(([a], [b]) => a.localeCompare(b, 'en')),
  )
}

export async function readVersion(session: PodSession): Promise<string> {
  const [row] = await select(session, { release_version: text }, 'system.local')
  return row?.release_version ?? ''
}

export interface Table {
  readonly keyspace: string
  readonly name: string
  readonly partitionKey: readonly string[]
  readonly speculativeRetry: string
}

/** The first table in these keyspaces. */
export async function findTable(
  session: PodSession,
  keyspaces: readonly string[],
): Promise<Table | undefined> {
  for (const keyspace of keyspaces) {
    const [table] = await select(
      session,
      { table_name: text, speculative_retry: text },
      'system_schema.tables WHERE keyspace_name = ? LIMIT 1',
      keyspace,
    )
    if (!table) continue
    const { table_name: name, speculative_retry: speculativeRetry } = table
    const columns = await select(
      session,
      { column_name: text, kind: text, position: z.int() },
      'system_schema.columns WHERE keyspace_name = ? AND table_name = ?',
      keyspace,
      name,
    )
    const partitionKey = columns
      .filter(({ kind }) => kind === 'partition_key')
      .toSorted((a, b) => a.position - b.position)
      .map((column) => column.column_name)
    return { keyspace, name, partitionKey, speculativeRetry }
  }
  return undefined
}

/**
 * Reads the last token of a range. That needs the range's replicas, and shows none of the user's data.
 *
 * @throws CqlError
 */
export async function probeRange(
  session: PodSession,
  table: Table,
  { end }: TokenRange,
  consistency: ConsistencyLevel,
): Promise<void> {
  const token = `token(${table.partitionKey.map((column) => cqlName(column)).join(', ')})`
  const from = `${cqlName(table.keyspace)}.${cqlName(table.name)}`
  await session.execute(`SELECT ${token} FROM ${from} WHERE ${token} = ${end} LIMIT 1`, [], {
    consistency,
  })
}
