import type { Fact } from '../../base/model/fact.ts'
import { expanded } from '../server-config/variables.ts'
import type { Layout } from './layout.ts'
import type { Member } from './parts.ts'
import type { Surroundings } from './surroundings.ts'

interface PeerLists {
  readonly setting: string
  /** All values that it may have, each with hosts between commas. */
  readonly lists: readonly Fact<string>[]
  /** How many members each must name. With two, every member finds another. */
  readonly fewest: 1 | 2
}

/** Says so unless the objects show that a member which starts is told of the others. */
export function doubtAboutPeers(
  database: Layout,
  around: Surroundings,
  { setting, lists, fewest }: PeerLists,
): string | undefined {
  const variables = database.config.pods.flatMap((pod) => pod.variables)
  const isEnough = ({ value }: Fact<string>): boolean => {
    const hosts = expanded(value, variables)
      .replace(/^\W*\w+:\/\//, '')
      .split(/[\s,"']+/)
    return new Set(hosts.flatMap((host) => membersAt(host, database, around))).size >= fewest
  }
  if (database.members.length < 2 || (lists.length > 0 && lists.every(isEnough))) return undefined
  return `Nothing shows that each member finds the others when it starts, the first one too. To settle it, write the full names of all pods into ${setting}, or let a run tell.`
}

/** The members to which a host's name or address leads. */
export function membersAt(host: string, { parts }: Layout, around: Surroundings): Member[] {
  const [address = ''] = host.split(/[:?]/)
  const [first, second = '$'] = address.split('.')
  return parts.flatMap(({ members, shared: { serviceName } }) =>
    members.filter(
      ({ name, pod }) =>
        (first === name && (second === serviceName || second.includes('$'))) ||
        (first !== '' && first === serviceName) ||
        address === pod?.status?.podIP ||
        (pod && around.servicesOf(pod).some(({ metadata }) => metadata?.name === first)),
    ),
  )
}
