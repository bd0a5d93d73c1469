import { shellWord } from '../base/std/shell-word.ts'
import { driverTags, mayDriverAttach } from '../cluster/aws/driver-tags.ts'
import { claimNameOf, podNameOf, type SetNames } from '../cluster/manifests/workload/set-names.ts'
import type { HandMadeVolume, MigrationFacts, TargetFacts } from './facts.ts'
import { latestSnapshot } from './plan.ts'

/** A reason against a migration. Each kind has its own id, which tests and people use. */
export interface Finding {
  readonly id: FindingId
  /** A sentence that names the object with the problem. */
  readonly text: string
  /** The way to solve the problem. */
  readonly todo: string
  /**
   * `refuse`: nothing is created. `warn`: nobody could be asked, so a person must know about it.
   */
  readonly severity: 'refuse' | 'warn'
}

export type FindingId =
  | 'source-missing'
  | 'source-volume'
  | 'source-twice'
  | 'node-count'
  | 'ring-larger'
  | 'identity-unknown'
  | 'different-clusters'
  | 'cluster-name'
  | 'datacenter'
  | 'rack'
  | 'claim-exists'
  | 'template-name'
  | 'claim-too-large'
  | 'zone-without-nodes'
  | 'csi-driver'
  | 'volume-absent'
  | 'volume-no-affinity'
  | 'volume-wrong-zone'
  | 'volume-deleted-with-claim'
  | 'volume-attached'
  | 'volume-untagged'
  | 'volume-of-source'
  | 'volumes-swapped'
  | 'volume-of-other-template'
  | 'snapshot-missing'
  | 'snapshots-apart'
  | 'copied-before'
  | 'snapshots-given'
  | 'undrained'
  | 'unasked'
  | 'given-before'
  | 'kms-key'
  | 'driver-kms-key'

/** Snapshots of nodes that take writes count as simultaneous if they begin within this time. */
export const SNAPSHOTS_APART_MS = 5_000

/** All reasons against a migration, before anything is created; empty when there are none. */
export function judgeMigration(facts: MigrationFacts): Finding[] {
  return [
    ...judgeSource(facts),
    ...judgeIdentity(facts),
    ...judgeTarget(facts),
    ...judgeSnapshots(facts),
    ...facts.target.volumes.flatMap((volume) => judgeVolume(volume, facts)),
  ]
}

const isThere = (state: string): boolean => state === 'running' || state === 'stopped'

/** A finding that prevents the migration: nothing is created. */
export function refuse(id: FindingId, text: string, todo: string): Finding {
  return { id, text, todo, severity: 'refuse' }
}

function judgeSource({ source, target }: MigrationFacts): Finding[] {
  const findings: Finding[] = []
  const seen = new Set<string>()
  for (const { instanceId, state, volume, candidates } of source) {
    if (seen.has(instanceId)) {
      findings.push(
        refuse(
          'source-twice',
          `Instance ${instanceId} is named twice.`,
          'Name each instance once, in the order of the pods that they are to become.',
        ),
      )
    }
    seen.add(instanceId)
    if (!isThere(state)) {
      findings.push(
        refuse(
          'source-missing',
          `Instance ${instanceId} is ${state}.`,
          'Name instances that run or are stopped, in the region and the account of the credentials.',
        ),
      )
    } else if (volume === undefined) {
      const what = candidates.length === 0 ? 'has no data volume' : 'has several data volumes'
      findings.push(
        refuse(
          'source-volume',
          `Instance ${instanceId} ${what}${candidates.length === 0 ? '' : `: ${candidates.join(', ')}`}.`,
          'Name the volume that the database is on in place of the instance.',
        ),
      )
    }
  }
  if (source.length !== target.replicas) {
    findings.push(
      refuse(
        'node-count',
        `There are ${source.length} legacy nodes, and StatefulSet ${target.statefulSet} has ${target.replicas} replicas.`,
        'Give it as many replicas as there are nodes. A missing or an empty node would change the ring.',
      ),
    )
  }
  return findings
}

