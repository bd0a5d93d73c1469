import type { Member, Part } from './parts.ts'
import { imageOf, labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'
import { type Mode, type System, SYSTEMS } from './systems.ts'

/** The workloads that keep one set of data together, and the roles of their pods. */
export interface Database {
  readonly namespace: string
  readonly name: string
  readonly kind: string
  /** Those with data come first. */
  readonly parts: readonly [Part, ...Part[]]
  readonly system: System | undefined
  readonly mode: Mode
  /** Of all parts, with their ConfigMaps; see `settingsOf`. */
  readonly settings: string
  readonly members: readonly Member[]
  /** Empty unless a majority decides. */
  readonly voters: readonly Member[]
  /** The members with data. */
  readonly servers: readonly Member[]
}

interface Group {
  readonly system: System | undefined
  readonly name: string
  readonly isWitness: boolean
  readonly parts: [Part, ...Part[]]
}

export const INSTANCE_LABEL = 'app.kubernetes.io/instance'

/** What charts add to the names of the workloads of one database. */
const ROLE =
  /^rf[rs]-|-(arb(iter)?|garbd?|hidden|nv|sentinel|master|primary|replicas?|secondary|slave|read|controllers?|brokers?|data|ingest|coordinating)$/
const REPLICA_SET = /(?:--replSet[=\s]+|REPLICA_SET_NAME=|^label \S*(?:replset|shard)=)(\S+)/m
const FAILOVER_TOOL = /^(percona-)?orchestrator$|^(maxscale|replication-manager)$/
const UNKNOWN: Mode = { decides: 'unknown' }

/** All databases, sorted by namespace and name. */
export function databasesOf(around: Surroundings): Database[] {
  const singles = around.workloads.flatMap((part): Group[] => {
    const system = systemOf(part, around)
    const isWitness = system?.witness?.test(around.settingsOf(part)) ?? false
    return part.isStateful || isWitness
      ? [{ system, name: part.name, isWitness, parts: [part] }]
      : []
  })
  const byService = join(singles, ({ system, parts: [part] }) => {
    const cluster = system?.clusterLabels?.map((key) => labelsOf(part)[key]).find(Boolean)
    if (cluster !== undefined) return [cluster]
    // All Prometheus servers of a namespace have one Service, and so have MongoDB's shards.
    const { kind, name, madeFor, shared } = part
    return [
      shared.serviceName || name,
      kind,
      madeFor,
      shared,
      system && REPLICA_SET.exec(around.settingsOf(part))?.[1],
    ]
  })
  const byName = join(byService, ({ system, parts: [{ name, kind }] }) =>
    system ? [name.replace(ROLE, '')] : [name, kind],
  )
  return [...Map.groupBy(byName, scopeOf).values()]
    .flatMap(withWitnesses)
    .map((group) => databaseOf(group, around))
    .toSorted((a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name))
}

function systemOf(part: Part, around: Surroundings): System | undefined {
  const containers = part.template.spec?.containers ?? []
  const system =
    (part.isStateful
      ? SYSTEMS.find(({ marks }) => marks?.test(around.settingsOf(part)))
      : undefined) ??
    containers.map(imageOf).flatMap((name) => SYSTEMS.filter(({ image }) => image.test(name)))[0]
  return system?.proxy?.test(part.shared.container) ? undefined : system
}

function scopeOf({ system, parts }: Group): string {
  return `${parts[0].shared.namespace}/${system?.title}`
}

/** Joins the groups that have the same key. Its first item becomes their name. */
function join(groups: readonly Group[], keyOf: (group: Group) => [string, ...unknown[]]): Group[] {
  const joined = new Map<string, Group>()
  for (const group of groups.toSorted((a, b) => Number(a.isWitness) - Number(b.isWitness))) {
    const key = keyOf(group)
    const text = JSON.stringify([scopeOf(group), key])
    const first = joined.get(text)
    joined.set(
      text,
      first ? { ...first, name: key[0], parts: [...first.parts, ...group.parts] } : group,
    )
  }
  return [...joined.values()]
}

/** Gives voters without data to the only database of their release, whatever their name. */
function withWitnesses(groups: readonly Group[]): Group[] {
  const releaseOf = ({ parts }: Group): string | undefined => labelsOf(parts[0])[INSTANCE_LABEL]
  return [...Map.groupBy(groups, releaseOf).values()].flatMap((release): Group[] => {
    const [only, ...others] = release.filter(({ isWitness }) => !isWitness)
    if (only === undefined || others.length > 0) return release
    return [
      {
        ...only,
        parts: [
          ...only.parts,
          ...release.flatMap(({ isWitness, parts }) => (isWitness ? parts : [])),
        ],
      },
    ]
  })
}

function databaseOf({ system, name, parts }: Group, around: Surroundings): Database {
  const {
    kind,
    madeFor,
    shared: { namespace },
  } = parts[0]
  const settings = parts
    .flatMap((part) => [around.settingsOf(part), around.filesOf(namespace, part.template)])
    .join('\n')
  const found = system?.modes.find(({ when }) => when?.test(settings) ?? true) ?? UNKNOWN
  const mayBePromoted =
    found.decides === 'fixed' && (madeFor !== undefined || around.named(FAILOVER_TOOL).length > 0)
  const mode = mayBePromoted ? UNKNOWN : found
  const those = (is: RegExp | undefined, isNot: RegExp | undefined): Member[] =>
    parts
      .filter(
        (part) =>
          (is?.test(around.settingsOf(part)) ?? true) && !isNot?.test(around.settingsOf(part)),
      )
      .flatMap(({ members }) => members)
  return {
    namespace,
    name,
    kind,
    parts,
    system,
    mode,
    settings,
    members: parts.flatMap(({ members }) => members),
    voters: mode.decides === 'majority' ? those(mode.voter, mode.nonVoter) : [],
    servers: those(undefined, system?.witness),
  }
}
