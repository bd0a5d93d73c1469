import type { ManifestObject } from '../manifest-object.ts'
import { storageClassOf } from '../../kube/storage-class.ts'

interface Claim {
  spec?: { storageClassName?: string }
}

/** A volume in a `Cluster` of CloudNativePG. */
interface Storage {
  storageClass?: string
  pvcTemplate?: Claim['spec']
}

interface PodSpec {
  volumes?: { ephemeral?: { volumeClaimTemplate?: Claim } }[]
}

interface Claiming {
  spec?: Claim['spec'] &
    PodSpec & {
      volumeClaimTemplates?: Claim[]
      template?: { spec?: PodSpec }
      storage?: Storage
      walStorage?: Storage
      tablespaces?: { storage?: Storage }[]
    }
}

/** Names a StorageClass in all claims that would get the default one. */
export function nameClass(manifests: readonly ManifestObject[], name: string): ManifestObject[] {
  return manifests.map((one) => {
    const object: ManifestObject['object'] & Claiming = structuredClone(one.object)
    for (const claim of object.kind === 'PersistentVolumeClaim' ? [object] : templatesOf(object)) {
      if (storageClassOf(claim) === undefined)
        claim.spec = { ...claim.spec, storageClassName: name }
    }
    for (const storage of object.kind === 'Cluster' ? storagesOf(object) : []) {
      if (storage.pvcTemplate?.storageClassName === undefined) storage.storageClass ??= name
    }
    return { ...one, object }
  })
}

function templatesOf({ spec }: Claiming): Claim[] {
  const volumes = (spec?.template?.spec ?? spec)?.volumes ?? []
  const ephemeral = volumes.flatMap((volume) => volume.ephemeral?.volumeClaimTemplate ?? [])
  return [...(spec?.volumeClaimTemplates ?? []), ...ephemeral]
}

function storagesOf({ spec }: Claiming): Storage[] {
  const tablespaces = (spec?.tablespaces ?? []).map(({ storage }) => storage)
  return [spec?.storage, spec?.walStorage, ...tablespaces].flatMap((storage) => storage ?? [])
}
