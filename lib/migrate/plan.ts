import type { SetNames } from '../cluster/manifests/workload/set-names.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { MigrationFacts, SnapshotFacts, SourceVolume } from './facts.ts'
import { placeNodes } from './place-nodes.ts'
import type { VOLUME_FORMS } from '../base/model/choices.ts'

/** The ways to describe an EBS volume to Kubernetes: the CSI driver's, or the older in-tree one. */
export type VolumeForm = (typeof VOLUME_FORMS)[number]

/** The properties of a claim and its volume. Those of a plan hold where a volume has none. */
export interface ClaimShape {
  readonly template: string
  readonly storageClass: string
  readonly accessModes: readonly string[]
  readonly requestGiB: number
  readonly fsType: string
}

/** One volume of a legacy node, and the pod that will get its copy. */
export interface PlannedNode extends Partial<ClaimShape> {
  /** Index of the node in the source; 0 is the first. */
  readonly index: number
  /** Name of the pod. */
  readonly pod: string
  readonly instanceId: string
  readonly source: SourceVolume
  readonly sourceZone: string
  readonly zone: string
  /** Names of the claim and of the persistent volume. */
  readonly claim: string
  readonly volume: string
  /** An existing snapshot; if absent, one is made. */
  readonly snapshotId?: string
}

/** Everything that the migration will make. */
export interface MigrationPlan extends SetNames, ClaimShape {
  /**
   * Tag of everything that is made in AWS; a second call with the same token makes nothing again.
   */
  readonly token: string
  /** Name of the EKS cluster, if its instances show one. */
  readonly eksCluster?: string | undefined
  readonly namespace: string
  readonly form: VolumeForm
  /** Each node with its first volume. */
  readonly nodes: readonly PlannedNode[]
  /** The further volumes of nodes that have several. */
  readonly moreVolumes?: readonly PlannedNode[]
}

/**
 * The plan for a migration, if there is no reason against it.
 *
 * @throws PreflightError when there is one
 */
export function planMigration(
  facts: MigrationFacts,
  choice: { readonly token: string; readonly form: VolumeForm },
): MigrationPlan {
  const byNode = placeNodes(facts).map(({ node, pod, zone, moves }, index) =>
    moves.map(({ volume, template, claim }): PlannedNode & ClaimShape => {
      const snapshotId = latestSnapshot(facts.snapshots, volume.id)?.id
      const directory = node.report?.directories?.find(({ volumeId }) => volumeId === volume.id)
      return {
        index,
        pod: pod.name,
        instanceId: node.instanceId,
        source: volume,
        sourceZone: node.zone,
        zone,
        claim,
        volume: `${choice.token}-${claim}`,
        template: template.name,
        storageClass: template.storageClass ?? '',
        accessModes: template.accessModes,
        requestGiB: template.requestGiB,
        fsType: facts.fsType ?? directory?.fsType ?? 'ext4',
        ...(snapshotId === undefined ? {} : { snapshotId }),
      }
    }),
  )
  const nodes = byNode.flatMap((volumes) => volumes.slice(0, 1))
  if (!nodes[0] || nodes.length < facts.source.length)
    throw new PreflightError('Not every node has a data volume and a claim for it.')
  const { eksCluster, namespace, statefulSet, firstOrdinal } = facts.target
  const { template, storageClass, accessModes, requestGiB, fsType } = nodes[0]
  return {
    ...choice,
    eksCluster,
    namespace,
    statefulSet,
    firstOrdinal,
    template,
    storageClass,
    accessModes,
    requestGiB,
    fsType,
    nodes,
    moreVolumes: byNode.flatMap((volumes) => volumes.slice(1)),
  }
}

/** All volumes of a plan. The ids of their copies have this order. */
export function volumesOf({ nodes, moreVolumes = [] }: MigrationPlan): PlannedNode[] {
  return [...nodes, ...moreVolumes]
}

/** The newest snapshot of a volume by its begin; the volume is copied from this one. */
export function latestSnapshot(
  snapshots: readonly SnapshotFacts[],
  volumeId: string | undefined,
): SnapshotFacts | undefined {
  return snapshots
    .filter((one) => one.volumeId === volumeId)
    .toSorted((a, b) => b.startedAtMs - a.startedAtMs)[0]
}
