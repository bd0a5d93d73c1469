import { ownFile } from '../../../base/std/installation.ts'
import { answered } from '../../../base/model/fact.ts'
import type { Cause, Risk } from '../../../base/model/risk.ts'
import { ASYNC_COMMITS } from '../../../discovery/rules/commit-rules.ts'
import { MAJORITY_IN_ONE_ZONE } from '../../../discovery/rules/failover-rules.ts'
import { risksIn } from '../../../discovery/rules/findings.ts'
import { cqlName } from '../driver/cql-text.ts'
import {
  AUTH_KEYSPACE,
  describeGroup,
  type KeyspaceGroup,
  usualReplication,
} from './judge-keyspaces.ts'
import { type Replication, replicationCql } from './replication.ts'
import { KEYSPACE_REPLICATION } from './rules.ts'
import {
  areEnough,
  coordinatorsOf,
  rangesOf,
  shareOf,
  type TokenRing,
  unavailableRanges,
  type Usage,
  zonesOf,
} from './token-ring.ts'

const SPREAD =
  'Run the nodes in three zones: give the pods a topologySpreadConstraint on topology.kubernetes.io/zone, with maxSkew: 1, minDomains: 3 and whenUnsatisfiable: DoNotSchedule.'
const RACKS = `Make each node's rack its zone, with GossipingPropertyFileSnitch, as ${ownFile('manifests/cassandra-zone-aware')} does. A node with data can't change its rack, so a running ring must move to a new datacenter.`

/** What the loss of a zone would do to some keyspaces. */
export function keyspaceRisks(ring: TokenRing, group: KeyspaceGroup): Risk[] {
  const needed = zonesNeeded(ring, group)
  if (needed.length > 0) {
    return [
      { ...outageCause(ring, group, needed), severity: 'high', zones: needed, effect: 'outage' },
    ]
  }
  const alone = zonesThatAcknowledge(ring, group)
  if (alone.length === 0 || group.names.includes(AUTH_KEYSPACE)) return []
  const atQuorum = { ...group, level: 'QUORUM' } as const
  const more = zonesNeeded(ring, atQuorum).length > 0 ? ` ${remedy(ring, atQuorum).fix}` : ''
  const unsafeWrites = answered({
    writes: `At ${group.level}, a write to ${describeGroup(group)}`,
    zones: alone,
    fix: `Write at QUORUM.${more}`,
  })
  return risksIn({ name: 'the ring', members: [], sharding: { unsafeWrites } }, [ASYNC_COMMITS])
}

/** Why some keyspaces can't do without each of these zones. */
export function outageCause(
  ring: TokenRing,
  group: KeyspaceGroup,
  zones: readonly string[],
): Cause {
  const shares = zones.map((zone) => {
    const percent = Math.round(100 * shareOf(unavailableRanges(ring, group, zone)))
    return `${percent === 0 ? 'under 1' : percent} % without ${zone}`
  })
  const harm = group.names.includes(AUTH_KEYSPACE)
    ? `Roles in ${describeGroup(group)} can't log in`
    : `Rows of ${describeGroup(group)} can't be read or written at ${group.level}`
  return { ...remedy(ring, group), reason: `${harm}: ${shares.join(', ')}.` }
}

function zonesNeeded(ring: TokenRing, usage: Usage): string[] {
  return zonesOf(ring).filter((zone) => unavailableRanges(ring, usage, zone).length > 0)
}

/** The zones that can acknowledge a write without another one. */
function zonesThatAcknowledge(ring: TokenRing, usage: Usage): string[] {
  const ranges = rangesOf(ring, usage.replication)
  return zonesOf(ring).filter((zone) =>
    ranges.some(({ replicas }) => {
      const inside = replicas.filter((node) => node.zone === zone)
      return inside.some(({ datacenter }) => areEnough(inside, usage, datacenter))
    }),
  )
}

/** The smallest change after which no zone is needed. Each one is tried on the ring's own tokens. */
function remedy(ring: TokenRing, group: KeyspaceGroup): Pick<Cause, 'id' | 'fix'> {
  const isTooStrict = group.level === 'ALL' || group.level === 'THREE'
  const levels = isTooStrict ? (['QUORUM'] as const) : ([group.level, 'QUORUM'] as const)
  const byZone = { ...ring, nodes: ring.nodes.map((node) => ({ ...node, rack: node.zone })) }
  const replications = [
    group.replication,
    usualReplication({ nodes: coordinatorsOf(ring, group.replication) }),
    usualReplication(ring),
  ]
  const found = levels
    .flatMap((level) =>
      [ring, byZone].flatMap((racked) =>
        replications.map((replication) => ({ level, racked, replication })),
      ),
    )
    .find((change) => zonesNeeded(change.racked, change).length === 0)
  const { level, racked, replication } = found ?? {
    level: levels[0],
    // Three nodes with three copies need no racks.
    racked: ring.nodes.length > 3 ? byZone : ring,
    replication: usualReplication(ring),
  }
  const needsRacks =
    racked === byZone && (found !== undefined || ring.nodes.some(({ rack, zone }) => rack !== zone))
  const steps = [
    ...(found ? [] : [SPREAD]),
    ...(level === group.level ? [] : [`Read and write at ${level}, not at ${group.level}.`]),
    ...(needsRacks ? [RACKS] : []),
    ...replicationChange(group, replication),
  ]
  return { id: (found ? KEYSPACE_REPLICATION : MAJORITY_IN_ONE_ZONE).id, fix: steps.join(' ') }
}

function replicationChange(group: KeyspaceGroup, replication: Replication): string[] {
  const cql = replicationCql(replication)
  if (cql === replicationCql(group.replication)) return []
  if (group.names.length === 0) return [`Create your keyspaces with this replication:\n${cql}`]
  const statements = group.names.map(
    (name) => `ALTER KEYSPACE ${cqlName(name)} WITH replication = ${cql};`,
  )
  return [
    `Change the replication, also in the CQL that sets up your schema. Then run nodetool repair -full on each node.\n${statements.join('\n')}`,
  ]
}
