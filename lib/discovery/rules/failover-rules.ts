/** Rules about who takes over. */
import { isCertain } from '../../base/model/fact.ts'
import { NO_REPLICATION } from '../../base/model/no-replication.ts'
import {
  primaryOf,
  serversOf,
  type Topology,
  type TopologyMember,
  zonesOf,
} from '../../base/model/topology.ts'
import type { Finding, Rule, TopologyRule } from '../topology/rule.ts'
import { zonesText } from './findings.ts'

const LONG_DELAY_SECONDS = 120

export const MAJORITY_IN_ONE_ZONE: TopologyRule = {
  id: 'majority-in-one-zone',
  needsOnlyPlaces: true,
  severity: 'high',
  summary: 'One zone has half of the votes or more. Arbiters, sentinels and controllers count.',
  isAnswered: ({ failover }) =>
    failover?.by.source === 'server' && failover.by.value === 'majority',
  find({ topology }) {
    const { name, failover, isPlanned } = topology
    const found = brokenQuorum(topology)
    if (!found || !failover) return []
    const zones = found.zones.filter(
      (zone) => !failover.isOnlyForPrimary || zone === primaryOf(topology)?.zone,
    )
    if (zones.length === 0) return []
    const all = [...found.votes.keys()]
    const there = all.filter(({ zone }) => zone === zones[0])
    const total = sum(found.votes, all)
    const unit =
      failover.by.value === 'copies' ? 'nodes' : total === all.length ? 'voting members' : 'votes'
    const who =
      zones.length === 1 &&
      there[0] &&
      there.length <= 3 &&
      !isPlanned &&
      there.every((one) => one.name !== '')
        ? ` (${there.map((one) => one.name).join(', ')})`
        : ''
    const result = failover.isOnlyForPrimary
      ? `A failover needs ${found.needed}, so writes stop.`
      : 'No majority is left, so writes stop.'
    const reason = `Losing ${zonesText(topology, zones)} takes ${sum(found.votes, there)} of the ${total} ${unit} of ${name}${who}. ${result}`
    return [{ reason, fix: failover.fix, zones, effect: 'outage' }]
  },
}

export const NO_FAILOVER: TopologyRule = {
  id: 'no-failover',
  severity: 'high',
  summary:
    'The replicas follow one fixed pod, a setting holds failover back, or the other zones have too few voters for a quorum or no member that may lead. Medium for a delay of 2 minutes or more.',
  find: ({ topology }) =>
    topology.failover?.by.value === 'fixed' && !topology.failover.obstacle
      ? fixedPrimary(topology)
      : [quorumNeedsZone, leadersInOneZone, heldBack].flatMap((find) => find(topology)),
}

export const FAILOVER_BY_LUCK: TopologyRule = {
  id: 'failover-by-luck',
  severity: 'high',
  isRunOnly: true,
  summary:
    'Only a server that is sure to have all commits may take over, and one zone can hold the primary and all such servers. The answer is at best unknown.',
  find({ topology }) {
    const { failover, commits } = topology
    if (!failover?.promotesOnlyCurrent || !commits?.value.confirmations) return []
    const { confirmations, confirmers, replica } = commits.value
    const servers = serversOf(topology).filter(
      ({ name, isPrimary, mayLead }) =>
        isPrimary || mayLead || (confirmers?.includes(name) ?? true),
    )
    const zones = zonesOf(servers).filter(
      (zone) => servers.filter((one) => one.zone === zone).length > confirmations,
    )
    const reason = `Only a ${replica} that is sure to have all commits may take over, and ${zones.join(' or ')} can hold the primary and the ${replica}s that confirm them. Writes then stop until that zone is back.`
    return zones.length === 0 ? [] : [{ zones, reason, fix: failover.fix, needsLuck: true }]
  },
}

export const SLOW_FAILOVER: TopologyRule = {
  id: 'slow-failover',
  severity: 'high',
  isRunOnly: true,
  summary: 'A trial reached its time limit while the database still waited before a failover.',
}

export const SWITCHOVER_FAILED: TopologyRule = {
  id: 'switchover-failed',
  severity: 'high',
  isRunOnly: true,
  summary:
    'The run could not move the primary into a zone before it took that zone away. The answer is at best unknown.',
}

export const REPLICATION_NOT_STARTED: TopologyRule = {
  id: 'replication-not-started',
  severity: 'medium',
  isRunOnly: true,
  summary:
    'The servers are prepared to replicate, but nothing in the manifests starts it. The answer is unknown.',
}

