import { zonesOf } from '../../base/model/topology.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { threeZonesFix } from '../../discovery/topology/fixes.ts'
import type { Rule } from '../../discovery/topology/rule.ts'
import { keepsSending } from '../valkey/in-scripts.ts'

/** A failover needs three shards, and a replica in each. */
export const FEWEST_SERVERS = 6

export const FAILBACK_FIX =
  'When a zone is back, let a script or an operator send CLUSTER FAILOVER to its former primaries. manifests/valkey-cluster has such a script.'

export const REPLICAS_FIX =
  'Run at least 3 shards, and give each a replica in another zone than its primary.'

export const PRIMARIES_IN_ONE_ZONE: Rule = {
  id: 'primaries-in-one-zone',
  severity: 'high',
  summary:
    "One zone has half of a Valkey or Redis Cluster's primaries or more. Only primaries vote, so no replica is promoted without that zone.",
  find(subject) {
    const { name, servers, outlook, reading } = subject
    if (zonesOf(servers).length !== 2 || outlook.withoutZone.length > 0) return []
    const reason = `The servers of ${name} are in only 2 zones, so one of them has half of the primaries or more. Without it, the cluster stops.`
    return [{ reason, fix: threeZonesFix(subject, reading, servers), effect: 'outage' }]
  },
}

export const SHARD_IN_ONE_ZONE: Rule = {
  id: 'shard-in-one-zone',
  severity: 'high',
  summary:
    'A shard of a Valkey or Redis Cluster has no replica outside the zone of its primary. A survey sees only that there are too few replicas.',
  find({ name, servers, config }) {
    const hasNoReplicas = config.variables(/^(REDIS|VALKEY)_CLUSTER_REPLICAS$/, /^0$/).length > 0
    if (servers.length < 2 || (servers.length >= FEWEST_SERVERS && !hasNoReplicas)) return []
    const reason = hasNoReplicas
      ? `The shards of ${name} have no replicas, so each stops with its zone.`
      : `${name} has ${servers.length} servers. So a shard has no replica, or there are too few shards to elect a new primary.`
    return [{ reason, fix: REPLICAS_FIX, effect: 'outage' }]
  },
}

export const NO_FAILBACK: Rule = {
  id: 'no-failback',
  severity: 'high',
  isSurveyOnly: true,
  summary:
    "After the loss of a zone, a Valkey or Redis Cluster's primaries stay in the other zones, so the next loss can stop it. Medium in a survey that finds no script to move them back. A run looks at the primaries after each trial.",
  find({ name, namespace, servers, parts, around }) {
    const hasOperator = parts.some(({ madeFor }) => madeFor !== undefined)
    if (zonesOf(servers).length < 3 || hasOperator) return []
    const reason = `After the loss of a zone, the primaries of ${name} stay in the other zones, and the next loss can stop the cluster.`
    // Only a run shows whether the command goes to the right servers.
    return around.fromScripts(namespace, movesPrimaries)
      ? [
          {
            severity: 'low',
            reason: `${reason} A script may move them back.`,
            fix: 'Run the test of each zone, which shows whether the script works.',
          },
        ]
      : [{ severity: 'medium', reason, fix: FAILBACK_FIX }]
  },
}

function movesPrimaries(_all: string, workloads: readonly Configuration[]): boolean {
  return workloads.some((workload) => keepsSending(workload, /\bcluster failover\b/i))
}
