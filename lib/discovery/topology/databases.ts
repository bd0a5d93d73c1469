import { derived, type Fact, guessed, isCertain, parsed } from '../../base/model/fact.ts'
import { Configuration } from '../server-config/configuration.ts'
import { identify, systemOfImage } from './catalog.ts'
import { type Group, INSTANCE_LABEL, merge } from './group.ts'
import { addWitnesses, joinRoles } from './join-roles.ts'
import type { Layout } from './layout.ts'
import { clusterLabelOf } from './links.ts'
import { outlineMode } from './outline-mode.ts'
import type { Member, Part } from './parts.ts'
import { configMapsOf, labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'
import type { Mode, Role, System } from './system.ts'
import { hostsIn, listedMembers } from './listed-members.ts'
import { guessedSystem, hasDataServer, shownSystem } from './which-system.ts'

export interface Database extends Layout, Pick<Group, 'isUnsure'> {
  readonly system: System | undefined
  readonly mode: Mode
}

/** `-1` or `-a`: the end of the name of a workload that is one member. */
const NUMBER = /-?\d+$|-[a-f]$/
/** The same for a shard, or the end of a zone's name: `-1a`. */
const SHARD_NUMBER = /-?\d+[a-f]?$|-[a-f]$/
const FEWEST_SHARDS = 3
const UNKNOWN = parsed<Mode>({ decides: 'unknown' })

/** All databases, sorted by namespace and name. */
export function databasesOf(around: Surroundings): Database[] {
  // A cluster lists them by name. In files their order must not matter either.
  const workloads = around.workloads.toSorted(
    (a, b) => Number(a.name > b.name) - Number(a.name < b.name),
  )
  const [first, ...others] = workloads
  if (around.view.database && first) {
    const { name } = around.view.database
    const system = { name, title: name, products: [], modes: [outlineMode(around.view.database)] }
    return [databaseOf({ system, name, isWitness: false, parts: [first, ...others] }, around)]
  }
  const singles = workloads.flatMap((part): Group[] => {
    const system = systemOf(part, around)
    const isWitness = isWitnessOf(system, part, around)
    return part.isStateful || isWitness || countsWithoutVolume(part, system, around)
      ? [{ system, name: part.name, isWitness, parts: [part] }]
      : []
  })
  const byService = join(singles, ({ system, parts: [part] }) => {
    const cluster = clusterLabelOf(system, part)
    if (cluster !== undefined) return [cluster]
    // All Prometheus servers of a namespace have one Service, and so may the shards of a database.
    const { kind, name, madeFor, shared } = part
    return [
      shared.serviceName || name,
      kind,
      madeFor,
      shared,
      system?.groupOf?.(around.configOf(part)),
    ]
  })
  return [...Map.groupBy(byService, scopeOf).values()]
    .map((groups) => joinRoles(groups, around))
    .map((groups) => joinMembers(groups, around))
    .map((groups) => joinShards(groups))
    .map((groups) => joinListed(groups, around))
    .flatMap((groups) => withWitnesses(groups, around))
    .map((group) => databaseOf(group, around))
    .toSorted((a, b) => a.namespace.localeCompare(b.namespace) || a.name.localeCompare(b.name))
}

function systemOf(part: Part, around: Surroundings): System | undefined {
  const system = shownSystem(part, around) ?? guessedSystem(part, around)
  if (system === undefined || system.proxy?.test(part.shared.container)) return undefined
  return runsAsProxy(part, system, around) ? undefined : system
}

/** Only the first container counts. A proxy in a later one serves only the program beside it. */
export function runsAsProxy(part: Part, system: System, around: Surroundings): boolean {
  const { containers = [], volumes = [] } = part.template.spec ?? {}
  const template = { spec: { containers: containers.slice(0, 1), volumes } }
  return system.runsAsProxy?.(around.configOf({ ...part, template })) ?? false
}

function hasDataOnNode({ template: { spec } }: Part): boolean {
  return (spec?.containers[0]?.volumeMounts ?? []).some(
    ({ name, mountPath }) =>
      /^\/(data|bitnami|var\/lib)\b|\/data$/.test(mountPath) &&
      spec?.volumes?.some((volume) => volume.name === name && volume.hostPath),
  )
}

function countsWithoutVolume(
  part: Part,
  system: System | undefined,
  around: Surroundings,
): boolean {
  if (system && hasDataOnNode(part)) return true
  if (around.view.withCaches)
    return (
      runsServer(part, system, around) || (system !== undefined && hasUnreadScript(part, around))
    )
  const image = part.template.spec?.containers[0]?.image ?? ''
  if (!system && !shownSystem(part, around) && hasDataServer(part)) return true
  const mayBeCache = system ? system.mayBeCache : identify(image)?.product?.isAuxiliary
  return !mayBeCache && runsServer(part, system, around)
}

/** Such a script may start a server. */
function hasUnreadScript({ template, shared }: Part, around: Surroundings): boolean {
  return configMapsOf(template).some((name) => !around.object('ConfigMap', shared.namespace, name))
}

/** Clients and tools often run in the image of their database. */
function runsServer(part: Part, system: System | undefined, around: Surroundings): boolean {
  const containers = part.template.spec?.containers ?? []
  if (!system) return identify(containers[0]?.image ?? '')?.product?.keepsData ?? false
  const { storage, definition } = system
  if (storage && around.configOf(part).runs(storage.program)) return true
  const { command, args: [first = '-'] = [], ports = [] } = containers.find(systemOfImage) ?? {}
  return (
    (!command && /^-|\.conf$/.test(first)) ||
    ports.some(({ containerPort }) => containerPort === definition?.port)
  )
}

function isWitnessOf(system: System | undefined, part: Part, around: Surroundings): boolean {
  return system?.isWitness?.(around.configOf(part)) ?? false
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
    joined.set(text, first ? { ...merge(first, group), name: key[0] } : group)
  }
  return [...joined.values()]
}

