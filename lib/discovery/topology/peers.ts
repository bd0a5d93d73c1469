import type { Fact } from '../../base/model/fact.ts'
import type { Configuration } from '../server-config/configuration.ts'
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

/** Says so unless the objects show that a member which starts is told of the others. */
export function doubtAboutPeers(
  database: Layout,
  around: Surroundings,
  { setting, listsOf, clientPort, fewest }: PeerLists,
): string | undefined {
  const isMisspelt = (text: string): boolean =>
    LACKS_COMMA.test(text) || text.split(/\D/).includes(`${clientPort}`)
  // A list of all peers has the names by which they call each other.
  const ofAll = fewest > 1 ? listsOf(database.config) : []
  const unresolved = ofAll
    .flatMap((list) => valuesOf(list, database.config))
    .flatMap((text) => {
      const listed = new Set(namesIn(text).map(([first]) => first))
      const found = membersIn(text, database, around)
      return database.members.filter((member) => listed.has(member.name) && !found.has(member))
    })
  const nameless = database.members.find((member) => unresolved.includes(member))
  if (nameless)
    return `Nothing shows that the name of ${nameless.name} in ${setting} resolves. To settle it, write POD.SERVICE, where SERVICE is the StatefulSet's serviceName and a headless Service that selects the pod.`
  const named = database.parts.flatMap((part) => {
    if (part.members.length === 0) return []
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
  const named = parts.flatMap(({ members, shared: { serviceName, namespace } }) => {
    const own = around.view.services?.find(
      ({ metadata }) => metadata?.name === serviceName && metadata?.namespace === namespace,
    )
    return members.filter(({ name, pod }) => {
      const services = pod ? around.servicesOf(pod) : []
      // Others find a pod only by its name below a headless Service.
      const isServed = !own || !pod || (own.spec?.clusterIP === 'None' && services.includes(own))
      const resolves = list.includes(`${name}.`) && isServed
      return names.some(
        ([first, domain = serviceName]) =>
          first === serviceName ||
          services.some(({ metadata }) => metadata?.name === first) ||
          (resolves && first === name && domain === serviceName),
      )
    })
  })
  return new Set(named)
}
