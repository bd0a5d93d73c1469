import type { ManifestObject } from '../manifests/manifest-object.ts'
import { type ConfigMaps, dataOf } from '../server-config/pod-config.ts'

/** Looks up the ConfigMaps of these manifests by name. */
export function configMapsIn(objects: readonly ManifestObject[]): ConfigMaps {
  return (name) =>
    dataOf(
      objects.find(({ object }) => object.kind === 'ConfigMap' && object.metadata.name === name)
        ?.object,
    )
}
