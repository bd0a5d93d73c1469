import { PreflightError } from '../../../base/model/errors.ts'
import type {
  ConsistencyLevel,
  ReplicationOptions,
} from '../../../base/model/cassandra-settings.ts'
import { cqlReplication } from '../driver/cql-text.ts'
import { REPLICATION_FACTOR } from '../facts.ts'
import { readsSeeWrites } from './client-routing.ts'
import {
  describeReplication,
  parseReplication,
  type Replication,
  replicationCql,
  totalCopies,
} from './replication.ts'
import {
  datacentersOf,
  shareOf,
  type TokenRing,
  unavailableRanges,
  type Usage,
  zonesOf,
} from './token-ring.ts'
import { listOf } from '../../../base/std/list-of.ts'
import type { SchemaFile } from '../../../discovery/topology/schema-file.ts'
import { keyspacesOfFiles, mayBeReplaced, replicationOf, unreadReplication } from './in-files.ts'

export const AUTH_KEYSPACE = 'system_auth'

/** Keyspaces that share their fate, because they have the same replication and level. */
export interface KeyspaceGroup extends Usage {
  /** Empty for a replication that the settings name, or that is assumed. */
  readonly names: readonly string[]
  /** By name, the schema file of each keyspace that the ring doesn't have with this replication. */
  readonly files?: ReadonlyMap<string, string>
}

type NamedReplication = readonly [name: string, options: ReplicationOptions, file?: string]

export interface KeyspaceFacts {
  readonly ring: TokenRing
  /** The user's keyspaces, and `system_auth`. */
  readonly keyspaces: ReadonlyMap<string, ReplicationOptions>
  /** Their keyspaces are judged as if the ring had them. */
  readonly schemas?: readonly SchemaFile[]
  /** The level at which Cassandra reads roles; undefined if nobody logs in. */
  readonly loginLevel: ConsistencyLevel | undefined
  /** The name of the database in the settings, and what they say. */
  readonly setup: string
  readonly consistency?: ConsistencyLevel
  readonly replication?: ReplicationOptions
}

export interface JudgedKeyspaces {
  readonly ring: TokenRing
  readonly groups: readonly KeyspaceGroup[]
  /** The user's data that suffers most from the loss of a zone. The clients' keyspace is like it. */
  readonly weakest: KeyspaceGroup
  readonly conditions: readonly string[]
  readonly assumes: readonly string[]
  readonly doubts: readonly string[]
}

/**
 * Decides which data the answer is about.
 *
 * @throws PreflightError if the settings ask for more replicas than the whole ring can give
 */
export function judgeKeyspaces(facts: KeyspaceFacts): JudgedKeyspaces {
  const { ring, setup, loginLevel, consistency: level = 'QUORUM' } = facts
  const inFiles = keyspacesOfFiles(facts.schemas ?? [], [...facts.keyspaces.keys()])
  // The database must not fail for a replication that it may no longer have.
  const unsure = inFiles.filter(
    ({ doubtedBy, statement }) => doubtedBy && statement && statement.copies < REPLICATION_FACTOR,
  )
  const ofFiles = inFiles.filter((one) => !unsure.includes(one))
  const replaced = (facts.replication ? [] : unsure).map(
    ({ name, path, doubtedBy = '' }) =>
      `${path} gives keyspace ${name} few replicas. ${mayBeReplaced(doubtedBy)} Set databases.${setup}.replication.`,
  )
  const all: NamedReplication[] = [
    ...facts.keyspaces,
    ...ofFiles.flatMap(({ name, path, statement }) =>
      statement?.copies ? [[name, replicationOf(statement), path] as const] : [],
    ),
  ]
  const unread = ofFiles
    .filter(({ statement }) => !statement && !facts.replication)
    .map((one) => `${unreadReplication(one)} Set databases.${setup}.replication.`)
  const empty = ofFiles
    .filter(({ statement }) => statement?.copies === 0)
    .map(({ name, path }) => `${path} gives keyspace ${name} no replicas, so it can't be served.`)
  const own = groupKeyspaces(
    ring,
    all.filter(([name]) => name !== AUTH_KEYSPACE),
    level,
  )
  const auth =
    loginLevel &&
    groupKeyspaces(
      ring,
      all.filter(([name]) => name === AUTH_KEYSPACE),
      loginLevel,
    )
  const isAssumed = own.groups.length === 0 && facts.replication === undefined
  const data = [
    ...own.groups,
    ...(isAssumed || facts.replication ? [plannedGroup(facts, level)] : []),
  ]
  const groups = [...data, ...(auth?.groups ?? [])]
  const harm = (usage: Usage): number =>
    shareOf(zonesOf(ring).flatMap((zone) => unavailableRanges(ring, usage, zone)))
  const weakest = data.reduce((a, b) =>
    (harm(b) - harm(a) || totalCopies(a.replication) - totalCopies(b.replication)) > 0 ? b : a,
  )
  const conditions = [
    `The answer holds for ${groups.map((group) => `${describeGroup(group)}, at ${group.level}`).join('; and for ')}.`,
  ]
  if (isAssumed) {
    conditions.push(
      `No keyspace of yours was tested. If yours have another replication, add your schema with -f FILE.cql, or set databases.${setup}.replication.`,
    )
  }
  if (facts.consistency === undefined) {
    conditions.push(`If your applications don't use QUORUM, set databases.${setup}.consistency.`)
  }
  if (!readsSeeWrites(weakest)) {
    conditions.push(
      `Half of the reads asked all live replicas, to find lost writes. At ${level}, yours may resume sooner.`,
    )
  }
  if (datacentersOf(ring).size > 1) {
    conditions.push(
      'Each client used the datacenter in its own zone, if that has replicas. Your applications must too.',
    )
  }
  // Applications create keyspaces too, and anybody may have altered those of a Job.
  const assumes = [`the original has only ${listOf(groups.map(describeGroup))}`]
  return {
    ring,
    groups,
    weakest,
    conditions,
    assumes,
    doubts: [...unread, ...replaced, ...empty, ...own.doubts, ...(auth?.doubts ?? [])],
  }
}

