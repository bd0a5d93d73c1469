import { attachmentState } from '../aws/attachments.ts'
import { type Aws, needAws } from '../aws/aws.ts'
import type { Ec2 } from '../aws/ec2.ts'
import { untilSettled } from '../aws/settled.ts'
import { type Cluster, orAbsent, statusOf } from '../kube/cluster.ts'
import { cordon, uncordon } from '../kube/cordon.ts'
import { volumeIdOf } from '../kube/volume-source.ts'
import type { MountedVolume } from '../model/journal.ts'
import { until } from '../std/poll.ts'
import { writeFailure } from './io-probe.ts'

/** Enough time for an orderly end, but not for a database to drain to a disk that is gone. */
const MAX_GRACE_SECONDS = 30

/**
 * Brings back a volume that was detached from a running pod. A new attachment alone doesn't repair
 * a mounted file system: the pod has to be deleted, so that the kubelet unmounts the volume. A new
 * pod may start only when the VolumeAttachment is gone too, so the node is cordoned until then.
 */
export async function remountVolume(
  tools: { readonly cluster: Cluster; readonly aws: Aws | undefined; readonly signal: AbortSignal },
  volume: MountedVolume,
): Promise<void> {
  const { cluster, signal } = tools
  const { namespace, pod: name, uid, node, wasUnschedulable, volumeId, instanceId } = volume
  const ec2 = await needAws(tools, 'remount-volume').ec2()
  // The mark is the same at each try, because an interrupted try has left it on the node.
  const mark = `remount of ${volumeId} for pod ${uid}`
  await cordon(cluster, node, mark, signal)
  try {
    const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
    const what = `pod ${name} to have lost volume ${volumeId}`
    const look = async () => (await isBroken(cluster, volume, ec2)) || undefined
    if (pod?.metadata?.uid === uid && (await untilSettled(ec2, what, look, signal))) {
      await deletePod(cluster, volume, pod.spec?.terminationGracePeriodSeconds)
      await until(
        { what: `volume ${volumeId} to be let go of by pod ${name}`, budget: 'podGone', signal },
        async () => {
          const left = await leftOf(cluster, volume)
          const state = await attachmentState(ec2, volumeId, instanceId)
          if (state !== 'detached') left.push(`attachment ${state}`)
          return left.length === 0 || left.join(', ')
        },
      )
    }
  } finally {
    await uncordon(cluster, node, wasUnschedulable === false ? undefined : mark)
  }
}

/** Whether the pod that lost its volume still exists and still lacks the volume. */
async function isBroken(
  cluster: Cluster,
  { namespace, pod: name, uid, volumeId, instanceId }: MountedVolume,
  ec2: Ec2,
): Promise<boolean> {
  const attachment = await attachmentState(ec2, volumeId, instanceId)
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
  if (pod?.metadata?.uid !== uid) return false
  if (attachment !== 'attached') return true
  // The volume is attached again, or was never detached. Only its file system shows which.
  const mounts = await mountsOf(cluster, namespace, name, volumeId)
  for (const mount of mounts) {
    if ((await writeFailure(cluster, { namespace, pod: name, ...mount })) !== undefined) return true
  }
  return mounts.length === 0
}

async function mountsOf(
  cluster: Cluster,
  namespace: string,
  name: string,
  volumeId: string,
): Promise<{ container: string; path: string }[]> {
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
  const { items } = await cluster.core.listPersistentVolume()
  const claim = items.find((item) => volumeIdOf(item) === volumeId)?.spec?.claimRef?.name
  const volume = pod?.spec?.volumes?.find(
    ({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === claim,
  )?.name
  return (pod?.spec?.containers ?? []).flatMap((container) =>
    (container.volumeMounts ?? [])
      .filter((mount) => mount.name === volume)
      .map((mount) => ({ container: container.name, path: mount.mountPath })),
  )
}

async function deletePod(
  cluster: Cluster,
  { namespace, pod: name, uid }: MountedVolume,
  graceSeconds = MAX_GRACE_SECONDS,
): Promise<void> {
  const gracePeriodSeconds = Math.min(graceSeconds, MAX_GRACE_SECONDS)
  try {
    await orAbsent(
      cluster.core.deleteNamespacedPod({
        namespace,
        name,
        body: { preconditions: { uid }, gracePeriodSeconds },
      }),
    )
  } catch (error) {
    if (statusOf(error) !== 409) throw error
  }
}

async function leftOf(
  cluster: Cluster,
  { namespace, pod: name, uid, attachment }: MountedVolume,
): Promise<string[]> {
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name }))
  const object = await orAbsent(cluster.storage.readVolumeAttachment({ name: attachment }))
  return [
    ...(pod?.metadata?.uid === uid ? [`pod ${name}`] : []),
    ...(object ? [`VolumeAttachment ${attachment}`] : []),
  ]
}
