import { until } from '../../../base/std/poll.ts'
import { attachmentState, detachVolume } from '../../../cluster/aws/attachments.ts'
import { awaitVolume } from '../../../cluster/aws/copies.ts'
import { driverTags } from '../../../cluster/aws/driver-tags.ts'
import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import { awsTags, TOKEN_TAG } from '../../../cluster/aws/tags.ts'

/**
 * Makes a single volume, empty or from a snapshot. It has the same tag as copies, so `deleteCopies`
 * deletes it.
 */
export async function makeVolume(
  ec2: Ec2,
  what: {
    readonly zone: string
    readonly token: string
    readonly eksCluster: string | undefined
  } & ({ readonly sizeGiB: number } | { readonly snapshotId: string }),
): Promise<string> {
  const { client, sdk } = ec2
  const { VolumeId: id = '' } = await client.send(
    new sdk.CreateVolumeCommand({
      AvailabilityZone: what.zone,
      ...('snapshotId' in what ? { SnapshotId: what.snapshotId } : { Size: what.sizeGiB }),
      VolumeType: 'gp3',
      ClientToken: `${what.token}-spare`,
      TagSpecifications: [
        {
          ResourceType: 'volume',
          Tags: awsTags({
            ...driverTags(what.eksCluster),
            [TOKEN_TAG]: what.token,
            Name: what.token,
          }),
        },
      ],
    }),
  )
  await awaitVolume(ec2, id)
  return id
}

/** Attaches a volume to an instance under a device name, and waits until it is attached. */
export async function attachVolume(
  ec2: Ec2,
  volumeId: string,
  instanceId: string,
  device: string,
): Promise<void> {
  const { client, sdk } = ec2
  await client.send(
    new sdk.AttachVolumeCommand({ VolumeId: volumeId, InstanceId: instanceId, Device: device }),
  )
  await awaitAttachment(ec2, volumeId, instanceId, 'attached')
}

/** Detaches a volume that nobody has mounted from an instance, and waits until it is detached. */
export async function releaseVolume(ec2: Ec2, volumeId: string, instanceId: string): Promise<void> {
  await detachVolume(ec2, volumeId, instanceId, { force: false })
  await awaitAttachment(ec2, volumeId, instanceId, 'detached')
}

async function awaitAttachment(
  ec2: Ec2,
  volumeId: string,
  instanceId: string,
  wanted: string,
): Promise<void> {
  await until(
    { what: `volume ${volumeId} to be ${wanted} at ${instanceId}`, budget: 'volumeDetached' },
    async () => {
      const seen = await attachmentState(ec2, volumeId, instanceId)
      return seen === wanted || seen
    },
  )
}