/** `the keyspace shop with 1 copy by SimpleStrategy` */
export function describeGroup({ names, files, replication }: KeyspaceGroup): string {
  const list = listOf(
    names.map((name) => (files?.has(name) ? `${name} of ${files.get(name)}` : name)),
  )
  const subject = ['keyspaces', `the keyspace ${list}`][names.length] ?? `the keyspaces ${list}`
  return `${subject} with ${describeReplication(replication)}`
}

/** Three copies in each datacenter, or one on each node of a smaller one. */
export function usualReplication(ring: Pick<TokenRing, 'nodes'>): Replication {
  return new Map(
    [...datacentersOf(ring)].map(([dc, nodes]) => [dc, Math.min(REPLICATION_FACTOR, nodes.length)]),
  )
}

function groupKeyspaces(
  ring: TokenRing,
  keyspaces: readonly NamedReplication[],
  level: ConsistencyLevel,
): Pick<JudgedKeyspaces, 'groups' | 'doubts'> {
  const alike = new Map<string, KeyspaceGroup>()
  const doubts: string[] = []
  for (const [name, options, file] of keyspaces) {
    const replication = parseReplication(options, [...datacentersOf(ring).keys()])
    if (replication === undefined) {
      doubts.push(
        `zonefall can't tell where the keyspace ${name} has its replicas: ${cqlReplication(options)}.`,
      )
      continue
    }
    const key = replicationCql(replication)
    const { names = [], files = [] } = alike.get(key) ?? {}
    if (names.includes(name)) continue
    const withFile = new Map(file === undefined ? files : [...files, [name, file]])
    alike.set(key, { names: [...names, name], files: withFile, replication, level })
  }
  const groups: KeyspaceGroup[] = []
  for (const group of alike.values()) {
    const problem = neverServed(ring, group)
    if (problem === undefined) groups.push(group)
    else doubts.push(problem)
  }
  return { groups, doubts }
}

/** The keyspaces that applications will create. */
function plannedGroup(
  { ring, setup, replication: given }: KeyspaceFacts,
  level: ConsistencyLevel,
): KeyspaceGroup {
  const named = given && parseReplication(given, [...datacentersOf(ring).keys()])
  const group = { names: [], replication: named ?? usualReplication(ring), level }
  const problem = neverServed(ring, group)
  if (problem === undefined) return group
  throw new PreflightError(problem, {
    hint: `Check replication and consistency in databases.${setup}.`,
  })
}

function neverServed(ring: TokenRing, group: KeyspaceGroup): string | undefined {
  const datacenters = datacentersOf(ring)
  const { replication, level } = group
  const nodes = `Nodes by datacenter: ${[...datacenters].map(([dc, { length }]) => `${length} in ${dc}`).join(', ')}.`
  if (
    typeof replication !== 'number' &&
    [...replication.keys()].some((dc) => !datacenters.has(dc))
  ) {
    return `The ring lacks a datacenter of ${describeGroup(group)}. ${nodes}`
  }
  if (unavailableRanges(ring, group).length === 0) return undefined
  return `Even with all zones up, ${describeGroup(group)} can't be served at ${level}. ${nodes}`
}
