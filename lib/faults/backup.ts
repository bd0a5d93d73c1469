import type { Snapshot } from '@aws-sdk/client-ec2'
import type { V1PersistentVolume } from '@kubernetes/client-node'
import { InconclusiveError, UnmetNeedError } from '../base/model/errors.ts'
import { randomLetters } from '../base/std/ids.ts'
import { needAws } from '../cluster/aws/aws.ts'
import { awaitSnapshot, beginSnapshot, type CopyShape } from '../cluster/aws/copies.ts'
import { tagsOf } from '../cluster/aws/tags.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { driverOfVolume, EBS_DRIVER } from '../cluster/kube/volume-source.ts'
import { readVolumesOf } from './discard-claims.ts'
import type { FaultContext } from './fault.ts'

/** A snapshot of a pod's volume, and what a copy takes over from that volume. */
export interface Backup {
  /** EC2's description of it. */
  readonly snapshot: Pick<Snapshot, 'SnapshotId' | 'VolumeId'>
  /** @internal */
  readonly token: string
  /** @internal */
  readonly shape: Omit<CopyShape, 'zone'>
  /** @internal */
  readonly persistentVolume: V1PersistentVolume
  /** Its place in the journal: that of the deployment, with which it is deleted. @internal */
  readonly lifetime: { readonly scope: 'file'; readonly scenario: string }
}

/** Only these types take a figure for their IOPS, although EC2 describes one for each. */
const WITH_IOPS: ReadonlySet<string> = new Set(['gp3', 'io1', 'io2'])

/**
 * Makes a snapshot of a pod's volume, while the database writes to it.
 *
 * @throws UnmetNeedError for several volumes, because their snapshots would be of different moments
 */
export async function backUp(
  context: FaultContext,
  pod: string,
  lifetime: Backup['lifetime'],
): Promise<Backup> {
  const { cluster, namespace, labels, log } = context
  const ec2 = await needAws(context, 'restore-volume').ec2()
  const found = await orAbsent(cluster.core.readNamespacedPod({ namespace, name: pod }))
  if (!found) throw new InconclusiveError(`There is no pod ${pod} to back up.`)
  const [{ volume: name, volumeId = '' } = {}, ...others] = await readVolumesOf(context, found)
  if (name === undefined || others.length > 0)
    throw new UnmetNeedError(`needs a pod with one volume, which ${pod} is not`)
  const persistentVolume = await cluster.core.readPersistentVolume({ name })
  const isOfEbs = driverOfVolume(persistentVolume) === EBS_DRIVER
  const [source] = isOfEbs ? await ec2.listVolumes([volumeId]) : []
  if (!source) throw new UnmetNeedError(`needs a volume of ${EBS_DRIVER}, which ${pod} lacks`)
  const token = `backup-${randomLetters(8)}`
  const { value: snapshot } = await log.change(
    { ...lifetime, action: `snapshot of ${volumeId}`, undo: { kind: 'delete-copies', token } },
    async () => {
      await beginSnapshot(ec2, { volumeId, tags: labels }, token)
      return awaitSnapshot(ec2, volumeId, token)
    },
  )
  const { VolumeType: type = 'gp3', Iops: iops, Throughput: throughputMiBps } = source
  // With the original's tags, the EBS driver and the run have the same permissions for a copy.
  const tags = Object.entries(tagsOf(source)).filter(([key]) => !key.startsWith('aws:'))
  const shape = {
    type,
    ...(iops !== undefined && WITH_IOPS.has(type) && { iops }),
    ...(throughputMiBps !== undefined && { throughputMiBps }),
    tags: { ...Object.fromEntries(tags), ...labels },
  }
  return { snapshot, token, shape, persistentVolume, lifetime }
}
