/** What the objects show about which controllers vote. */
import { derived, type Fact, isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import type { Role } from '../../discovery/topology/system.ts'
import { KAFKA } from './settings.ts'

const VOTERS = 'controller.quorum.voters'

/** Only the controllers in the list of voters vote. */
export function listedRoles({
  config,
  members,
}: Pick<Layout, 'config' | 'members'>): Map<string, Fact<Role>> {
  const list = listedVoters(config)
  const hosts = new Set(list?.value)
  const others = members.filter(({ name }) => !hosts.has(name))
  // A list with other host names, such as those of Services, says nothing about the pods.
  if (hosts.size === 0 || others.length + hosts.size !== members.length) return new Map()
  return new Map(others.map(({ name }) => [name, derived({ votes: false }, list)]))
}

/** Says so if some of the controllers that count as voters may have no vote. */
export function doubtAboutVoters({ config, voters }: Layout): string | undefined {
  const listed = listedVoters(config)?.value.length ?? voters.length
  if (listed < voters.length) {
    return `${VOTERS} lists only ${listed} of its ${voters.length} controllers, and not by the names of their pods.`
  }
  const joins = config.settings(KAFKA).booleans('controller.quorum.auto.join.enable')
  const joinByThemselves = joins.length > 0 && joins.every(({ value }) => value)
  return voters.length > 1 && config.mentions(/--standalone\b/) && !joinByThemselves
    ? 'With --standalone, one controller is the only voter until the others are added. A run can tell whether they were.'
    : undefined
}

/** The first label of each voter's host name. The rest of the name may have unknown variables. */
function listedVoters(config: Configuration): Fact<string[]> | undefined {
  const all = config.settings(KAFKA).resolved(VOTERS)
  const [first, ...others] = (all.some(isCertain) ? all.filter(isCertain) : all).map((list) => {
    const hosts = list.value.split(',').map((one) => /^\W*\d+@([\w-]+)[.:]/.exec(one)?.[1] ?? '')
    return derived(hosts, list)
  })
  const isClear =
    !first?.value.includes('') && others.every(({ value }) => value.join() === first?.value.join())
  return isClear ? first : undefined
}
