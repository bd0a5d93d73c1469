import type { KubernetesObject } from '@kubernetes/client-node'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { listAt, textAt, valueAt } from '../../../base/std/fields.ts'
import type { Obstacle } from '../../../cluster/manifests/stand-ins/stand-in.ts'
import { podSpecsIn, titleOf } from '../../../cluster/manifests/stand-ins/workloads.ts'
import { isKubernetesOwn } from '../../../cluster/manifests/without-nulls.ts'

/** Whether a workload makes no pod until somebody changes it. */
export function isIdle(object: KubernetesObject): boolean {
  return (
    isKubernetesOwn(object.apiVersion) &&
    (object.kind === 'PodTemplate' ||
      valueAt(object, 'spec.replicas') === 0 ||
      valueAt(object, 'spec.suspend') === true)
  )
}

/**
 * The volumes that the kubelet never sets up: no container mounts them, or a claim of the same name
 * takes their place. An operator's object has none, because the operator adds mounts of its own.
 */
export function unusedVolumes(one: ManifestObject): unknown[] {
  return volumeUses(one).flatMap(({ volumes, claims, mounted }) =>
    volumes.filter((volume) => {
      const name = textAt(volume, 'name')
      return !mounted.includes(name) || claims.includes(name)
    }),
  )
}

/** The API server refuses a pod that mounts a volume which it doesn't have. */
export function lackingVolumes(one: ManifestObject): Obstacle[] {
  if (isIdle(one.object)) return []
  return volumeUses(one).flatMap(({ volumes, claims, mounted }) => {
    const known = new Set([...claims, ...volumes.map((volume) => textAt(volume, 'name'))])
    return mounted
      .filter((name) => name !== undefined && !known.has(name))
      .map((name) => ({
        text: `${one.origin}: ${titleOf(one)} mounts the volume ${name}, but has none of that name.`,
        todo: 'Add the volume, or correct the name in the mount.',
      }))
  })
}

interface VolumeUse {
  readonly volumes: readonly unknown[]
  /** The names of the claim templates. */
  readonly claims: readonly (string | undefined)[]
  readonly mounted: readonly (string | undefined)[]
}

function volumeUses(one: ManifestObject): VolumeUse[] {
  if (!isKubernetesOwn(one.object.apiVersion)) return []
  const claims = listAt(one.object, 'spec.volumeClaimTemplates').map((claim) =>
    textAt(claim, 'metadata.name'),
  )
  return podSpecsIn(one).map((spec) => ({
    volumes: listAt(spec, 'volumes'),
    claims,
    mounted: [...listAt(spec, 'initContainers'), ...spec.containers]
      .flatMap((container) =>
        [listAt(container, 'volumeMounts'), listAt(container, 'volumeDevices')].flat(),
      )
      .map((mount) => textAt(mount, 'name')),
  }))
}
