/** Rules about what a write waits for. */
import { isCertain } from '../../base/model/fact.ts'
import {
  type Commits,
  primaryOf,
  serversOf,
  type Topology,
  type TopologyMember,
  zonesOf,
} from '../../base/model/topology.ts'
import { listOf } from '../../base/std/list-of.ts'
import type { Finding, Rule, TopologyRule } from '../topology/rule.ts'
import { zonesText } from './findings.ts'

export const ASYNC_COMMITS: TopologyRule = {
  id: 'async-commits',
  severity: 'high',
  summary:
    'A commit need not reach another zone before it is acknowledged. In a survey it is medium if that holds only after a switchover, or if clients can avoid it.',
  isAnswered: (topology) =>
    topology.commits?.source === 'server' && primaryOf(topology)?.zone !== undefined,
  find({ topology }) {
    const { commits, sharding } = topology
    if (sharding?.unsafeWrites) {
      const { writes, zones, fix } = sharding.unsafeWrites.value
      const reason = `${writes} can be acknowledged while only one zone has it. It can be lost with that zone.`
      return zones.length === 0 ? [] : [{ reason, fix, zones, effect: 'data-loss' }]
    }
    if (commits === undefined) return []
    return commits.source === 'server'
      ? measuredLoss(topology, commits.value)
      : foreseenLoss(topology, commits.value)
  },
}

export const COMMITS_NEED_ZONE: TopologyRule = {
  id: 'commits-need-zone',
  severity: 'high',
  summary:
    'Commits wait for more standbys or replicas than are left without a zone. Low if each client chooses whether it waits.',
  isAnswered: ({ writeQuorum }) => writeQuorum?.source === 'server',
  find({ topology }) {
    const { name, writeQuorum } = topology
    const all = serversOf(topology)
    if (writeQuorum === undefined || zonesOf(all).length < 2) return []
    const { servers, among, reason, fix, onlyWith } = writeQuorum.value
    const counted = all.filter((one) => one.isReady && (among?.includes(one.name) ?? true))
    const zones = zonesOf(all).filter(
      (lost) => counted.filter(({ zone }) => zone !== lost).length < servers,
    )
    if (zones.length === 0) return []
    const without = `${reason} Without ${zonesText(topology, zones)}`
    return [
      onlyWith === undefined
        ? {
            reason: `${without} too few are left, so writes stop until the zone is back.`,
            fix,
            zones,
            effect: 'outage',
          }
        : {
            severity: 'low',
            reason: `${without}, writes to ${name} with ${onlyWith} wait.`,
            fix,
            zones,
          },
    ]
  },
}

const COMMITS_UNKNOWN: Rule = {
  id: 'commits-unknown',
  severity: 'low',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    "The objects don't show whether replication is synchronous, or only a script suggests it.",
  find({ topology, reading: { fixes } }) {
    const { name, commits } = topology
    const isKnown = commits && (isCertain(commits) || commits.value.confirmations === 0)
    if (isKnown || fixes?.askCommits === undefined || serversOf(topology).length < 2) return []
    const reason = `It is unknown whether the replication of ${name} is synchronous. If not, a failover can lose the last writes.`
    return [{ reason, fix: fixes.askCommits }]
  },
}

export const COMMIT_RULES: readonly Rule[] = [ASYNC_COMMITS, COMMITS_NEED_ZONE, COMMITS_UNKNOWN]

/** The servers in a primary's zone that can confirm its commits. */
function neighboursOf(
  primary: TopologyMember,
  topology: Topology,
  { confirmers }: Commits,
): string[] {
  return serversOf(topology)
    .filter((one) => one !== primary && one.zone === primary.zone)
    .map(({ name }) => name)
    .filter((name) => confirmers?.includes(name) ?? true)
}

/** The zones in which a primary, now or later, needs no other zone for a commit. */
function zonesThatCommitAlone(topology: Topology, commits: Commits): string[] {
  return zonesOf(
    serversOf(topology)
      .filter(({ isPrimary, mayLead }) => isPrimary || (mayLead && !commits.followsPrimary))
      .filter((one) => neighboursOf(one, topology, commits).length >= commits.confirmations),
  )
}

/** From objects, which may not show the primary. */
function foreseenLoss(topology: Topology, commits: Commits): Finding[] {
  const { confirmations, replica, fix, clientsChoice, loophole } = commits
  if (zonesOf(serversOf(topology)).length < 2) return []
  if (clientsChoice) return [{ severity: 'medium', ...clientsChoice }]
  const alone = zonesThatCommitAlone(topology, commits)
  if (alone.length === 0) return loophole ? [{ severity: 'low', ...loophole }] : []
  const zones = alone.filter((zone) => zone === (primaryOf(topology)?.zone ?? zone))
  const waits =
    confirmations === 0
      ? `wait for no ${replica}`
      : `can be confirmed by ${replica}s in the primary's own zone`
  const reason = `Commits of ${topology.name} ${waits}${because(commits)}. If the primary's zone is cut off, acknowledged writes are lost.`
  if (zones.length > 0) return [{ reason, fix, zones, effect: 'data-loss' }]
  const later = `After a switchover to ${zonesText(topology, alone)}: ${reason}`
  return [{ severity: 'medium', reason: later, fix }]
}

/** From the servers. Each finding names zones and an effect, because the verdict of a trial depends on them. */
function measuredLoss(topology: Topology, commits: Commits): Finding[] {
  const { confirmations, replica, fix, clientsChoice, loophole } = commits
  const primary = primaryOf(topology)
  if (primary?.zone === undefined) return []
  const loss = { zones: [primary.zone], effect: 'data-loss' } as const
  if (clientsChoice) return [{ severity: 'medium', ...loss, ...clientsChoice }]
  const zones = zonesThatCommitAlone(topology, commits)
  if (zones.includes(primary.zone)) {
    const waits =
      confirmations === 0
        ? `wait for no ${replica}`
        : `may need only ${listOf(neighboursOf(primary, topology, commits))} in its own zone`
    const reason = `Commits on ${primary.name} ${commits.givesUp ?? waits}${because(commits)}, so a failover can lose acknowledged writes.`
    return [{ ...loss, reason, fix }]
  }
  if (zones.length === 0) return loophole ? [{ severity: 'medium', ...loss, ...loophole }] : []
  const reason = `After a switchover to ${zones.join(' or ')}, commits may need only servers in the primary's own zone. A failover can then lose acknowledged writes.`
  return [{ ...loss, zones, reason, fix }]
}

function because({ setting }: Commits): string {
  return setting === undefined ? '' : ` (${setting})`
}
