/**
 * Joins workloads such as `db-primary` and `db-replica`. Their names only propose that. A join
 * without evidence clears nothing, because the pods of another database could hide a risk.
 */
import { isDatabaseKind } from './catalog.ts'
import { type Group, INSTANCE_LABEL, merge } from './group.ts'
import { listedNames } from './listed-members.ts'
import type { Part } from './parts.ts'
import { labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'
import type { System } from './system.ts'

/** What charts add to the names of the workloads of one database. */
const ROLE =
  /^rf[rs]-|-(arb(iter)?|garbd?|hidden|nv|sentinel|masters?|primary|primaries|leaders?|source|replicas?|secondary|slaves?|standby|followers?|read|controllers?|brokers?|data|ingest|coordinating)$/
const PLAIN = /^(StatefulSet|Deployment|ReplicaSet|ReplicationController|Pod)$/

/** @param groups those of one system in one namespace */
export function joinRoles(groups: readonly Group[], around: Surroundings): Group[] {
  return [...Map.groupBy(groups, stemOf)].flatMap(([stem, siblings]): Group[] => {
    if (siblings.length === 1 || !siblings[0]?.system) return siblings
    const databases = joinServers(
      siblings.filter(({ isWitness }) => !isWitness),
      around,
    )
    const witnesses = Map.groupBy(
      siblings.filter(({ isWitness }) => isWitness),
      (witness) => homeOf(witness, databases, around),
    )
    const joined = [
      ...databases.map((one) => addWitnesses(one, witnesses.get(one) ?? [], around)),
      ...joinServers(witnesses.get(undefined) ?? [], around),
    ]
    return joined.length === 1 ? joined.map((one) => ({ ...one, name: stem })) : joined
  })
}

/** A witness has no data to fetch from another database, so a mention is evidence enough. */
export function addWitnesses(
  database: Group,
  witnesses: readonly Group[],
  around: Surroundings,
): Group {
  const isLinked = (witness: Group): boolean =>
    haveSameOrigin(database, witness) ||
    [lists, mentions].some(
      (names) => names(witness, database, around) || names(database, witness, around),
    ) ||
    areInOneScript(database, witness, around)
  return witnesses
    .map((one) => (isLinked(one) ? one : { ...one, isUnsure: true }))
    .reduce(merge, database)
}

export function clusterLabelOf(system: System | undefined, part: Part): string | undefined {
  return system?.clusterLabels?.map((key) => labelsOf(part)[key]).find(Boolean)
}

/** An operator's object describes a whole database, so the end of its name is no role. */
function stemOf({ isWitness, parts: [{ name, kind }] }: Group): string {
  return isDatabaseKind(kind) && !isWitness ? name : name.replace(ROLE, '')
}

/** lib/discovery/README.md has these rules as a table. */
function joinServers(groups: readonly Group[], around: Surroundings): Group[] {
  const joinIf = (some: readonly Group[], links: (a: Group, b: Group) => boolean): Group[] =>
    some.reduce<Group[]>((found, group) => {
      const joined = found.reduce(
        (one, other) =>
          !areOfTwoSets(one, other, around) && (links(one, other) || links(other, one))
            ? merge(other, one)
            : one,
        group,
      )
      return [...found.filter(({ parts }) => !joined.parts.includes(parts[0])), joined]
    }, [])
  const sure = joinIf(groups, (a, b) => haveSameOrigin(a, b) || lists(a, b, around))
  return joinIf(sure, (a, b) => !(hasOperator(a) || hasOperator(b)) || mentions(a, b, around)).map(
    (one) => (sure.includes(one) ? one : { ...one, isUnsure: true }),
  )
}

/** Whether they have the names of different clusters, or each lists only its own members. */
function areOfTwoSets(a: Group, b: Group, around: Surroundings): boolean {
  const differ = (nameOf: (part: Part) => string | undefined): boolean =>
    new Set([...a.parts, ...b.parts].flatMap((part) => nameOf(part) ?? [])).size > 1
  const isWhole = (one: Group, other: Group): boolean =>
    lists(one, one, around) && !lists(one, other, around)
  return (
    differ((part) => clusterLabelOf(a.system, part)) ||
    differ((part) => a.system?.groupOf?.(around.configOf(part))) ||
    (isWhole(a, b) && isWhole(b, a))
  )
}

/** Older charts have the label `release`. */
function releaseOf(part: Part): string | undefined {
  return labelsOf(part)[INSTANCE_LABEL] ?? labelsOf(part)['release']
}

/** An operator makes a whole database, and so does a controller with a kind of its own. */
function hasOperator({ system, parts }: Group): boolean {
  return parts.some(
    (part) =>
      (clusterLabelOf(system, part) ?? part.madeFor) !== undefined || !PLAIN.test(part.kind),
  )
}

function haveSameOrigin({ system, parts: some }: Group, { parts: others }: Group): boolean {
  return some.some((a) =>
    others.some(
      (b) =>
        clusterLabelOf(system, a) === clusterLabelOf(system, b) &&
        releaseOf(a) === releaseOf(b) &&
        ((clusterLabelOf(system, a) ?? releaseOf(a)) === undefined
          ? a.madeFor !== undefined && a.madeFor === b.madeFor
          : // Only a StatefulSet shows its owner.
            a.madeFor === b.madeFor || a.kind !== b.kind),
    ),
  )
}

/**
 * Matches the names of its pods and of their Services, unless the name of another namespace follows.
 *
 * @param after gives the pattern that must follow the name of a Service
 */
function hostsOf({ parts }: Group, around: Surroundings, after?: (host: string) => string): RegExp {
  const { namespace } = parts[0].shared
  const pods = parts.flatMap(({ members }) => members)
  const services = new Set([
    ...parts.flatMap(({ shared }) => shared.serviceName || []),
    ...pods
      .flatMap(({ pod }) => (pod ? around.servicesOf(pod) : []))
      .flatMap(({ metadata }) => metadata?.name ?? []),
  ])
  // Objects without a namespace count as those of `default`, but may be deployed anywhere.
  const elsewhere =
    namespace === 'default' ? '(?!)' : `\\.(?!${RegExp.escape(namespace)}(?![\\w-]))[a-z\\d]`
  const hosts = [
    ...pods.map(({ name }) => `${RegExp.escape(name)}(?!\\.[\\w-]+${elsewhere})`),
    ...[...services].map((name) => `${RegExp.escape(name)}(?!${elsewhere})${after?.(name) ?? ''}`),
  ]
  return new RegExp(`(?<![\\w-])(${hosts.join('|') || '(?!)'})(?![\\w-])`)
}

/** Whether a setting has the other as a member of its cluster, as a seed or as its primary. */
function lists({ system, parts }: Group, other: Group, around: Surroundings): boolean {
  const { memberLists, seedLists, primaries } = system?.pitfalls ?? {}
  const hosts = hostsOf(other, around)
  return parts.some((part) => {
    const config = around.configOf(part)
    const settings = [memberLists, seedLists, primaries].flatMap((read) => read?.(config) ?? [])
    return listedNames(settings, config).some((labels) => labels.join('.').search(hosts) === 0)
  })
}

/** Whether a script of the namespace makes a cluster that has members of both. */
function areInOneScript(a: Group, b: Group, around: Surroundings): boolean {
  const read = a.system?.pitfalls?.listsInScripts
  return (read ? around.fromScripts(a.parts[0].shared.namespace, read) : []).some((list) =>
    [a, b].every((one) => hostsOf(one, around).test(list)),
  )
}

/** Whether its scripts, files or variables have a host of the other. */
function mentions({ parts }: Group, other: Group, around: Surroundings): boolean {
  // Without a scheme, its domain or a port, `orders` may also be the name of a schema or a user.
  const asHost = `(\\.${RegExp.escape(parts[0].shared.namespace)}|[: ]\\d+|(?<=://[\\w-]+))`
  const hosts = hostsOf(other, around, (name) => (name === stemOf(other) ? asHost : ''))
  return parts.some((part) => around.configOf(part).mentions(hosts))
}

/** The database that a witness mentions, or else the one with most of its labels, or else its namesake. */
function homeOf(
  witness: Group,
  databases: readonly Group[],
  around: Surroundings,
): Group | undefined {
  const labels = Object.entries(labelsOf(witness.parts[0]))
  const scores: readonly ((one: Group) => number)[] = [
    (one) => Number(mentions(witness, one, around)),
    ({ parts }) => labels.filter(([key, value]) => labelsOf(parts[0])[key] === value).length,
    ({ name }) => Number(name === stemOf(witness)),
  ]
  const best = scores.reduce(
    (left, scoreOf) => left.filter((one) => left.every((other) => scoreOf(one) >= scoreOf(other))),
    databases.filter((one) => !areOfTwoSets(one, witness, around)),
  )
  return best.length === 1 ? best[0] : undefined
}
