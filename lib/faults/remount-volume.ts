import type { V1Pod } from '@kubernetes/client-node'
import { attachmentState } from '../cluster/aws/attachments.ts'
import { type Aws, needAws } from '../cluster/aws/aws.ts'
import type { Ec2 } from '../cluster/aws/ec2.ts'
import { untilSettled } from '../cluster/aws/settled.ts'
import { type Cluster, orAbsent } from '../cluster/kube/client/cluster.ts'
import { cordon, uncordon } from '../cluster/kube/cordon.ts'
import { endPod } from '../cluster/kube/end-pod.ts'
import { volumeIdOf } from '../cluster/kube/volume-source.ts'
import type { MountedVolume } from '../base/model/journal.ts'
import { until } from '../base/std/poll.ts'
import { isIoError, type Mount, writeFailure } from './io-probe.ts'

/**
 * A server that still has its disk gets the time for an orderly end. One without it can only tell its
 * peers that it leaves. Its attempt to flush hangs, and would use up any grace period.
 */
const MAX_GRACE_SECONDS = { withDisk: 30, withoutDisk: 5 } as const

/** A pod on the node that uses the volume. */
interface User {
  readonly pod: V1Pod
  readonly mounts: readonly Mount[]
}

/**
 * Brings back a volume that was detached from a running pod. A new attachment alone doesn't repair
 * a mounted file system: the pod has to be deleted, so that the kubelet unmounts the volume. A new
 * pod may start only when the VolumeAttachment is gone too, so the node is cordoned until then.
 *
 * The pod may be gone already, by an eviction or an interrupted try. That repairs nothing: its
 * successor inherits the VolumeAttachment, which says "attached", and nobody attaches the volume.
 */
export async function remountVolume(
  tools: { readonly cluster: Cluster; readonly aws: Aws | undefined; readonly signal: AbortSignal },
  volume: MountedVolume,
): Promise<void> {
  const { cluster, signal } = tools
  const { pod: name, uid, node, wasUnschedulable, volumeId } = volume
  const ec2 = await needAws(tools, 'remount-volume').ec2()
  // The mark is the same at each try, because an interrupted try has left it on the node.
  const mark = `remount of ${volumeId} for pod ${uid}`
  await cordon(cluster, node, mark, signal)
  try {
    const what = `pod ${name} to have lost volume ${volumeId}`
    if (await untilSettled(ec2, what, () => isBroken(cluster, volume, ec2), signal)) {
      await until(
        { what: `volume ${volumeId} to be let go of by pod ${name}`, budget: 'podGone', signal },
        () => release(cluster, volume, ec2),
      )
    }
  } finally {
    await uncordon(cluster, node, wasUnschedulable === false ? undefined : mark)
  }
}

/**
 * Whether the node still relies on the attachment that the fault ended.
 *
 * @returns undefined if it doesn't look so, but EC2's answer may be old
 */
async function isBroken(
  cluster: Cluster,
  volume: MountedVolume,
  ec2: Ec2,
): Promise<boolean | undefined> {
  const users = await usersOf(cluster, volume)
  const isSamePod = users.some(({ pod }) => pod.metadata?.uid === volume.uid)
  const object = await orAbsent(cluster.storage.readVolumeAttachment({ name: volume.attachment }))
  // Kubernetes knows that the volume is detached, and attaches it when a pod needs it.
  if (!isSamePod && object?.status?.attached !== true) return false
  const state = await attachmentState(ec2, volume.volumeId, volume.instanceId)
  if (state === 'busy' || (isSamePod && state !== 'attached')) return true
  // The volume may be attached again, or was never detached. Only its file system shows which.
  const mounts = users.flatMap((user) => user.mounts)
  const answers = await Promise.all(mounts.map((mount) => writeFailure(cluster, mount)))
  const failures = answers.filter((answer) => answer !== undefined)
  if (failures.some((failure) => isSamePod || isIoError(failure))) return true
  // A successor that is only starting can't write either, so EC2 decides.
  return (failures.length === mounts.length && state !== 'attached') || undefined
}

/**
 * Deletes the pods that keep the volume on the node. It does so at each call, because the scheduler
 * may place a successor before it sees the cordon.
 *
 * @returns true if nothing is left of the attachment; else what is left
 */
async function release(cluster: Cluster, volume: MountedVolume, ec2: Ec2): Promise<true | string> {
  const { attachment, volumeId, instanceId } = volume
  const users = await usersOf(cluster, volume)
  const state = await attachmentState(ec2, volumeId, instanceId)
  const graceSeconds = MAX_GRACE_SECONDS[state === 'detached' ? 'withoutDisk' : 'withDisk']
  for (const { pod } of users) await endPod(cluster, pod, graceSeconds)
  const object = await orAbsent(cluster.storage.readVolumeAttachment({ name: attachment }))
  const left = [
    ...users.map(({ pod }) => `pod ${pod.metadata?.name}`),
    ...(object ? [`VolumeAttachment ${attachment}`] : []),
    ...(state === 'detached' ? [] : [`attachment ${state}`]),
  ]
  return left.length === 0 || left.join(', ')
}

async function usersOf(
  { core }: Cluster,
  { namespace, node, volumeId }: MountedVolume,
): Promise<User[]> {
  const volumes = await core.listPersistentVolume()
  const claim = volumes.items.find((item) => volumeIdOf(item) === volumeId)?.spec?.claimRef?.name
  if (claim === undefined) return []
  const pods = await core.listNamespacedPod({ namespace, fieldSelector: `spec.nodeName=${node}` })
  return pods.items.flatMap((pod) => {
    const used = pod.spec?.volumes?.find((item) => item.persistentVolumeClaim?.claimName === claim)
    const mounts = (pod.spec?.containers ?? []).flatMap(({ name: container, volumeMounts = [] }) =>
      volumeMounts
        .filter(({ name, readOnly = false }) => name === used?.name && !readOnly)
        .map(({ mountPath: path }) => ({
          namespace,
          pod: pod.metadata?.name ?? '',
          container,
          path,
        })),
    )
    return used ? [{ pod, mounts }] : []
  })
}
