import { type Fact, isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../server-config/configuration.ts'
import type { Dialect, Settings } from '../server-config/settings.ts'
import { namesIn, valuesOf } from './listed-members.ts'
import type { Layout } from './layout.ts'
import type { Member } from './parts.ts'
import type { Surroundings } from './surroundings.ts'

interface PeerLists {
  readonly setting: string
  /** All values that it may have in a workload, each with hosts between commas. */
  readonly listsOf: (workload: Configuration) => readonly Fact<string>[]
  readonly clientPort: number
  /** How many members each must name. With two, every member finds another. */
  readonly fewest: 1 | 2
}

const LACKS_COMMA = /^[^$]*\w[ ;]+\w/

/** A variable that holds the name or the zone of its pod. */
export const OF_EACH_POD = /\$\((metadata\.name|[^)]*\/zone'\])\)/

/** The settings of each member. What one workload sets is no evidence for another. */
export function ofMembers({ parts }: Layout, around: Surroundings, dialect: Dialect): Settings[] {
  return parts.flatMap((part) => part.members.map(() => around.configOf(part).settings(dialect)))
}

/** Members join only if they agree on this setting. */
export function doubtAboutShared(members: readonly Settings[], name: string): string | undefined {
  const possible = (one: Settings): string[] => one.resolved(name).map(({ value }) => value)
  const values = members.map((one) => one.only(name)?.value ?? possible(one).join())
  if (values.every((one) => one === values[0] && !OF_EACH_POD.test(one))) return undefined
  return `Its members differ in ${name}. To settle it, give all the same.`
}

/** Members join only if each has its own value for these settings, such as an address. */
export function doubtAboutOwn(members: readonly Settings[], names: string[]): string | undefined {
  const same = names.find((name) => {
    const facts = members.flatMap((one) => one.only(name) ?? []).filter(isCertain)
    const constants = facts.flatMap(({ value }) => value.match(/^(?!auto$)[a-z\d.:-]+$/) ?? [])
    return new Set(constants).size < constants.length
  })
  return same && `Several members have the same ${same}. To settle it, give each its own.`
}

/** Says so unless the objects show that a member which starts is told of the others. */
export function doubtAboutPeers(
  database: Layout,
  around: Surroundings,
  { setting, listsOf, clientPort, fewest }: PeerLists,
): string | undefined {
  const isMisspelt = (text: string): boolean =>
    LACKS_COMMA.test(text) || text.split(/\D/).includes(`${clientPort}`)
  const named = database.parts.flatMap((part) => {
    const workload = around.configOf(part)
    const texts = listsOf(workload).flatMap((list) => valuesOf(list, workload))
    // Without a list, a member knows only itself.
    if (texts.length === 0) return part.members.map((member) => new Set([member]))
    return texts.map((text) => membersIn(isMisspelt(text) ? '' : text, database, around))
  })
  // Lists without a common member may make separate clusters.
  const meets = (one: Set<Member>): boolean =>
    named.every((other) => [...one].some((member) => other.has(member)))
  if (named[0] && named.every((one) => one.size >= fewest && meets(one))) return undefined
  return `Nothing shows that each member finds the others when it starts, the first one too. To settle it, list ${fewest > 1 ? 'all pods' : 'the same pods for all members'} in ${setting} as POD.SERVICE, between commas, with a headless Service and not the clients' port, or let a run tell.`
}

/** The members that a list of hosts names, by their pods or by a Service. A pod's address doesn't last. */
export function membersIn(list: string, { parts }: Layout, around: Surroundings): Set<Member> {
  const names = namesIn(list)
  const named = parts.flatMap(({ members, shared: { serviceName } }) =>
    members.filter(({ name, pod }) => {
      const services = pod ? around.servicesOf(pod) : []
      const own = services.find(({ metadata }) => metadata?.name === serviceName)
      // Others find a pod only by its name below a headless Service.
      const resolves = list.includes(`${name}.`) && (!own || own.spec?.clusterIP === 'None')
      return names.some(
        ([first, domain = serviceName]) =>
          first === serviceName ||
          services.some(({ metadata }) => metadata?.name === first) ||
          (resolves && first === name && domain === serviceName),
      )
    }),
  )
  return new Set(named)
}
