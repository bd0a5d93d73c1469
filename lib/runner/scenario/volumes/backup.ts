import { instanceIdOf, readNodes } from '../../../cluster/kube/node-state.ts'
import type { Snapshot } from '@aws-sdk/client-ec2'
import { needAws } from '../../../cluster/aws/aws.ts'
import { awaitSnapshot, beginSnapshot, volumeFrom } from '../../../cluster/aws/copies.ts'
import { readEksClusterName } from '../../../cluster/aws/driver-tags.ts'
import { fileStem } from '../../project/collect.ts'
import { applyObjects } from '../../../cluster/manifests/apply.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { adoptionObjects } from '../../../migrate/adoption-objects.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import type { PodHandle } from '../pods/pod-handle.ts'
import { discardVolume } from './discard-volume.ts'

/**
 * A snapshot of a pod's volume. It is deleted with the deployment, as are the volumes made from it.
 */
export interface Backup {
  readonly token: string
  readonly snapshot: Snapshot
}

/** Makes a snapshot of a pod's volume, while the database writes to it. */
export async function backUp(pod: PodHandle): Promise<Backup> {
  const { context, name, placement } = pod
  const { cluster, journal, timeline } = context.run
  const { volumeId } = onlyVolume(pod)
  const [node] = await readNodes(cluster, placement.node ? [placement.node] : [])
  const instanceId = node && instanceIdOf(node)
  if (volumeId === undefined || instanceId === undefined) {
    throw new InconclusiveError(`Pod ${name} has no EBS volume on an EC2 instance.`)
  }
  const ec2 = await needAws(context.faultContext, 'a backup').ec2()
  const token = `backup-${randomLetters(8)}`
  return timeline.span('step', { subject: `pod/${name}`, text: 'back up its volume' }, async () => {
    const { value } = await journal.change(
      {
        ...ofDeployment(pod),
        action: `snapshot of ${volumeId}`,
        undo: { kind: 'delete-copies', token },
      },
      async () => {
        await beginSnapshot(ec2, { instanceId, volumeId }, token)
        return awaitSnapshot(ec2, volumeId, token)
      },
    )
    return { token, snapshot: value }
  })
}

/**
 * Replaces the pod's volume by one that is made from the backup in another zone. The pod's next
 * incarnation finds the new volume under the name of its claim, if no StatefulSet makes another
 * claim earlier.
 */
export async function restoreVolume(pod: PodHandle, backup: Backup, zone: string): Promise<void> {
  const { context, deployment } = pod
  const { cluster, journal, target } = context.run
  const { namespace } = deployment.workload
  const { claim } = onlyVolume(pod)
  const { token, snapshot } = backup
  const { spec } = await cluster.core.readNamespacedPersistentVolumeClaim({
    namespace,
    name: claim,
  })
  await discardVolume(pod)
  const ec2 = await needAws(context.faultContext, 'a backup').ec2()
  const volumeId = await volumeFrom(ec2, snapshot, token, {
    zone,
    type: 'gp3',
    tags: { Name: claim },
    eksCluster: await readEksClusterName(
      ec2,
      target.zones.flatMap(({ nodes }) => nodes),
    ),
  })
  const sizeGiB = snapshot.VolumeSize ?? 1
  const objects = adoptionObjects(
    {
      token,
      namespace,
      form: 'csi',
      fsType: 'ext4',
      storageClass: spec?.storageClassName ?? '',
      accessModes: spec?.accessModes ?? [],
      requestGiB: sizeGiB,
      nodes: [{ index: 0, claim, zone, volume: `${token}-${claim}`, source: { sizeGiB } }],
    },
    [volumeId],
  )
  const manifests = objects.map((object) => ({ object, origin: 'the backup' }))
  await applyObjects(cluster, journal, manifests, { namespace, ...ofDeployment(pod) })
}

/**
 * The pod's only volume.
 *
 * @throws InconclusiveError for several volumes, because their snapshots would be of different
 *   moments
 */
function onlyVolume({ name, placement }: PodHandle) {
  const [volume, ...others] = placement.volumes
  if (volume && others.length === 0) return volume
  throw new InconclusiveError(`Pod ${name} has ${placement.volumes.length} volumes, not one.`)
}

const ofDeployment = ({ deployment }: PodHandle) => ({
  scope: 'file' as const,
  scenario: fileStem(deployment.madeBy),
})