/** Joins `zk1`, `zk2` and `zk3` if they have one pod each, name one another, and elect a leader. */
function joinMembers(groups: readonly Group[], around: Surroundings): Group[] {
  const stemOf = ({ name, parts }: Group): string | undefined =>
    parts.length === 1 && parts[0].members.length === 1 && NUMBER.test(name)
      ? name.replace(NUMBER, '')
      : undefined
  return [...Map.groupBy(groups, stemOf)].flatMap(([stem, siblings]): Group[] => {
    const [first] = siblings
    if (stem === undefined || !first?.system || siblings.length < 2) return siblings
    const names = new Set(siblings.map(({ name }) => name))
    const linked = new Set(
      siblings.flatMap(({ name, parts }) => {
        const config = configOfParts(parts, around)
        if (!/^(majority|copies)$/.test(modeOf(first.system, config).value.decides)) return []
        const named = wordsOf(config).filter((word) => word !== name && names.has(word))
        return named.length === 0 ? [] : [name, ...named]
      }),
    )
    return join(siblings, ({ name }) => (linked.has(name) ? [stem] : [name]))
  })
}

/** Joins `cache-0`, `cache-1` and `cache-2` if each is too small to be a cluster. They are its shards or its zones. */
function joinShards(groups: readonly Group[]): Group[] {
  const stemOf = ({ name }: Group): string => name.replace(SHARD_NUMBER, '')
  const keyOf = (group: Group): string | undefined => {
    const { system, name, parts } = group
    const isSmall = parts.flatMap(({ members }) => members).length < (system?.fewestServers ?? 0)
    return isSmall && SHARD_NUMBER.test(name)
      ? `${stemOf(group)} ${labelsOf(parts[0])[INSTANCE_LABEL]}`
      : undefined
  }
  return [...Map.groupBy(groups, keyOf)].flatMap(([key, siblings]) =>
    key === undefined || siblings.length < FEWEST_SHARDS
      ? siblings
      : join(siblings, (group) => [stemOf(group)]),
  )
}

/** Joins the workloads whose pods stand in one list of members, such as that of zoo.cfg. */
function joinListed(groups: readonly Group[], around: Surroundings): readonly Group[] {
  const [first] = groups
  const { system } = first ?? {}
  if (!first || !system || groups.length < 2) return groups
  const byPod = new Map(
    groups.flatMap((group) =>
      group.parts.flatMap(({ members }) => members.map(({ name }) => [name, group] as const)),
    ),
  )
  const listsInScripts = system.pitfalls?.listsInScripts
  const links = [
    ...groups.flatMap((group) =>
      listedMembers(system.pitfalls, configOfParts(group.parts, around)).map((host) =>
        derived([group, byPod.get(host.value)], host),
      ),
    ),
    ...(listsInScripts
      ? around.fromScripts(first.parts[0].shared.namespace, listsInScripts)
      : []
    ).map((list) => guessed(hostsIn(list).map((host) => byPod.get(host)))),
  ]
  const homes = new Map(groups.map((group) => [group, group]))
  for (const link of links.toSorted((a, b) => Number(isCertain(b)) - Number(isCertain(a)))) {
    const linked = new Set(link.value.flatMap((group) => (group && homes.get(group)) ?? []))
    const [home, ...others] = [...linked].toSorted(
      (a, b) => Number(a.isWitness) - Number(b.isWitness) || a.name.localeCompare(b.name),
    )
    const sets = new Set(
      [...linked].flatMap(({ parts }) => system.groupOf?.(around.configOf(parts[0])) ?? []),
    )
    if (!home || others.length === 0 || sets.size > 1) continue
    const isGuessed = !isCertain(link) && others.some(({ isWitness }) => !isWitness)
    const joined = others.reduce(merge, isGuessed ? { ...home, isGuessed } : home)
    for (const [group, old] of homes) if (linked.has(old)) homes.set(group, joined)
  }
  return [...new Set(homes.values())]
}

