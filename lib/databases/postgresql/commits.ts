import type { Advice } from '../../base/model/topology.ts'
import type { Layout } from '../../discovery/topology/layout.ts'
import { primaryMember } from '../../discovery/topology/quorum.ts'

/** `a standby`, `2 standbys` */
export function standbys(count: number): string {
  return count === 1 ? 'a standby' : `${count} standbys`
}

export function waitsForStandbys(name: string, count: number): string {
  return `Each commit of ${name} waits for ${standbys(count)}.`
}

/** For commits that go on when their standbys are gone. */
export function stopsWaiting(name: string, fix: string): Advice {
  const reason = `Commits of ${name} stop waiting when standbys are missing. A failover at such a time can lose acknowledged writes.`
  return { reason, fix }
}

export function askCommits(database: Layout): string {
  const pod = (primaryMember(database) ?? database.servers[0])?.name
  return `Ask the primary. An empty answer means asynchronous:\nkubectl -n ${database.namespace} exec ${pod} -- psql -U postgres -c 'SHOW synchronous_standby_names'`
}

/** @param lines the settings that are missing in this place */
export function commitsFix(
  hasThreeZones: boolean,
  place: string,
  lines: readonly string[],
): string {
  if (lines.length === 0) return 'Run 3 servers in 3 zones.'
  return `${hasThreeZones ? 'Set' : 'Run 3 servers in 3 zones, and set'} in ${place}:\n${lines.join('\n')}`
}
