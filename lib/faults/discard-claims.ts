import type { V1Pod } from '@kubernetes/client-node'
import { UnmetNeedError } from '../base/model/errors.ts'
import { until } from '../base/std/poll.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { claimsOf } from '../cluster/kube/pod-state.ts'
import { readVolume, type VolumePlacement } from '../cluster/kube/claimed-volume.ts'
import type { FaultContext, FaultView } from './fault.ts'

/** A pod that the run has deployed, and its volumes. Nothing brings them back, so no change has an undo. */
export interface PodWithVolumes {
  readonly namespace: string
  readonly pod: string
  readonly uid: string
  readonly volumes: readonly VolumePlacement[]
}

/** Why the deletion of a pod and its claims would not give it empty disks, if it wouldn't. */
export function whyNotEmptied(pod: V1Pod): string | undefined {
  const { name: own = '' } = pod.metadata ?? {}
  const { volumes = [], containers = [] } = pod.spec ?? {}
  const written = containers.flatMap(({ volumeMounts = [] }) =>
    volumeMounts.flatMap(({ name, readOnly }) => (readOnly ? [] : name)),
  )
  if (volumes.some(({ name, hostPath, nfs }) => (hostPath ?? nfs) && written.includes(name))) {
    return `${own} writes to a volume that has no claim`
  }
  const single = volumes
    .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
    .find((claim) => !claim.includes(own))
  return single && `nothing would create the claim ${single} again`
}

/** The volumes that a pod's claims have now. */
export function readVolumesOf(
  { cluster, namespace }: Pick<FaultView, 'cluster' | 'namespace'>,
  pod: V1Pod,
): Promise<VolumePlacement[]> {
  return Promise.all(claimsOf(pod).map((claim) => readVolume(cluster, namespace, claim)))
}

/**
 * The same, for a fault that deletes the claims. Each must be one that the pod's owner has made and makes again. Any
 * other may have been in the namespace before the run.
 *
 * @throws UnmetNeedError
 */
export async function readOwnVolumes(
  view: Pick<FaultView, 'cluster' | 'namespace'>,
  pod: V1Pod,
): Promise<VolumePlacement[]> {
  const { cluster, namespace } = view
  const { name: own = '', ownerReferences = [] } = pod.metadata ?? {}
  const owner = ownerReferences.find(({ controller }) => controller)
  const set =
    owner?.kind === 'StatefulSet'
      ? await orAbsent(cluster.apps.readNamespacedStatefulSet({ namespace, name: owner.name }))
      : undefined
  const templates = set?.spec?.volumeClaimTemplates ?? []
  for (const name of claimsOf(pod)) {
    if (templates.some(({ metadata }) => name === `${metadata?.name}-${own}`)) continue
    const claim = await orAbsent(
      cluster.core.readNamespacedPersistentVolumeClaim({ namespace, name }),
    )
    if (claim?.metadata?.ownerReferences?.some(({ uid }) => uid === owner?.uid)) continue
    throw new UnmetNeedError(`needs claims that the owner of ${own} makes, and ${name} is none`)
  }
  return readVolumesOf(view, pod)
}

/** Deletes the claims, and then the pod that keeps them from going. The pod's owner makes both again. */
export async function discardClaims(
  { cluster: { core }, log }: Pick<FaultContext, 'cluster' | 'log'>,
  { namespace, pod, uid, volumes }: PodWithVolumes,
  grace: { readonly gracePeriodSeconds?: number } = {},
): Promise<void> {
  const undo = { kind: 'none' } as const
  for (const { claim: name } of volumes) {
    await log.change({ action: `delete claim ${name} and its volume`, undo }, () =>
      orAbsent(core.deleteNamespacedPersistentVolumeClaim({ namespace, name })),
    )
  }
  const body = { ...grace, preconditions: { uid } }
  await log.change({ action: `delete pod ${pod} (${uid})`, undo }, () =>
    orAbsent(core.deleteNamespacedPod({ namespace, name: pod, body })),
  )
}

/** Waits until the volumes are gone, also from EC2. One that its class retains is out of reach once it is released. */
export async function awaitVolumesGone(
  { cluster, aws }: Pick<FaultContext, 'cluster' | 'aws'>,
  { pod, volumes }: PodWithVolumes,
): Promise<void> {
  const remainsOf = async ({ volume: name = '', volumeId }: VolumePlacement): Promise<string[]> => {
    const found = await orAbsent(cluster.core.readPersistentVolume({ name }))
    const isRetained = found?.spec?.persistentVolumeReclaimPolicy === 'Retain'
    if (found) return isRetained && found.status?.phase === 'Released' ? [] : [name]
    if (!aws || !volumeId?.startsWith('vol-')) return []
    const listed = await (await aws.ec2()).listVolumes([volumeId])
    return listed.map(({ State }) => `${volumeId} ${State}`)
  }
  const bound = volumes.filter(({ volume }) => volume !== undefined)
  await until(
    { what: `the volumes of pod ${pod} to be gone for good`, budget: 'volumeReclaimed' },
    async () => {
      const left = (await Promise.all(bound.map(remainsOf))).flat()
      return left.length === 0 || left
    },
  )
}
