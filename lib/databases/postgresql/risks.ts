import type { Cause, Risk } from '../../model/risk.ts'
import { replicasFix, synchronousFix } from '../../probes/risks/fixes.ts'
import { namesOf, outside, type Placed, zonesOf } from '../sql-zones/placed.ts'
import type { CommitWait } from './driver/commit-wait.ts'

/** What CloudNativePG says about a Cluster. */
export interface ClusterState {
  readonly name: string
  /** The standbys that commits need; 0 if the operator lets them go on without any. */
  readonly requiredStandbys: number
  readonly hasFailoverQuorum: boolean
  readonly failoverDelaySeconds: number
  readonly primary: string | undefined
  readonly phase: string
}

/** The risks of a primary and its standbys. `servers` are all of them. */
export function standbyRisks(
  primary: Placed,
  servers: readonly Placed[],
  wait: CommitWait,
  cluster: ClusterState,
): Risk[] {
  const { requiredStandbys } = cluster
  const losses = lossRisks(primary, servers, wait, cluster)
  const outage = { severity: 'high', effect: 'outage', fix: synchronousFix(cluster.name) } as const
  if (outside(primary.zone, servers).length === 0) {
    const reason = `All servers are in ${primary.zone}, so no standby is left to take over.`
    return [...losses, { ...outage, id: 'no-failover', zones: [primary.zone], reason }]
  }
  // One of the servers that are left is the primary.
  const zones = zonesOf(servers).filter((one) => outside(one, servers).length <= requiredStandbys)
  if (wait.count === 0 || zones.length === 0) return losses
  const reason = `Commits wait for ${standbys(requiredStandbys)}, and too few are left without ${zones.join(' or ')}.`
  return [...losses, { ...outage, id: 'commits-need-zone', zones, reason }]
}

function lossRisks(
  { pod, zone }: Placed,
  servers: readonly Placed[],
  { count, names, disabledBy }: CommitWait,
  cluster: ClusterState,
): Risk[] {
  const id = 'async-commits'
  const near = servers.filter(
    (one) => one.zone === zone && one.pod !== pod && names.some((n) => n === '*' || n === one.pod),
  )
  if (near.length >= count) {
    const waits = count === 0 ? 'wait for no standby' : `need only ${namesOf(near)} in its own zone`
    const why = disabledBy === undefined ? '' : ` (synchronous_commit is ${disabledBy})`
    const also = disabledBy === undefined ? '' : "\n  parameters:\n    synchronous_commit: 'on'"
    const reason = `Commits on ${pod} ${waits}${why}, so a failover can lose acknowledged writes.`
    const fix = `${synchronousFix(cluster.name)}${also}`
    return [{ id, severity: 'high', zones: [zone], effect: 'data-loss', reason, fix }]
  }
  if (cluster.requiredStandbys > 0) return []
  const reason =
    'Without dataDurability: required, commits stop waiting while no standby is healthy. A failover can then lose acknowledged writes.'
  const fix = `Remove minSyncReplicas and maxSyncReplicas if you have them. ${synchronousFix(cluster.name)}`
  return [{ id, severity: 'medium', zones: [zone], effect: 'data-loss', reason, fix }]
}

/** What is known while a zone is dark. */
export interface Outage {
  readonly zone: string
  readonly servers: readonly Placed[]
  readonly cluster: ClusterState
  readonly operatorZones: readonly string[]
  /** The commits that wait for a standby; 0 if the primary could not be asked. */
  readonly waiting: number
}

/** Why nobody can write; empty if the servers are not the cause. */
export function outageCauses(outage: Outage): (Cause & { readonly isFinal?: true })[] {
  const { zone, servers, cluster, waiting } = outage
  const left = outside(zone, servers)
  if (left.length === 0) return []
  const isShort = left.length <= cluster.requiredStandbys
  const remain = left.length === 1 ? 'none is' : 'too few are'
  const commitsWait: Cause = {
    id: 'commits-need-zone',
    reason: isShort
      ? `Commits wait for ${standbys(cluster.requiredStandbys)}, and ${remain} left: without ${zone}, the Cluster has only ${namesOf(left)}.`
      : `Commits on ${cluster.primary} wait for a standby that doesn't answer.`,
    fix: synchronousFix(cluster.name),
  }
  if (isShort) return [{ ...commitsWait, isFinal: true }]
  if (!left.some(({ pod }) => pod === cluster.primary)) return [whyNotPromoted(outage, left.length)]
  return waiting > 0 ? [commitsWait] : []
}

function whyNotPromoted({ zone, servers, cluster, operatorZones }: Outage, left: number): Cause {
  const nobody = 'Nobody promoted a standby'
  if (operatorZones.length > 0 && operatorZones.every((one) => one === zone)) {
    return {
      id: 'operator-in-one-zone',
      reason: `${nobody}, because CloudNativePG's operator runs only in ${zone}.`,
      fix: replicasFix('the Deployment of the operator', {
        'app.kubernetes.io/name': 'cloudnative-pg',
      }),
    }
  }
  if (cluster.hasFailoverQuorum && left + cluster.requiredStandbys < servers.length) {
    return {
      id: 'no-failover',
      reason: `${nobody}, because failoverQuorum forbids it: only servers in ${zone} may have the last commits.`,
      fix: synchronousFix(cluster.name),
    }
  }
  if (cluster.failoverDelaySeconds > 0) {
    return {
      id: 'slow-failover',
      reason: `${nobody} in time. The operator first waits ${cluster.failoverDelaySeconds} s.`,
      fix: 'Allow more time with the goal rto, or set in the Cluster:\nspec:\n  failoverDelay: 0',
    }
  }
  return {
    id: 'no-failover',
    reason: `${nobody} in time. The status of the Cluster is "${cluster.phase}".`,
    fix: 'The log of the operator says what it waits for. If it only needs longer, allow more time with the goal rto.',
  }
}

function standbys(count: number): string {
  return count === 1 ? 'a standby' : `${count} standbys`
}
