import { type Fact, isCertain } from '../../base/model/fact.ts'
import type { Settings } from '../server-config/settings.ts'
import { namesIn, valuesOf } from './listed-members.ts'
import type { Layout } from './layout.ts'
import type { Member } from './parts.ts'
import type { Surroundings } from './surroundings.ts'

interface PeerLists {
  readonly setting: string
  /** All values that it may have, each with hosts between commas. */
  readonly lists: readonly Fact<string>[]
  readonly clientPort: number
  /** How many members each must name. With two, every member finds another. */
  readonly fewest: 1 | 2
}

const LACKS_COMMA = /^[^$]*\w[ ;]+\w/

/** A variable that holds the name or the zone of its pod. */
export const OF_EACH_POD = /\$\((metadata\.name|[^)]*\/zone'\])\)/

/** Members join only if they agree on `shared`, and each has its `own` values, such as an address. */
export function doubtAboutNames(all: Settings, shared: string, own: string[]): string | undefined {
  const given = all.resolved(shared)
  const { size } = new Set(given.filter(isCertain).map(({ value }) => value))
  if (size > 1 || given.some(({ value }) => OF_EACH_POD.test(value)))
    return `Its members differ in ${shared}. To settle it, give all the same.`
  const same = own.find((name) => {
    const fact = all.only(name)
    return fact && isCertain(fact) && /^(?!auto$)[a-z\d.:-]+$/.test(fact.value)
  })
  return same && `All members have the same ${same}. To settle it, give each its own.`
}

/** Says so unless the objects show that a member which starts is told of the others. */
export function doubtAboutPeers(
  database: Layout,
  around: Surroundings,
  { setting, lists, clientPort, fewest }: PeerLists,
): string | undefined {
  const texts = lists.flatMap((list) => valuesOf(list, database.config))
  const isMisspelt = (text: string): boolean =>
    LACKS_COMMA.test(text) || text.split(/\D/).includes(`${clientPort}`)
  const named = texts.map((text) => membersIn(isMisspelt(text) ? '' : text, database, around))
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
