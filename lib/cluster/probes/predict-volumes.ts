import type { V1StorageClass } from '@kubernetes/client-node'
import type { Cluster } from '../kube/client/cluster.ts'
import type { ManifestObject } from '../manifests/manifest-object.ts'
import { reservedVolume, volumesAmong } from '../manifests/reserved-volume.ts'
import { findStorageClass } from '../kube/storage-class.ts'
import { zonesOfVolume } from '../kube/volume-affinity.ts'
import { podsOf, type Workload } from '../manifests/workload/workload.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { predictZone, type ZonePrediction } from './volume-zone.ts'

/** The prediction for a pod's claim. The first pod has index 0, even if its ordinal is another. */
export type PodPrediction = ZonePrediction & { readonly index: number }

/**
 * Predicts the zones of the volumes that a database's claims will get, before the database is
 * applied.
 *
 * @param objects the manifests; their StorageClass replaces one of the same name in the cluster
 * @param count the number of pods
 * @throws PreflightError when nothing would provision them
 */
export async function predictVolumes(
  { storage, core }: Cluster,
  objects: readonly ManifestObject[],
  workload: Workload,
  count: number,
): Promise<PodPrediction[]> {
  const [{ items: csiNodes }, { items: nodes }, { items: classes }, { items: there }] =
    await Promise.all([
      storage.listCSINode(),
      core.listNode(),
      storage.listStorageClass(),
      core.listPersistentVolume(),
    ])
  const brought = objects.flatMap(({ object }) => (isClass(object) ? [object] : []))
  const volumes = [...volumesAmong(objects), ...there]
  const { namespace } = workload
  return podsOf(workload, count).flatMap(({ claims, set: { statefulSet } }, index) =>
    claims.map(({ name: claim, template, storageClass: name }) => {
      const storageClass = findStorageClass(name, [...brought, ...classes])
      const reserved = reservedVolume({ namespace, name: claim }, volumes, objects)
      if (reserved) {
        const zones = zonesOfVolume(reserved)
        const why = `the persistent volume ${reserved.metadata?.name ?? ''} is reserved for it`
        return { index, claim, zone: zones.length === 1 ? zones[0] : undefined, why }
      }
      if (storageClass) return { index, ...predictZone(claim, { storageClass, csiNodes, nodes }) }
      // With the name '' nothing is provisioned: such a claim is bound by hand.
      if (name === '') return { index, claim, zone: undefined, why: 'it is provisioned by nobody' }
      throw new PreflightError(
        name === undefined
          ? `The claims ${template}-${statefulSet}-… name no StorageClass, and the cluster has no default.`
          : `The StorageClass ${name} of the claims ${template}-${statefulSet}-… is neither in the manifests nor in the cluster.`,
        {
          hint:
            name === undefined
              ? 'Name one that kubectl get storageclass lists, or add a default one to the manifests.'
              : `Add it to the manifests. kubectl get storageclass ${name} -o yaml prints the one of your cluster.`,
        },
      )
    }),
  )
}

function isClass(object: object): object is V1StorageClass {
  return 'kind' in object && object.kind === 'StorageClass'
}