/** Gives voters without data to the only database of their release, or else to the one that they name. */
function withWitnesses(groups: readonly Group[], around: Surroundings): Group[] {
  const releaseOf = ({ parts }: Group): string | undefined => labelsOf(parts[0])[INSTANCE_LABEL]
  return [...Map.groupBy(groups, releaseOf).values()].flatMap((release): Group[] => {
    const databases = release.filter(({ isWitness }) => !isWitness)
    const homeOf = (group: Group): Group => {
      if (!group.isWitness) return group
      const words = new Set(wordsOf(configOfParts(group.parts, around)))
      const isNamed = ({ parts }: Group): boolean =>
        parts.some(({ members }) => members.some(({ name }) => words.has(name)))
      const [only, ...others] = databases.length > 1 ? databases.filter(isNamed) : databases
      return only && others.length === 0 ? only : group
    }
    return [...Map.groupBy(release, homeOf)].map(([home, all]) =>
      addWitnesses(
        home,
        all.filter((one) => one !== home),
        around,
      ),
    )
  })
}

function configOfParts(parts: readonly Part[], around: Surroundings): Configuration {
  const [only, ...others] = parts.map((part) => around.configOf(part))
  return only && others.length === 0
    ? only
    : new Configuration(parts.flatMap((part) => around.configOf(part).pods))
}

function wordsOf({ text }: Configuration): string[] {
  return text.split(/[^\w-]+/)
}

function modeOf(system: System | undefined, config: Configuration): Fact<Mode> {
  const shown = (system?.modes ?? []).flatMap((value) => {
    const source = value.shownBy ? value.shownBy(config) : 'field'
    return source === undefined ? [] : [{ value, source }]
  })
  const [first = UNKNOWN] = shown
  if (isCertain(first) || first.value.decides === 'unknown') return first
  // A guess at a failover must not hide a fixed primary.
  return shown.find(({ value }) => value.decides === 'fixed') ?? first
}

function databaseOf({ system, name, parts, ...group }: Group, around: Surroundings): Database {
  const { kind, madeFor, shared } = parts[0]
  const { namespace } = shared
  const used = parts.filter((part) => part.members.length > 0)
  const config = configOfParts(used.length > 0 ? used : parts, around)
  const found = modeOf(system, config)
  const hasTool = system?.failoverTool && around.named(system.failoverTool).length > 0
  const mayBePromoted = found.value.decides === 'fixed' && (madeFor !== undefined || hasTool)
  const { value: mode, source: modeSource } = mayBePromoted ? UNKNOWN : found
  const members = parts.flatMap((part) => part.members)
  const listed = mode.listedRoles?.({ namespace, config, members }, around)
  const roles = new Map(
    parts.flatMap((part) => {
      const shown = [
        parsed<Role>({ hasData: !isWitnessOf(system, part, around) }),
        mode.roleOf?.(around.configOf(part)),
      ]
      return part.members.map((member) => {
        const facts = [...shown, listed?.get(member.name)].filter((one) => one !== undefined)
        return [member, facts] as const
      })
    }),
  )
  const those = (...keys: readonly (keyof Role)[]): Member[] =>
    members.filter((one) =>
      roles.get(one)?.every(({ value }) => keys.every((key) => value[key] ?? true)),
    )
  const isGuessed = (one: Member): boolean =>
    roles.get(one)?.some((fact) => !isCertain(fact) && fact.value.votes !== undefined) ?? false
  const hasVotes = mode.decides === 'majority'
  return {
    namespace,
    name,
    kind,
    parts,
    system,
    mode,
    modeSource,
    isUnsure: group.isUnsure === true,
    config,
    members,
    voters: hasVotes ? those('votes') : [],
    guessedVotes: hasVotes
      ? members.filter((one) => group.isGuessed === true || isGuessed(one))
      : [],
    servers: those('hasData'),
    electable: those('hasData', 'mayLead'),
  }
}
