import { claimNameOf, podNameOf, type SetNames } from '../cluster/manifests/workload/set-names.ts'
import { PreflightError } from '../base/model/errors.ts'
import type { MigrationFacts, SnapshotFacts, SourceVolume } from './facts.ts'
import type { VOLUME_FORMS } from '../base/model/choices.ts'

/** The ways to describe an EBS volume to Kubernetes: the CSI driver's, or the older in-tree one. */
export type VolumeForm = (typeof VOLUME_FORMS)[number]

/** One legacy node and the pod that will replace it. */
export interface PlannedNode {
  /** Index of the node in the source, and of the pod in the StatefulSet; 0 is the first. */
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
export interface MigrationPlan extends SetNames {
  /**
   * Tag of everything that is made in AWS; a second call with the same token makes nothing again.
   */
  readonly token: string
  /** Name of the EKS cluster, if its instances show one. */
  readonly eksCluster?: string | undefined
  readonly namespace: string
  readonly template: string
  readonly storageClass: string
  readonly accessModes: readonly string[]
  readonly requestGiB: number
  readonly fsType: string
  readonly form: VolumeForm
  readonly nodes: readonly PlannedNode[]
}

/**
 * The plan for a migration, if there is no reason against it.
 *
 * @throws PreflightError when there is one
 */
export function planMigration(
  facts: MigrationFacts,
  choice: { readonly token: string; readonly form: VolumeForm; readonly fsType: string },
): MigrationPlan {
  const { source, target, template: name, zones } = facts
  const template = target.templates.find((one) => one.name === name)
  if (template === undefined) throw new PreflightError(`There is no claim template ${name}.`)
  return {
    ...choice,
    eksCluster: target.eksCluster,
    namespace: target.namespace,
    statefulSet: target.statefulSet,
    firstOrdinal: target.firstOrdinal,
    template: name,
    storageClass: template.storageClass ?? '',
    accessModes: template.accessModes,
    requestGiB: template.requestGiB,
    nodes: source.map(({ instanceId, volume, zone: sourceZone }, index) => {
      if (volume === undefined) throw new PreflightError(`${instanceId} has no data volume.`)
      const claim = claimNameOf(target, name, index)
      const snapshotId = latestSnapshot(facts.snapshots, volume.id)?.id
      return {
        index,
        pod: podNameOf(target, index),
        instanceId,
        source: volume,
        sourceZone,
        zone: zones[index] ?? sourceZone,
        claim,
        volume: `${choice.token}-${claim}`,
        ...(snapshotId === undefined ? {} : { snapshotId }),
      }
    }),
  }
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
