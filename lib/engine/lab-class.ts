import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from '../kube/cluster.ts'
import type { ManifestObject } from '../kube/manifests.ts'
import { nameClass } from '../kube/name-class.ts'
import { defaultClassOf } from '../kube/storage-class.ts'
import type { TargetDescription } from '../model/target.ts'

const LAB_CLASS = 'gp3'

/**
 * Like EKS, the lab has no default StorageClass. But manifests are often written for a cluster whose
 * owner has added one. So on the lab, claims that name no class get one, with a note for the user.
 */
export async function withLabClass(
  objects: readonly ManifestObject[],
  { kind }: Pick<TargetDescription, 'kind'>,
  cluster: Cluster | undefined,
): Promise<{ objects: readonly ManifestObject[]; note?: string }> {
  if (kind !== 'lab' || cluster === undefined) return { objects }
  const named = nameClass(objects, LAB_CLASS)
  if (isDeepStrictEqual(named, structuredClone(objects))) return { objects }
  if (defaultClassOf((await cluster.storage.listStorageClass()).items)) return { objects }
  return {
    objects: named,
    note: `Some claims name no StorageClass, so on the lab they get ${LAB_CLASS}. EKS has no default class: name one in the manifests, or make one the default of your cluster.`,
  }
}
