import type { V1PersistentVolume, V1PersistentVolumeClaim } from '@kubernetes/client-node'
import type { ManifestObject } from './manifest-object.ts'

/**
 * The persistent volume that a claim will get because the volume names the claim, or the claim
 * names the volume. Undefined if neither does. A volume whose claim was deleted still has that
 * claim's uid, and no other claim gets it.
 *
 * @param volumes existing and future volumes
 * @param manifests may contain the claim itself, which a StatefulSet then uses unchanged
 */
export function reservedVolume(
  claim: { readonly namespace: string; readonly name: string },
  volumes: readonly V1PersistentVolume[],
  manifests: readonly ManifestObject[],
): V1PersistentVolume | undefined {
  const byClaim = manifests.flatMap(({ object }) =>
    object.kind === 'PersistentVolumeClaim' && object.metadata.name === claim.name
      ? (volumeNameOf(object) ?? [])
      : [],
  )
  return volumes.find(({ metadata, spec }) => {
    const { namespace, name, uid } = spec?.claimRef ?? {}
    const isForIt = namespace === claim.namespace && name === claim.name && uid === undefined
    return isForIt || byClaim.includes(metadata?.name ?? '')
  })
}

/** The persistent volumes in manifests. */
export function volumesAmong(manifests: readonly ManifestObject[]): V1PersistentVolume[] {
  return manifests.flatMap(({ object }) => (object.kind === 'PersistentVolume' ? [object] : []))
}

function volumeNameOf({ spec }: V1PersistentVolumeClaim): string | undefined {
  return spec?.volumeName
}
