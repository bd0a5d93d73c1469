import type { ConsistencyLevel } from '../../../base/model/cassandra-settings.ts'
import { type Replication, totalCopies } from './replication.ts'

export interface RingNode {
  readonly pod: string
  readonly zone: string
  readonly datacenter: string
  readonly rack: string
  readonly tokens: readonly bigint[]
}

export interface TokenRing {
  readonly nodes: readonly RingNode[]
  /** The number of tokens that the partitioner has. */
  readonly size: bigint
}

/** The tokens after `start`, up to and including `end`. The first range wraps around. */
export interface TokenRange {
  readonly start: bigint
  readonly end: bigint
  /** Its share of the ring, and so of the rows, from 0 to 1. */
  readonly share: number
  readonly replicas: readonly RingNode[]
}

/** How data is kept, and how applications ask for it. */
export interface Usage {
  readonly replication: Replication
  readonly level: ConsistencyLevel
}

export function zonesOf({ nodes }: Pick<TokenRing, 'nodes'>): string[] {
  return [...new Set(nodes.map(({ zone }) => zone))].toSorted()
}

export function datacentersOf({ nodes }: Pick<TokenRing, 'nodes'>): Map<string, RingNode[]> {
  return Map.groupBy(nodes, ({ datacenter }) => datacenter)
}

/**
 * Places the replicas as Cassandra does. The driver could do that only for keyspaces and racks that
 * exist, but a fix must be worked out before it is printed.
 */
export function rangesOf({ nodes, size }: TokenRing, replication: Replication): TokenRange[] {
  const owners = nodes
    .flatMap((node) => node.tokens.map((token) => ({ node, token })))
    .toSorted((a, b) => Number(a.token - b.token))
  // All nodes, in the order in which a walk from the present token meets them.
  let clockwise = [...new Set(owners.map(({ node }) => node))]
  const ranges: TokenRange[] = []
  for (const [at, { node, token: end }] of [...owners.entries()].toReversed()) {
    clockwise = [node, ...clockwise.filter((other) => other !== node)]
    const start = owners.at(at - 1)?.token ?? end
    const share = Number(end > start ? end - start : size + end - start) / Number(size)
    ranges.push({ start, end, share, replicas: pickReplicas(clockwise, replication) })
  }
  return ranges.toReversed()
}

function pickReplicas(clockwise: readonly RingNode[], replication: Replication): RingNode[] {
  if (typeof replication === 'number') return clockwise.slice(0, replication)
  return [...replication].flatMap(([dc, copies]) => {
    const local = clockwise.filter(({ datacenter }) => datacenter === dc)
    // A rack gets a second copy only if every rack has one.
    const racks = Map.groupBy(local, ({ rack }) => rack)
    const firsts = [...racks.values()].flatMap((nodes) => nodes.slice(0, 1))
    return [...new Set([...firsts, ...local])].slice(0, copies)
  })
}

/** The nodes that applications can use: those of the datacenters with copies, outside a lost zone. */
export function coordinatorsOf(
  { nodes }: TokenRing,
  replication: Replication,
  lostZone?: string,
): RingNode[] {
  return nodes.filter(
    ({ zone, datacenter }) =>
      zone !== lostZone && (typeof replication === 'number' || replication.has(datacenter)),
  )
}

/** The ranges with too few replicas outside a zone; without a zone, those that never have enough. */
export function unavailableRanges(ring: TokenRing, usage: Usage, lostZone?: string): TokenRange[] {
  const nodes = coordinatorsOf(ring, usage.replication, lostZone)
  const datacenters = [...datacentersOf({ nodes }).keys()]
  return rangesOf(ring, usage.replication).filter(({ replicas }) => {
    const left = replicas.filter(({ zone }) => zone !== lostZone)
    return left.length === 0 || datacenters.some((dc) => !areEnough(left, usage, dc))
  })
}

export function shareOf(ranges: readonly TokenRange[]): number {
  return ranges.reduce((sum, { share }) => sum + share, 0)
}

/** Whether these replicas can answer a coordinator in the datacenter `local` (ConsistencyLevel.blockFor). */
export function areEnough(
  replicas: readonly RingNode[],
  { replication, level }: Usage,
  local: string,
): boolean {
  const total = totalCopies(replication)
  const isSimple = typeof replication === 'number'
  const countIn = (dc: string): number =>
    replicas.filter(({ datacenter }) => datacenter === dc).length
  if (level === 'LOCAL_ONE') return countIn(local) >= 1
  if (level === 'LOCAL_QUORUM') {
    return countIn(local) >= quorumOf(isSimple ? total : (replication.get(local) ?? 0))
  }
  if (level === 'EACH_QUORUM' && !isSimple) {
    return [...replication].every(([dc, copies]) => countIn(dc) >= quorumOf(copies))
  }
  const quorum = quorumOf(total)
  const needed = { ONE: 1, TWO: 2, THREE: 3, QUORUM: quorum, EACH_QUORUM: quorum, ALL: total }
  return replicas.length >= needed[level]
}

const quorumOf = (copies: number): number => Math.floor(copies / 2) + 1
