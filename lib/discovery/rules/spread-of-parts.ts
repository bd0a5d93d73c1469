import { zonesOf } from '../../base/model/topology.ts'
import type { Member } from '../topology/parts.ts'
import type { Subject } from '../topology/rule.ts'
import { hasZoneRule, isKeptApart } from '../topology/spread.ts'

/**
 * Whether a majority of these pods outlives any zone, although each workload is spread only by
 * itself. For example, workloads of 3 and 2 pods put at most 2 of 5 into one of three zones.
 */
export function keepsMajority(
  { parts, voters }: Subject,
  group: readonly Member[],
  near: readonly Member[],
): boolean {
  const zones = zonesOf(group).length
  const most = parts
    .map(({ members }) => members.filter((one) => group.includes(one)))
    .map((own) =>
      hasZoneRule(own) && isKeptApart(own, 1, near) ? Math.ceil(own.length / zones) : own.length,
    )
  return voters.length > 0 && most.reduce((sum, count) => sum + count, 0) * 2 < group.length
}

/** Whether the members vote, but nothing shows which of the workloads has the voters. */
export function hidesVoters({ mode, voters }: Subject): boolean {
  return mode.decides === 'majority' && voters.length === 0
}

/** Whether each workload may be a shard or have all voters, and a rule keeps its own pods in different zones. */
export function spreadsEachPart(subject: Subject, near: readonly Member[]): boolean {
  return (
    (subject.mode.decides === 'unknown' || hidesVoters(subject)) &&
    subject.parts.every(
      ({ members }) => members.length > 1 && hasZoneRule(members) && isKeptApart(members, 1, near),
    )
  )
}
