import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'

/**
 * Volumes and claims that the next deployment takes over. Such a deployment is deleted with its
 * scenario, not with the file, because the next scenario may take over copies of the same legacy
 * machines.
 */
export interface Adoption {
  /** Persistent volumes and claims for them. They are applied before the manifests. */
  readonly objects: readonly ManifestObject['object'][]
  /** The changes that the manifests need for it. */
  readonly change: (objects: readonly ManifestObject[]) => readonly ManifestObject[]
}
