import type { KubernetesObject } from '@kubernetes/client-node'
import { isDefinition } from './given-operators.ts'
import type { ManifestObject } from './manifest-object.ts'

/** Whether a CustomResourceDefinition among the manifests is for the object's API group. */
export function isDefinedIn(
  { apiVersion }: KubernetesObject,
  all: readonly ManifestObject[],
): boolean {
  const group = apiVersion?.split('/')[0]
  return all.some(
    (one) => isDefinition(one) && one.object.metadata.name.replace(/^[^.]*\./, '') === group,
  )
}
