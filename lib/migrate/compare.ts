/** Compares the pods of a migration with the nodes that they replace. */
import { firstFew, listOf } from '../base/std/list-of.ts'
import type { NodeIdentity, PodMount } from './facts.ts'
import { protectionsOfNode } from './judge-settings.ts'
import {
  dataOf,
  dataVolumeIds,
  pathTo,
  type Placement,
  placeOf,
  templateOf,
} from './place-nodes.ts'
import { AUTHENTICATOR, isWeaker } from './protections.ts'
import type { NodeReport } from './read-node.ts'
import type { Tables } from './read-tables.ts'

/** What a running pod has answered. */
export interface Arrival extends Pick<Placement, 'node' | 'moves'> {
  readonly pod: string
  readonly mounts: readonly PodMount[]
  readonly identity: NodeIdentity
  readonly report: NodeReport & { readonly tables: Tables }
  /** The host IDs of the nodes that it sees up and normal. */
  readonly up: readonly string[]
  /** The number of schema versions in its ring. Unreachable nodes count as one more. */
  readonly schemas: number
}

interface Outcome {
  readonly result: 'ok' | 'differs' | 'unproven'
  /** A short value if it is `ok`, and otherwise a sentence. */
  readonly detail: string
}

export interface Comparison extends Outcome {
  readonly pod: string
  readonly check: string
}

const ok = (detail: string): Outcome => ({ result: 'ok', detail })
const differs = (detail: string): Outcome => ({ result: 'differs', detail })
const unproven = (detail: string): Outcome => ({ result: 'unproven', detail })
const UNASKED = unproven('The instance could not be asked.')

/** The estimate of partitions may fall by this share when SSTables are merged or added. */
const ESTIMATE_ERROR = 0.02

export function compareRing(all: readonly Arrival[]): Comparison[] {
  return all.flatMap((one) =>
    Object.entries({
      'host ID': compareIdentity(one, ({ hostId }) => hostId, one.identity.hostId.slice(0, 8)),
      tokens: compareTokens(one),
      rack: compareIdentity(one, ({ datacenter, rack }) => `${datacenter}/${rack}`),
      ring: compareMembers(one, all),
      schema: one.schemas === 1 ? ok('one') : differs("The ring doesn't agree on one schema."),
      directories: compareDirectories(one),
      tables: compareTables(one, all),
      login: compareProtections(
        one,
        (name) => name === AUTHENTICATOR,
        one.report.demandsLogin,
        one.node.report?.demandsLogin,
      ),
      'TLS and rights': compareProtections(one, (name) => name !== AUTHENTICATOR),
    }).map(([check, { result, detail }]) => ({ pod: one.pod, check, result, detail })),
  )
}

function compareIdentity(
  { node, identity }: Arrival,
  read: (of: NodeIdentity) => string,
  short = read(identity),
): Outcome {
  if (!node.identity) return UNASKED
  const [before, now] = [read(node.identity), read(identity)]
  return before === now ? ok(short) : differs(`It is ${now}, but ${node.instanceId} had ${before}.`)
}

function compareTokens({ node, identity: { tokens } }: Arrival): Outcome {
  if (!node.identity) return UNASKED
  return node.identity.tokens.join() === tokens.join()
    ? ok(String(tokens.length))
    : differs(`They are not those of ${node.instanceId}.`)
}

function compareMembers({ up, identity: { members } }: Arrival, all: readonly Arrival[]): Outcome {
  const unseen = all.filter(({ identity }) => !up.includes(identity.hostId)).map(({ pod }) => pod)
  if (unseen.length > 0) return differs(`It doesn't see ${listOf(unseen)} as up and normal.`)
  if (members.length === all.length) return ok(`${all.length} up`)
  return differs(`It has ${members.length} nodes, but the number of pods is ${all.length}.`)
}

