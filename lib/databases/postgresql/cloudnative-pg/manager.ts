import type { Cause } from '../../../base/model/risk.ts'
import { OPERATOR_IN_ONE_ZONE } from '../../../discovery/rules/dependency-rules.ts'
import { NO_FAILOVER, SLOW_FAILOVER } from '../../../discovery/rules/failover-rules.ts'
import { causeOf } from '../../../discovery/rules/findings.ts'
import { replicasFix } from '../../../discovery/topology/fixes.ts'
import type { Placed } from '../../../base/model/database-definition.ts'
import { outside } from '../../sql-zones/placed.ts'
import type { Manager } from '../manager.ts'
import { type ClusterSpec, synchronousFix } from './cluster-spec.ts'

/** What CloudNativePG says about a Cluster. */
export interface ClusterState {
  readonly name: string
  readonly spec?: ClusterSpec | undefined
  /** The standbys that commits need; 0 if the operator lets them go on without any. */
  readonly requiredStandbys: number
  readonly hasFailoverQuorum: boolean
  /** Whether `syncReplicaElectionConstraint` limits the standbys that confirm commits. */
  readonly hasElectionConstraint: boolean
  readonly failoverDelaySeconds: number
  readonly operatorZones: readonly string[]
  readonly phase: string
}

export function cloudNativePgManager(cluster: ClusterState): Manager {
  const { name, spec, requiredStandbys } = cluster
  const loophole =
    'Without dataDurability: required, commits stop waiting while no standby is healthy. A failover can then lose acknowledged writes.'
  return {
    requiredStandbys,
    takesAnyStandby: !cluster.hasElectionConstraint,
    promotesOnlyCurrent: cluster.hasFailoverQuorum,
    synchronousFix: ({ isLevelOff }) => synchronousFix(name, spec, isLevelOff),
    ...(requiredStandbys > 0 ? {} : { loophole }),
    whyNotPromoted: (zone, servers) => whyNotPromoted(zone, servers, cluster),
  }
}

function whyNotPromoted(zone: string, servers: readonly Placed[], cluster: ClusterState): Cause {
  const { operatorZones } = cluster
  const left = outside(zone, servers).length
  const nobody = 'Nobody promoted a standby'
  if (operatorZones.length > 0 && operatorZones.every((one) => one === zone)) {
    return causeOf(OPERATOR_IN_ONE_ZONE, {
      reason: `${nobody}, because CloudNativePG's operator runs only in ${zone}.`,
      fix: replicasFix('the Deployment of the operator', {
        'app.kubernetes.io/name': 'cloudnative-pg',
      }),
    })
  }
  if (cluster.hasFailoverQuorum && left + cluster.requiredStandbys < servers.length) {
    return causeOf(NO_FAILOVER, {
      reason: `${nobody}, because failoverQuorum forbids it: only servers in ${zone} may have the last commits.`,
      fix: synchronousFix(cluster.name, cluster.spec),
    })
  }
  if (cluster.failoverDelaySeconds > 0) {
    return causeOf(SLOW_FAILOVER, {
      reason: `${nobody} in time. The operator first waits ${cluster.failoverDelaySeconds} s.`,
      fix: 'Allow more time with the goal rto, or set in the Cluster:\nspec:\n  failoverDelay: 0',
    })
  }
  return causeOf(NO_FAILOVER, {
    reason: `${nobody} in time. The status of the Cluster is "${cluster.phase}".`,
    fix: 'The log of the operator says what it waits for. If it only needs longer, allow more time with the goal rto.',
  })
}
