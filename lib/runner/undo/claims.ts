import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node'
import { isClaimNameOf } from '../../cluster/manifests/workload/claim-selector.ts'
import { orAbsent, type Cluster } from '../../cluster/kube/client/cluster.ts'
import { PROVISIONED_BY, volumeIdOf } from '../../cluster/kube/volume-source.ts'
import type { UndoOf } from '../../base/model/journal.ts'
import { isOperatorPod } from '../../base/model/operator-label.ts'
import { deleteLeftovers } from './leftovers.ts'
import { describeRemains, isOurs, unlessReplaced, untilGone, type UndoTools } from './tools.ts'

/**
 * Deletes claims by label. Waits until their persistent volumes are gone, and with EC2 also the
 * volumes behind them. This includes volumes whose claim is already gone, because an earlier undo
 * was interrupted. If the storage class retains a volume, it is deleted by name, provided that it
 * is younger than the run. The EBS volume behind it is deleted only if a provisioner made it: one
 * that a person chose by hand belongs to that person.
 */
export async function deleteClaims(undo: UndoOf<'delete-claims'>, tools: UndoTools): Promise<void> {
  const { namespace, selector, prefixes, spared } = undo
  // An operator that is down, or sets no owners, leaves its pods behind, and they hold the claims.
  if (spared) await deleteLeftovers(tools.cluster, namespace, spared)
  else if (selector === '' && namespace.includes(tools.runId)) {
    await deleteAllStatefulSets(tools.cluster, namespace)
  }
  const isOfSet = (name = ''): boolean => prefixes === undefined || isClaimNameOf(prefixes, name)
  const { items } = await tools.cluster.core.listNamespacedPersistentVolumeClaim({
    namespace,
    labelSelector: selector,
  })
  const claims = items.filter(
    ({ metadata }) => isOfSet(metadata?.name) && !spared?.includes(metadata?.uid ?? ''),
  )
  const volumes = await volumesOf(namespace, claims, isOfSet, tools)
  await deleteThese(namespace, claims, volumes, tools)
  // Servers that keep their state in Kubernetes write it again while they stop.
  if (spared) await deleteLeftovers(tools.cluster, namespace, spared)
}

/** Only for a namespace that the run has to itself. An operator in it stays. */
export async function deleteAllStatefulSets({ apps }: Cluster, namespace: string): Promise<void> {
  for (const { metadata, spec } of (await apps.listNamespacedStatefulSet({ namespace })).items) {
    if (isOperatorPod(spec?.template ?? {})) continue
    await orAbsent(apps.deleteNamespacedStatefulSet({ namespace, name: metadata?.name ?? '' }))
  }
}

/** Deletes one claim by name; see `deleteClaims`. */
export async function deleteOneClaim(
  { name, awaitGone }: UndoOf<'delete-object'>,
  namespace: string,
  tools: UndoTools,
): Promise<void> {
  const { core } = tools.cluster
  const found = await orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))
  const claim = found && isOurs(found, tools) ? found : undefined
  if (!awaitGone) {
    if (claim) await deleteClaim(claim, tools)
    return
  }
  const claims = claim ? [claim] : []
  const volumes = await volumesOf(namespace, claims, (owner) => owner === name, tools)
  await deleteThese(namespace, claims, volumes, tools)
}

/** Leaves a newer claim of the same name, which belongs to somebody else. */
function deleteClaim({ metadata }: V1PersistentVolumeClaim, tools: UndoTools): Promise<boolean> {
  const { name = '', namespace = '', uid } = metadata ?? {}
  const body = uid === undefined ? {} : { preconditions: { uid } }
  const { core } = tools.cluster
  return unlessReplaced(core.deleteNamespacedPersistentVolumeClaim({ namespace, name, body }))
}

async function deleteThese(
  namespace: string,
  claims: readonly V1PersistentVolumeClaim[],
  volumes: readonly V1PersistentVolume[],
  tools: UndoTools,
): Promise<void> {
  const { core } = tools.cluster
  for (const claim of claims) await deleteClaim(claim, tools)
  for (const claim of claims) {
    const name = claim.metadata?.name ?? ''
    await untilGone(`claim ${name}`, 'claimsGone', tools.signal, async () => {
      const left = await orAbsent(core.readNamespacedPersistentVolumeClaim({ namespace, name }))
      return left && left.metadata?.uid === claim.metadata?.uid ? describeRemains(left) : undefined
    })
  }
  for (const volume of volumes) await awaitVolumeGone(volume, tools)
}

/**
 * The volumes of these claims, and volumes that claims with such names left during this run. A
 * retained volume that is older than the run belongs to somebody else and stays.
 */
async function volumesOf(
  namespace: string,
  claims: readonly V1PersistentVolumeClaim[],
  isOwner: (claim?: string) => boolean,
  { cluster, startedAtEpochMs }: UndoTools,
): Promise<readonly V1PersistentVolume[]> {
  const bound = new Set(claims.map((claim) => claim.spec?.volumeName).filter(Boolean))
  const { items: volumes } = await cluster.core.listPersistentVolume()
  const { items: living } = await cluster.core.listNamespacedPersistentVolumeClaim({ namespace })
  const livingUids = new Set(living.map((claim) => claim.metadata?.uid))
  return volumes.filter((volume) => {
    const owner = volume.spec?.claimRef
    const madeAtMs = volume.metadata?.creationTimestamp?.getTime() ?? 0
    // One second of tolerance, because the API server's times have no fractions.
    const isOfThisRun = madeAtMs >= startedAtEpochMs - 1000
    const isRetained = volume.spec?.persistentVolumeReclaimPolicy === 'Retain'
    if (bound.has(volume.metadata?.name)) return isOfThisRun || !isRetained
    return (
      isOfThisRun &&
      owner?.namespace === namespace &&
      isOwner(owner.name) &&
      !livingUids.has(owner.uid)
    )
  })
}

async function awaitVolumeGone(volume: V1PersistentVolume, tools: UndoTools): Promise<void> {
  const { core } = tools.cluster
  const name = volume.metadata?.name ?? ''
  const handle = volumeIdOf(volume)
  const retained = volume.spec?.persistentVolumeReclaimPolicy === 'Retain'
  const isMade = volume.metadata?.annotations?.[PROVISIONED_BY] !== undefined
  if (retained) await orAbsent(core.deletePersistentVolume({ name }))
  await untilGone(`persistent volume ${name}`, 'volumeReclaimed', tools.signal, async () => {
    const left = await orAbsent(core.readPersistentVolume({ name }))
    return left ? `phase ${left.status?.phase ?? '?'}, ${describeRemains(left)}` : undefined
  })
  if (!tools.aws || !handle?.startsWith('vol-') || (retained && !isMade)) return
  const ec2 = await tools.aws.ec2()
  if (retained) await ec2.deleteVolume(handle)
  await untilGone(`volume ${handle}`, 'volumeGone', tools.signal, async () => {
    const [left] = await ec2.listVolumes([handle])
    return left && `state ${left.State ?? '?'}`
  })
}
