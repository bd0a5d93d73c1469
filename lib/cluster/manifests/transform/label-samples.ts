import { join, resolve } from 'node:path'
import type { V1PodSpec, V1PodTemplateSpec } from '@kubernetes/client-node'
import type { PodSettings } from '../../../base/model/pod-settings.ts'
import { PACKAGE_ROOT } from '../../../base/std/installation.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { withLimits, withMetadata } from '../own-pod.ts'
import { isPodSpec, mapObjects } from './map-objects.ts'

const SAMPLES = join(PACKAGE_ROOT, 'manifests/')

/**
 * Gives the pods of the shipped manifests the labels and annotations of the setting `pods`, and the
 * limits that the namespace demands. The user's pods get none, because they could change what is tested,
 * for example by a mesh's sidecar.
 */
export function labelSamples(
  objects: readonly ManifestObject[],
  settings: PodSettings | undefined,
): readonly ManifestObject[] {
  if (!settings) return objects
  const change = (item: Readonly<V1PodTemplateSpec>): object =>
    item.spec instanceof Object && isPodSpec(item.spec)
      ? {
          ...item,
          metadata: withMetadata(item.metadata ?? {}, settings),
          spec: limited(item.spec, settings),
        }
      : item
  return objects.map((one) =>
    resolve(one.origin).startsWith(SAMPLES)
      ? { ...one, object: mapObjects(one.object, change) }
      : one,
  )
}

function limited(
  { containers, initContainers, ...spec }: V1PodSpec,
  settings: PodSettings,
): V1PodSpec {
  return {
    ...spec,
    containers: containers.map((one) => withLimits(one, settings)),
    ...(initContainers && {
      initContainers: initContainers.map((one) => withLimits(one, settings)),
    }),
  }
}
