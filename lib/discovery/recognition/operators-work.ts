import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { resourceOf } from '../topology/catalog.ts'

/**
 * The manifests with the StatefulSets and Services that operators will make, in place of the objects
 * that they make them from. It is only for reading: an operator may make its pods without a
 * StatefulSet.
 */
export function withOperatorsWork(objects: readonly ManifestObject[]): ManifestObject[] {
  return objects.flatMap((one) => {
    const resource = resourceOf(one.object)
    return resource?.makesServers ? resource.expand(one) : [one]
  })
}