function judgeIdentity({ source, target }: MigrationFacts): Finding[] {
  const findings: Finding[] = []
  const unknown = source.filter(({ identity, state }) => identity === undefined && isThere(state))
  if (unknown.length > 0) {
    findings.push({
      id: 'identity-unknown',
      text: `Nobody could ask ${unknown.map(({ instanceId }) => instanceId).join(', ')} for cluster name, datacenter and rack.`,
      todo: 'zonefall can ask only a running database that --on-instance reaches. Otherwise, compare them with the manifests yourself.',
      severity: 'warn',
    })
  }
  const ring = source
    .map(({ identity }) => identity?.members ?? [])
    .reduce((one, other) => (other.length > one.length ? other : one), [])
  if (ring.length > source.length) {
    findings.push(
      refuse(
        'ring-larger',
        `The ring has ${ring.length} nodes (${ring.join(', ')}), but only ${source.length} are named. The others would keep running as a ring, and the pods would join it.`,
        'Name the instances of all nodes, in all datacenters. If a node is gone for good, remove it first: nodetool removenode.',
      ),
    )
  }
  const names = new Set(source.flatMap(({ identity }) => identity?.clusterName ?? []))
  if (names.size > 1) {
    findings.push(
      refuse(
        'different-clusters',
        `The instances belong to different clusters: ${[...names].join(', ')}.`,
        'Name the instances of one cluster.',
      ),
    )
  }
  const settings = [
    ['cluster-name', 'clusterName', 'CASSANDRA_CLUSTER_NAME', 'cluster name'],
    ['datacenter', 'datacenter', 'CASSANDRA_DC', 'datacenter'],
    ['rack', 'rack', 'CASSANDRA_RACK', 'rack'],
  ] as const
  for (const { instanceId, identity } of source) {
    if (identity === undefined) continue
    for (const [id, key, variable, what] of settings) {
      const wanted = target.settings[key]
      if (wanted === undefined || wanted === identity[key]) continue
      findings.push(
        refuse(
          id,
          `The data of ${instanceId} has the ${what} ${identity[key]}, but the manifest says ${wanted}. Cassandra would refuse to start.`,
          `Set ${variable} to ${identity[key]} in the manifest.`,
        ),
      )
    }
  }
  return findings
}

function judgeTarget({ source, target, template, zones }: MigrationFacts): Finding[] {
  const findings: Finding[] = []
  const { statefulSet, templates } = target
  const found = templates.find(({ name }) => name === template)
  if (found === undefined) {
    const names = templates.map(({ name }) => name).join(', ') || 'none'
    findings.push(
      refuse(
        'template-name',
        `StatefulSet ${statefulSet} has no claim template ${template}, only ${names}. It would create empty volumes and look healthy.`,
        `Name the template of the data with --template, or rename it. The claims have the names ${claimNameOf(target, template, 0)} and so on.`,
      ),
    )
  }
  for (const [index, { volume }] of source.entries()) {
    const claim = claimNameOf(target, template, index)
    if (target.claims.includes(claim)) {
      findings.push(
        refuse(
          'claim-exists',
          `The claim ${claim} already exists in namespace ${target.namespace}, and has its own volume.`,
          'Choose another namespace, or delete the claim if you no longer need its data.',
        ),
      )
    }
    if (found !== undefined && volume !== undefined && found.requestGiB > volume.sizeGiB) {
      findings.push(
        refuse(
          'claim-too-large',
          `The template ${template} asks for ${found.requestGiB} GiB, but ${volume.id} has only ${volume.sizeGiB}. The claim ${claim} would never be bound to its copy.`,
          `Let the template ask for ${volume.sizeGiB}Gi or less.`,
        ),
      )
    }
  }
  for (const zone of new Set(zones)) {
    // The zone of an instance that doesn't exist is unknown.
    if (zone === '' || target.zones.includes(zone)) continue
    findings.push(
      refuse(
        'zone-without-nodes',
        `No node in zone ${zone} accepts pods, so the pod with the volume there would wait forever.`,
        `Choose zones with --zones. Zones with nodes: ${target.zones.join(', ') || 'none'}.`,
      ),
    )
  }
  if (!target.hasCsiDriver) {
    findings.push(
      refuse(
        'csi-driver',
        'The cluster has no driver ebs.csi.aws.com, which attaches the volumes.',
        'Install the EBS CSI driver. Volumes in the in-tree form need it, too.',
      ),
    )
  }
  return findings
}

function judgeSnapshots({ source, snapshots }: MigrationFacts): Finding[] {
  if (snapshots.length === 0) return []
  const findings: Finding[] = []
  const taken = source.flatMap((node) => {
    const latest = latestSnapshot(snapshots, node.volume?.id)
    if (latest !== undefined && latest.state !== 'error') return [{ node, latest }]
    findings.push(
      refuse(
        'snapshot-missing',
        `There is no snapshot of ${node.volume?.id ?? 'the volume'} of ${node.instanceId}, so its part of the ring would be missing.`,
        'Make snapshots of all nodes, or let zonefall make them.',
      ),
    )
    return []
  })
  const written = taken.filter(({ node }) => node.identity?.mode !== 'DRAINED')
  const starts = taken.map(({ latest }) => latest.startedAtMs)
  const apartMs = Math.max(...starts) - Math.min(...starts)
  if (apartMs <= SNAPSHOTS_APART_MS) return findings
  const apart = `The snapshots were begun ${Math.round(apartMs / 1000)} s apart`
  findings.push(
    written.length > 0
      ? refuse(
          'snapshots-apart',
          `${apart} while ${written.map(({ node }) => node.instanceId).join(', ')} took writes, so some snapshots have writes that others lack.`,
          'Drain all nodes (nodetool drain) and make the snapshots again.',
        )
      : // A drained node takes no writes, but it doesn't say since when.
        {
          id: 'snapshots-apart',
          text: `${apart}, and nobody can tell whether all nodes were drained before the first.`,
          todo: 'Make them again now, unless you know that all nodes were drained.',
          severity: 'warn',
        },
  )
  return findings
}