function compareDirectories(arrival: Arrival): Outcome {
  const { node, moves, mounts, report } = arrival
  if (!report.directories) return unproven("The pod's cassandra.yaml could not be read.")
  const off = report.directories.map(({ path }) => path).filter((path) => !placeOf(path, mounts))
  if (off.length > 0) return differs(`No claim is mounted at ${listOf(off)}.`)
  if (dataVolumeIds(node).length === 0) return UNASKED
  const paths = dataOf(arrival).map(({ path }) => path)
  const missed = dataOf(node).filter((one) => !pathTo(one, templateOf(one, moves), paths, mounts))
  if (missed.length === 0) return ok(`${paths.length} on copies`)
  // A script of the pod may have moved the files.
  const before = node.report?.tables
  const hasAll =
    before &&
    Object.entries(before).every(([name, { sstables, partitions }]) => {
      const now = report.tables[name]
      return now?.sstables === sstables && now.partitions === partitions
    })
  if (hasAll) return ok('moved')
  return differs(`It doesn't use ${listOf(missed.map(({ path }) => path))} of ${node.instanceId}.`)
}

const isUsers = (table: string): boolean => !table.startsWith('system_auth.')

/**
 * A drained node's SSTables don't change, and only a compaction takes any from its pod. So a table
 * without a new compaction must have them all. A compaction may also drop deleted and expired rows.
 */
function compareTables({ node, report: { tables } }: Arrival, all: readonly Arrival[]): Outcome {
  if (!node.report?.tables) {
    const hasData = all.some(({ report }) =>
      Object.entries(report.tables).some(
        ([name, { partitions }]) => isUsers(name) && partitions > 0,
      ),
    )
    return hasData
      ? unproven('The ring has data, but the instance could not say whether that is all.')
      : differs('The ring has no table with data.')
  }
  const pairs = Object.entries(node.report.tables).map(([name, before]) => ({
    name,
    before,
    now: tables[name],
  }))
  const absent = pairs.filter(({ now }) => !now).map(({ name }) => name)
  if (absent.length > 0) return differs(`It lacks ${firstFew(absent, 5)}.`)
  if (node.identity?.mode !== 'DRAINED')
    return unproven(
      'All tables are there, but their data was not compared, because the instance was not drained.',
    )
  const [short, shrunk]: [string[], string[]] = [[], []]
  for (const { name, before, now = before } of pairs) {
    const isCompacted = now.compactedAt > before.compactedAt
    const error = isCompacted || now.sstables > before.sstables ? ESTIMATE_ERROR : 0
    const hasFewer = now.partitions < before.partitions * (1 - error)
    const text = `${name} (${now.partitions} of ${before.partitions} partitions, ${now.sstables} of ${before.sstables} SSTables)`
    if (isCompacted && hasFewer) shrunk.push(text)
    if (!isCompacted && (hasFewer || now.sstables < before.sstables)) short.push(text)
  }
  if (short.length > 0) return differs(`It lacks data of ${firstFew(short, 5)}.`)
  if (shrunk.length > 0)
    return unproven(
      `A compaction since the start may have dropped deleted or expired rows from ${firstFew(shrunk, 5)}. The other tables are complete.`,
    )
  return ok(`${pairs.filter(({ name }) => isUsers(name)).length} complete`)
}

/** The last two arguments are the answers of the ports, where those can stand in for the files. */
function compareProtections(
  arrival: Arrival,
  isMeant: (name: string) => boolean,
  ofPod?: boolean,
  ofNode?: boolean,
): Outcome {
  const { node, report } = arrival
  const now = protectionsOfNode(arrival)
  const state = Object.keys(now).some(isMeant) ? 'on' : 'off'
  const isPodKnown = (ofPod ?? report.protections) !== undefined
  if ((ofNode ?? node.report?.protections) === undefined)
    return isPodKnown ? unproven(`It is ${state} in the pod. ${UNASKED.detail}`) : UNASKED
  const lost = Object.entries(protectionsOfNode(node))
    .filter(([name, value]) => isMeant(name) && isWeaker(name, value, now[name]))
    .map(([name, value]) => `${name}: ${value}`)
  if (lost.length === 0) return ok(state)
  if (!isPodKnown) return unproven("The pod's cassandra.yaml could not be read.")
  return differs(`It lacks ${listOf(lost)}, which the instance had.`)
}
