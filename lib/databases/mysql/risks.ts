import type { Cause, Risk } from '../../model/risk.ts'
import { majorityFix, MYSQL_FAILOVER_FIX } from '../../probes/risks/fixes.ts'
import { formatDuration } from '../../report/text.ts'
import { namesOf, outside, type Placed, zonesOf } from '../sql-zones/placed.ts'
import type { CommitWait } from './driver/semisync.ts'

/** A primary that waits this long for a replica is taken to wait for ever. */
const ENDLESS_MS = 3_600_000

/** The risks of a group. */
export function groupRisks(
  members: readonly Placed[],
  {
    sets,
    selector,
  }: {
    readonly sets: readonly { readonly statefulSet: string }[]
    readonly selector: Readonly<Record<string, string>>
  },
): Risk[] {
  const zones = zonesOf(members).filter((one) => outside(one, members).length * 2 <= members.length)
  if (zones.length === 0) return []
  const shares = zones.map((zone) => {
    const there = members.filter((member) => member.zone === zone)
    return `${zone} has ${there.length} of the group's ${members.length} members (${namesOf(there)}).`
  })
  const odd = members.length === 4 ? 'Use 3 or 5 members: of 4, two share a zone. ' : ''
  return [
    {
      id: 'majority-in-one-zone',
      severity: 'high',
      zones,
      effect: 'outage',
      reason: `${shares.join(' ')} The rest is no majority, so nobody can commit.`,
      fix: odd + majorityFix(`StatefulSet ${sets[0]?.statefulSet}`, selector),
    },
  ]
}

/** The risks of a primary with replicas. `wait` is undefined if its commits wait for nobody. */
export function replicaRisks(
  primary: Placed,
  replicas: readonly Placed[],
  wait: CommitWait | undefined,
): Risk[] {
  const risks: Risk[] = [
    {
      id: 'no-failover',
      severity: 'high',
      zones: [primary.zone],
      effect: 'outage',
      reason: `Only ${primary.pod} takes writes. The servers are no group, so another tool must promote a replica and lead the clients to it.`,
      fix: MYSQL_FAILOVER_FIX,
    },
  ]
  const unprotected = whyUnprotected(primary, replicas, wait)
  if (unprotected !== undefined) {
    risks.push({
      id: 'async-commits',
      severity: 'high',
      zones: [primary.zone],
      effect: 'data-loss',
      reason: `${unprotected}, so acknowledged writes can be lost with its zone.`,
      fix: `Use Group Replication. Or run one server in each of 3 zones, with the semisync plugins and:\nrpl_semi_sync_source_enabled=ON\nrpl_semi_sync_replica_enabled=ON\nrpl_semi_sync_source_wait_no_replica=ON\nrpl_semi_sync_source_timeout=4294967295`,
    })
  }
  if (wait === undefined || wait.timeoutMs < ENDLESS_MS) return risks
  const all = [primary, ...replicas]
  const zones = zonesOf(all).filter((zone) => outside(zone, all).length <= wait.replicas)
  if (zones.length > 0) {
    risks.push({
      id: 'commits-need-zone',
      severity: 'high',
      zones,
      effect: 'outage',
      reason: `Commits wait for ${wait.replicas} of the replicas, and too few are left without ${zones.join(' or ')}.`,
      fix: MORE_REPLICAS,
    })
  }
  return risks
}

const MORE_REPLICAS =
  'Run one server in each of 3 zones, with:\nrpl_semi_sync_source_wait_for_replica_count=1'

function whyUnprotected(
  { pod, zone }: Placed,
  replicas: readonly Placed[],
  wait: CommitWait | undefined,
): string | undefined {
  if (wait === undefined) return `Commits on ${pod} wait for no replica`
  if (wait.timeoutMs === 0) return `Commits on ${pod} stop waiting when its replicas are gone`
  if (wait.timeoutMs < ENDLESS_MS) {
    return `Commits on ${pod} stop waiting for a replica after ${formatDuration(wait.timeoutMs)}`
  }
  const near = replicas.filter((replica) => replica.zone === zone)
  if (near.length < wait.replicas) return undefined
  return `Commits on ${pod} need only ${namesOf(near)} in the same zone`
}

export function nobodyPromoted(left: readonly Placed[]): Cause {
  return {
    id: 'no-failover',
    reason: `Nobody promoted a replica: ${namesOf(left)} stayed read-only. MySQL does that by itself only in a group.`,
    fix: MYSQL_FAILOVER_FIX,
  }
}

export function commitsWait(pod: string): Cause {
  return {
    id: 'commits-need-zone',
    reason: `Commits on ${pod} wait for a replica, and too few replicas answer.`,
    fix: MORE_REPLICAS,
  }
}

export function notExpelled(zone: string): Cause {
  return {
    id: 'slow-failover',
    reason: `The group has a majority, but has not expelled its silent primary in ${zone}. Until then it elects no other.`,
    fix: 'Allow more time with the goal rto, or set:\ngroup-replication-member-expel-timeout=5',
  }
}
