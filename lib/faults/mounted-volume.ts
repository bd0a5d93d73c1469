import type { V1Pod } from '@kubernetes/client-node'
import { type Cluster, orAbsent } from '../cluster/kube/client/cluster.ts'
import { instanceIdOf } from '../cluster/kube/node-state.ts'
import { volumeIdOf } from '../cluster/kube/volume-source.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { MountedVolume } from '../base/model/journal.ts'
import { statusOfContainer } from './container-process.ts'
import type { FaultPlan, FaultView } from './fault.ts'
import { type KeptPod, keptPods } from './kept-pods.ts'

/** A claim's volume is of another kind, which AWS can't break. */
export class NoEbsVolumeError extends InconclusiveError {
  /** Reports show this name. */
  override readonly name: string = InconclusiveError.name
}

/** The volume of a pod. Without `claim`, it must be the only one. */
export interface VolumeParams {
  readonly pod: string
  readonly claim?: string
}

/** A volume that is mounted in a pod. */
export interface VolumePlan extends FaultPlan, MountedVolume {
  readonly container: string
  /** The mount path in the container. */
  readonly path: string
  readonly restartCount: number
  readonly kept: readonly KeptPod[]
}

/**
 * Finds the EBS volume of a running pod.
 *
 * @throws InconclusiveError if there is none, or if there are several and `params` names none
 */
export async function planVolume(
  { cluster, namespace }: FaultView,
  params: VolumeParams,
): Promise<Omit<VolumePlan, 'text'>> {
  const pod = await orAbsent(cluster.core.readNamespacedPod({ namespace, name: params.pod }))
  const uid = pod?.metadata?.uid
  const node = pod?.spec?.nodeName
  if (!pod || uid === undefined || node === undefined) {
    throw new InconclusiveError(`There is no running pod ${params.pod} with a volume to break.`)
  }
  const mount = mountOf(pod, params.claim)
  const { volumeId, attachment } = await volumeBehind(cluster, namespace, mount.claim, node)
  const found = await cluster.core.readNode({ name: node })
  const instanceId = instanceIdOf(found)
  if (instanceId === undefined) throw new InconclusiveError(`Node ${node} is no EC2 instance.`)
  return {
    subject: `volume/${volumeId}`,
    touches: [`volume/${volumeId}`, `pod/${params.pod}`, `node/${node}`],
    namespace,
    pod: params.pod,
    uid,
    node,
    volumeId,
    instanceId,
    attachment,
    container: mount.container,
    path: mount.path,
    restartCount: statusOfContainer(pod, mount.container)?.restartCount ?? 0,
    kept: keptPods([pod]),
  }
}

function mountOf(
  pod: V1Pod,
  wanted: string | undefined,
): { claim: string; container: string; path: string } {
  const volumes = (pod.spec?.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) => {
    const claim = persistentVolumeClaim?.claimName
    return claim !== undefined && claim === (wanted ?? claim) ? [{ name, claim }] : []
  })
  const [volume] = volumes
  const name = pod.metadata?.name
  if (!volume || volumes.length > 1) {
    const claims = volumes.map(({ claim }) => claim).join(', ')
    throw new InconclusiveError(
      `Pod ${name} mounts ${volumes.length} claims${claims ? ` (${claims})` : ''}: name one.`,
    )
  }
  const mounts = (pod.spec?.containers ?? []).flatMap(({ name: container, volumeMounts = [] }) =>
    volumeMounts.filter((item) => item.name === volume.name).map((mount) => ({ container, mount })),
  )
  const found = mounts.find(({ mount }) => !mount.readOnly) ?? mounts[0]
  if (found) return { claim: volume.claim, container: found.container, path: found.mount.mountPath }
  throw new InconclusiveError(`No container of pod ${name} mounts claim ${volume.claim}.`)
}

async function volumeBehind(
  cluster: Cluster,
  namespace: string,
  claim: string,
  node: string,
): Promise<{ volumeId: string; attachment: string }> {
  const found = await cluster.core.readNamespacedPersistentVolumeClaim({ namespace, name: claim })
  const volume = found.spec?.volumeName
  const pv =
    volume === undefined ? undefined : await cluster.core.readPersistentVolume({ name: volume })
  const volumeId = volumeIdOf(pv)
  const { items } = await cluster.storage.listVolumeAttachment()
  const attachment = items.find(
    ({ spec }) => spec.nodeName === node && spec.source.persistentVolumeName === volume,
  )?.metadata?.name
  if (!volumeId?.startsWith('vol-')) throw new NoEbsVolumeError(`Claim ${claim} has no EBS volume.`)
  if (attachment === undefined) {
    throw new InconclusiveError(`Claim ${claim} has no EBS volume attached to ${node}.`)
  }
  return { volumeId, attachment }
}
