/** The evidence that two workloads are of one database, or of two. */
import { type Fact, parsed } from '../../base/model/fact.ts'
import type { Configuration } from '../server-config/configuration.ts'
import { isDatabaseKind } from './catalog.ts'
import { type Group, INSTANCE_LABEL } from './group.ts'
import { listedNames } from './listed-members.ts'
import type { Part } from './parts.ts'
import { labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'
import type { System } from './system.ts'

/** What charts add to the names of the workloads of one database. */
const ROLE =
  /^rf[rs]-|-(arb(iter)?|garbd?|hidden|nv|sentinel|masters?|primary|primaries|leaders?|source|replicas?|secondary|slaves?|standby|followers?|read|controllers?|brokers?|data|ingest|coordinating)$/

/** An operator's object describes a whole database, so the end of its name is no role. */
export function stemOf({ isWitness, parts: [{ name, kind }] }: Group): string {
  return isDatabaseKind(kind) && !isWitness ? name : name.replace(ROLE, '')
}

export function clusterLabelOf(system: System | undefined, part: Part): string | undefined {
  return system?.clusterLabels?.map((key) => labelsOf(part)[key]).find(Boolean)
}

/** Whether they have the names of different clusters, or each may list only its own members. */
export function areOfTwoSets(a: Group, b: Group, around: Surroundings): boolean {
  const differ = (nameOf: (part: Part) => string | undefined): boolean =>
    new Set([...a.parts, ...b.parts].flatMap((part) => nameOf(part) ?? [])).size > 1
  const isWhole = (one: Group, other: Group, read: ReadList): boolean => {
    // A guess counts here, because keeping them apart hides no risk.
    const names = namesIn(one, around, (config) => read(config).map(({ value }) => parsed(value)))
    return names.some(isHostOf(one, around)) && !names.some(isHostOf(other, around))
  }
  return (
    differ((part) => clusterLabelOf(a.system, part)) ||
    differ((part) => a.system?.groupOf?.(around.configOf(part))) ||
    listReadersOf(a).some((read) => isWhole(a, b, read) && isWhole(b, a, read))
  )
}

/** Whether one release and one chart, or one object of an operator, has made both. */
export function haveSameOrigin(one: Group, other: Group): boolean {
  const labelled = (part: Part): (string | undefined)[] => {
    const labels = labelsOf(part)
    // Older charts have the label `release`.
    return [clusterLabelOf(one.system, part), labels[INSTANCE_LABEL] ?? labels['release']]
  }
  const isSame = (a: Part, b: Part): boolean => {
    if (labelled(a).join() !== labelled(b).join()) return false
    if (!labelled(a).some(Boolean)) return a.madeFor !== undefined && a.madeFor === b.madeFor
    const charts = new Set([a, b].flatMap((part) => labelsOf(part)['helm.sh/chart'] ?? []))
    // Only a StatefulSet shows its owner, and a witness may have an object of its own.
    const mayHaveOneOwner = a.madeFor === b.madeFor || a.kind !== b.kind || other.isWitness
    return charts.size < 2 && mayHaveOneOwner
  }
  return one.parts.some((a) => other.parts.some((b) => isSame(a, b)))
}

/** Whether a setting is sure to have the other as a member of its cluster, as a seed or as its primary. */
export function lists(one: Group, other: Group, around: Surroundings): boolean {
  return allListedBy(one, around).some(isHostOf(other, around))
}

/** Whether such a setting has a host that is not its own. */
export function listsOthers(one: Group, around: Surroundings): boolean {
  return !allListedBy(one, around).every(isHostOf(one, around))
}

/** Whether a script of the namespace makes a cluster that has members of both. */
export function areInOneScript(a: Group, b: Group, around: Surroundings): boolean {
  const read = a.system?.pitfalls?.listsInScripts
  return (read ? around.fromScripts(a.parts[0].shared.namespace, read) : []).some((list) =>
    [a, b].every((one) => hostsOf(one, around).test(list)),
  )
}

/** Whether its scripts, files or variables have a host of the other. */
export function mentions({ parts }: Group, other: Group, around: Surroundings): boolean {
  // Without a scheme, its domain or a port, `orders` may also be the name of a schema or a user.
  const asHost = `(\\.${RegExp.escape(parts[0].shared.namespace)}|[: ]\\d+|(?<=://[\\w-]+))`
  const hosts = hostsOf(other, around, (name) => (name === stemOf(other) ? asHost : ''))
  return parts.some((part) => around.configOf(part).mentions(hosts))
}

type ReadList = (workload: Configuration) => Fact<string>[]

function listReadersOf({ system }: Group): ReadList[] {
  const { memberLists, seedLists, followed } = system?.pitfalls ?? {}
  return [memberLists, seedLists, followed].filter((read) => read !== undefined)
}

function allListedBy(one: Group, around: Surroundings): string[] {
  return listReadersOf(one).flatMap((read) => namesIn(one, around, read))
}

function namesIn({ parts }: Group, around: Surroundings, read: ReadList): string[] {
  return parts
    .map((part) => around.configOf(part))
    .flatMap((config) => listedNames(read(config), config))
    .map((labels) => labels.join('.'))
}

function isHostOf(one: Group, around: Surroundings): (name: string) => boolean {
  const hosts = hostsOf(one, around)
  return (name) => name.search(hosts) === 0
}

/**
 * Matches the names of its pods and of their Services, unless another namespace or domain follows.
 *
 * @param after gives the pattern that must follow the name of a Service
 */
function hostsOf({ parts }: Group, around: Surroundings, after?: (name: string) => string): RegExp {
  const pods = parts.flatMap(({ members }) => members)
  const services = new Set([
    ...parts.flatMap(({ shared }) => shared.serviceName || []),
    ...pods
      .flatMap(({ pod }) => (pod ? around.servicesOf(pod) : []))
      .flatMap(({ metadata }) => metadata?.name ?? []),
  ])
  const homes = namespacesOf(parts, [...services], around)
    .map((name) => RegExp.escape(name))
    .join('|')
  const elsewhere = `\\.(?!(${homes})(?![\\w-]|\\.(?!svc)[a-z]))[a-z\\d]`
  const hosts = [
    ...pods.map(({ name }) => `${RegExp.escape(name)}(?!\\.[\\w-]+${elsewhere})`),
    ...[...services].map((name) => `${RegExp.escape(name)}(?!${elsewhere})${after?.(name) ?? ''}`),
  ]
  return new RegExp(`(?<![\\w-])(${hosts.join('|') || '(?!)'})(?![\\w-])`)
}

/** Manifests without a namespace count as those of `default`, but their own hosts may show another. */
function namespacesOf(
  parts: Group['parts'],
  services: readonly string[],
  around: Surroundings,
): string[] {
  const { namespace } = parts[0].shared
  if (namespace !== 'default' || !around.view.isPlanned || services.length === 0) return [namespace]
  const names = services.map((name) => RegExp.escape(name)).join('|')
  const afterService = new RegExp(`(?<=(?<![\\w-])(${names})\\.)[\\w-]+`, 'g')
  const shown = parts.flatMap((part) => around.configOf(part).text.match(afterService) ?? [])
  return [...new Set([namespace, ...shown])]
}
