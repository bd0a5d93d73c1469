import { awaitSnapshot, beginSnapshot, copyOf, volumeFrom } from '../cluster/aws/copies.ts'
import type { Ec2 } from '../cluster/aws/ec2.ts'
import type { ChangeLog } from '../cluster/kube/changes.ts'
import type { UndoScope } from '../base/model/journal.ts'
import { type MigrationPlan, volumesOf } from './plan.ts'

/** How the steps of a copy are recorded and reported. */
export interface CopyOptions {
  readonly scope: UndoScope
  readonly scenario?: string
  /** Is told about each step, one sentence at a time. */
  readonly tell: (text: string) => void
  /** Is told how far the snapshot of a volume is. */
  readonly onProgress?: (volumeId: string, progress: string) => void
}

/**
 * Copies the volumes of all nodes. The snapshots are all begun at once; from each one, a volume is
 * made in its pod's zone. The originals are not changed. If it was cut off, the next call continues
 * there, because everything that it makes carries the plan's token.
 *
 * @returns ids of the new volumes, in the order of `volumesOf`
 */
export async function copyNodes(
  ec2: Ec2,
  log: ChangeLog,
  plan: MigrationPlan,
  { scope, scenario, tell, onProgress }: CopyOptions,
): Promise<string[]> {
  const { token } = plan
  const nodes = volumesOf(plan)
  const { value } = await log.change(
    {
      scope,
      ...(scenario === undefined ? {} : { scenario }),
      action: `copy ${nodes.map(({ source }) => source.id).join(', ')}`,
      undo: { kind: 'delete-copies', token },
    },
    async () => {
      const made = await Promise.all(nodes.map(({ source }) => copyOf(ec2, source.id, token)))
      tell(`snapshots of ${nodes.map(({ source }) => source.id).join(', ')}`)
      await Promise.all(
        nodes
          // If a copy is done, its snapshot may be gone.
          .filter(({ snapshotId }, index) => snapshotId === undefined && made[index] === undefined)
          .map(({ instanceId, source }) =>
            beginSnapshot(ec2, { instanceId, volumeId: source.id }, token),
          ),
      )
      const snapshots = await Promise.all(
        nodes.map(async ({ source, snapshotId: given }, index) => {
          const snapshotId = given ?? made[index]?.SnapshotId
          return snapshotId === undefined
            ? awaitSnapshot(ec2, source.id, token, (progress) => onProgress?.(source.id, progress))
            : { SnapshotId: snapshotId, VolumeId: source.id }
        }),
      )
      tell(`volumes in ${nodes.map(({ zone }) => zone).join(', ')}`)
      return Promise.all(
        nodes.map(({ source, zone, claim, instanceId }, index) =>
          volumeFrom(ec2, snapshots[index] ?? {}, token, {
            zone,
            type: source.type,
            ...(source.iops === undefined ? {} : { iops: source.iops }),
            ...(source.throughputMiBps === undefined
              ? {}
              : { throughputMiBps: source.throughputMiBps }),
            tags: { Name: claim, 'zonefall.io/copied-from': instanceId },
            eksCluster: plan.eksCluster,
          }),
        ),
      )
    },
  )
  return value
}