function judgeVolume(one: HandMadeVolume, facts: MigrationFacts): Finding[] {
  const { source, target, template } = facts
  const { name, claim, volumeId, zones, reclaimPolicy, volume } = one
  const findings: Finding[] = []
  const what = `PersistentVolume ${name}`
  if (volume === undefined) {
    return [
      refuse(
        'volume-absent',
        `${what} names volume ${volumeId}, which doesn't exist in EC2.`,
        'Name a volume of this region and account.',
      ),
    ]
  }
  if (zones.length === 0) {
    findings.push(
      refuse(
        'volume-no-affinity',
        `${what} has no node affinity. Its pod could run in any zone, but ${volumeId} can only be attached in ${volume.zone}.`,
        `Add nodeAffinity for topology.kubernetes.io/zone In [${volume.zone}].`,
      ),
    )
  } else if (!zones.includes(volume.zone)) {
    findings.push(
      refuse(
        'volume-wrong-zone',
        `${what} sends its pod to ${zones.join(', ')}, but ${volumeId} is in ${volume.zone}.`,
        `Set its node affinity to ${volume.zone}.`,
      ),
    )
  }
  if (reclaimPolicy !== 'Retain') {
    findings.push(
      refuse(
        'volume-deleted-with-claim',
        `${what} has the reclaim policy ${reclaimPolicy}, so deleting the claim would delete the data.`,
        'Set persistentVolumeReclaimPolicy to Retain.',
      ),
    )
  }
  findings.push(...judgeOrigin(one, volume, facts))
  const index = claim === undefined ? undefined : indexOf(claim, template, target)
  if (claim !== undefined && index === undefined) {
    findings.push(
      refuse(
        'volume-of-other-template',
        `${what} is for the claim ${claim}, which StatefulSet ${target.statefulSet} never uses. It would create an empty volume and look healthy.`,
        `Call the claim ${template}-${target.statefulSet}-<ordinal>.`,
      ),
    )
  }
  const expected = index === undefined ? undefined : source[index]
  if (
    index !== undefined &&
    expected?.volume &&
    volume.copyOf !== undefined &&
    volume.copyOf !== expected.volume.id
  ) {
    findings.push(
      refuse(
        'volumes-swapped',
        `The claim ${claim} leads to a copy of ${volume.copyOf}, but pod ${podNameOf(target, index)} replaces ${expected.instanceId}, whose volume is ${expected.volume.id}.`,
        'Give each claim the copy of its own node, or name the instances in the order of the pods.',
      ),
    )
  }
  return findings
}

function judgeOrigin(
  { name, volumeId }: HandMadeVolume,
  { attachedTo, tags }: NonNullable<HandMadeVolume['volume']>,
  { source, target }: MigrationFacts,
): Finding[] {
  const owner = source.find((node) => node.volume?.id === volumeId)
  if (owner !== undefined) {
    return [
      refuse(
        'volume-of-source',
        `PersistentVolume ${name} names ${volumeId}, the original volume of ${owner.instanceId}, instead of a copy. There would be no way back.`,
        'Name a volume that was created from a snapshot of it.',
      ),
    ]
  }
  if (attachedTo === undefined) return judgeTags(volumeId, tags, target)
  return [
    refuse(
      'volume-attached',
      `Volume ${volumeId} of PersistentVolume ${name} is attached to ${attachedTo}, so no node can attach it.`,
      'Name a volume that is not attached.',
    ),
  ]
}

/**
 * Finds a volume that the EBS driver may not attach under its usual policy. This is only a warning,
 * because zonefall can't read the driver's policy, and the older one allows any volume.
 */
export function judgeTags(
  volumeId: string,
  tags: Readonly<Record<string, string>>,
  { eksCluster }: Pick<TargetFacts, 'eksCluster'>,
): Finding[] {
  if (mayDriverAttach(tags)) return []
  const wanted = Object.entries(driverTags(eksCluster)).map(([key, value]) =>
    shellWord(`Key=${key},Value=${value}`),
  )
  return [
    {
      id: 'volume-untagged',
      text: `Volume ${volumeId} lacks the EBS driver's tag. With the policy AmazonEBSCSIDriverPolicyV2, the driver can't attach it, and its pod never starts.`,
      todo: `Tag it: aws ec2 create-tags --resources ${volumeId} --tags ${wanted.join(' ')}`,
      severity: 'warn',
    },
  ]
}

/**
 * The index of the pod in the StatefulSet that will use a claim, from 0; undefined if none will.
 */
function indexOf(claim: string, template: string, set: SetNames): number | undefined {
  const prefix = `${template}-${set.statefulSet}-`
  const rest = claim.startsWith(prefix) ? claim.slice(prefix.length) : ''
  const index = /^\d+$/.test(rest) ? Number(rest) - set.firstOrdinal : -1
  return index < 0 ? undefined : index
}