export const FAILOVER_RULES: readonly Rule[] = [
  NO_FAILOVER,
  FAILOVER_BY_LUCK,
  SLOW_FAILOVER,
  SWITCHOVER_FAILED,
  NO_REPLICATION,
  REPLICATION_NOT_STARTED,
]

/** The zones without which too few votes are left. */
export function zonesThatBreakQuorum(topology: Topology): readonly string[] {
  return brokenQuorum(topology)?.zones ?? []
}

type Votes = ReadonlyMap<TopologyMember, number>

function brokenQuorum(
  topology: Topology,
): { votes: Votes; needed: number; zones: string[] } | undefined {
  const { members, failover } = topology
  if (members.length < 2) return undefined
  const servers = serversOf(topology)
  const readings: readonly ((member: TopologyMember) => number)[] =
    // With at most three servers, each has a copy of every key.
    failover?.by.value === 'copies' && servers.length <= 3
      ? [({ hasData }) => Number(hasData)]
      : // A guess that a member has no vote must not clear the risk.
        [({ votes }) => votes.value, ({ votes }) => (isCertain(votes) ? votes.value : 1)]
  return readings
    .map((votesOf) => {
      const voters = members.filter((member) => votesOf(member) > 0)
      const votes = new Map(voters.map((member) => [member, votesOf(member)]))
      const needed = failover?.votesNeeded ?? Math.floor(sum(votes, voters) / 2) + 1
      const zones = zonesOf(failover?.votesNeeded === undefined ? voters : members).filter(
        (lost) =>
          sum(
            votes,
            voters.filter(({ zone }) => zone !== lost),
          ) < needed,
      )
      return { votes, needed, zones }
    })
    .find(({ zones }) => zones.length > 0)
}

function sum(votes: Votes, members: readonly TopologyMember[]): number {
  return members.reduce((total, member) => total + (votes.get(member) ?? 0), 0)
}

function fixedPrimary(topology: Topology): Finding[] {
  const primary = primaryOf(topology)
  if (topology.members.length < 2 || !primary || !topology.failover) return []
  const reason = `${primary.name} is always the primary, and nothing promotes a replica. Without its zone, writes stop.`
  return [{ reason, fix: topology.failover.fix, zones: zonesOf([primary]), effect: 'outage' }]
}

/** The voters that are left have a majority, but not their quorum. */
function quorumNeedsZone(topology: Topology): Finding[] {
  const quorum = topology.failover?.quorum?.value
  const voters = topology.members.filter(({ votes }) => votes.value > 0)
  if (!quorum || quorum.count <= Math.floor(voters.length / 2) + 1 || zonesOf(voters).length < 2)
    return []
  const zones = zonesOf(voters)
    .filter((lost) => voters.filter(({ zone }) => zone !== lost).length < quorum.count)
    .filter((zone) => zonesOf(serversOf(topology)).includes(zone))
  const reason = `A failover of ${topology.name} needs ${quorum.count} of its ${voters.length} ${quorum.voters}. Without ${zonesText(topology, zones)} too few are left.`
  return zones.length === 0 ? [] : [{ reason, fix: quorum.fix, zones, effect: 'outage' }]
}

/** The members in the other zones vote, but none can be elected. */
function leadersInOneZone(topology: Topology): Finding[] {
  const advice = topology.failover?.electability
  const zones = zonesOf(topology.members.filter(({ mayLead }) => mayLead))
  if (!advice || zones.length !== 1 || zonesOf(serversOf(topology)).length < 2) return []
  const reason = `All members of ${topology.name} that may become the primary are in ${zonesText(topology, zones)}. ${advice.reason}`
  return [{ reason, fix: advice.fix, zones, effect: 'outage' }]
}

/** Nobody is promoted, or only late. */
function heldBack(topology: Topology): Finding[] {
  const { obstacle, delay } = topology.failover ?? {}
  const servers = serversOf(topology)
  if (servers.length < 2) return []
  if (obstacle) {
    const { reason, fix, isUnsure } = obstacle.value
    const zones = zonesOf([primaryOf(topology) ?? servers].flat())
    return [{ ...(isUnsure && { severity: 'medium' }), reason, fix, zones, effect: 'outage' }]
  }
  if (!delay || delay.value.seconds < LONG_DELAY_SECONDS) return []
  const { seconds, setting, fix } = delay.value
  const reason = `Without the primary's zone, writes to ${topology.name} stop for at least ${seconds} s, which is its ${setting}.`
  return [{ severity: 'medium', reason, fix }]
}
