import type { V1PersistentVolume } from '@kubernetes/client-node'
import { type Cluster, orAbsent } from './client/cluster.ts'
import { zonesOfVolume } from './volume-affinity.ts'
import { volumeIdOf } from './volume-source.ts'

export interface VolumePlacement {
  readonly claim: string
  readonly claimUid?: string
  /** Phase of the claim, such as `Bound`; absent if there is no such claim. */
  readonly phase?: string
  /** Name of the persistent volume; absent while the claim is unbound. */
  readonly volume?: string
  /** The driver's name for it: `vol-…`. */
  readonly volumeId?: string
  /** Zones in which the volume's node affinity admits a pod. */
  readonly zones: readonly string[]
}

/** Reads the place of a claim's volume. */
export async function readVolume(
  cluster: Cluster,
  namespace: string,
  claim: string,
): Promise<VolumePlacement> {
  const found = await orAbsent(
    cluster.core.readNamespacedPersistentVolumeClaim({ namespace, name: claim }),
  )
  const volumeName = found?.spec?.volumeName
  const volume: V1PersistentVolume | undefined =
    volumeName === undefined
      ? undefined
      : await orAbsent(cluster.core.readPersistentVolume({ name: volumeName }))
  const volumeId = volumeIdOf(volume)
  return {
    claim,
    ...(found?.metadata?.uid === undefined ? {} : { claimUid: found.metadata.uid }),
    ...(found?.status?.phase === undefined ? {} : { phase: found.status.phase }),
    ...(volumeName === undefined ? {} : { volume: volumeName }),
    ...(volumeId === undefined ? {} : { volumeId }),
    zones: volume === undefined ? [] : zonesOfVolume(volume),
  }
}
