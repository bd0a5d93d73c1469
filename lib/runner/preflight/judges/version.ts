import { minorVersion } from '../../../base/model/kubernetes-version.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'

/** On a shipped StatefulSet: the oldest version of Kubernetes on which it works, such as `1.35`. */
const NEEDS_VERSION = 'zonefall.io/needs-kubernetes'

/** Refuses a database for which the cluster is too old. A run that has others too gets a note. */
export function judgeVersion(
  manifests: readonly ManifestObject[],
  version: string,
): { readonly refusals: Refusal[]; readonly notes: string[] } {
  const sets = manifests.filter(({ object }) => object.kind === 'StatefulSet')
  const texts = sets.flatMap(({ object: { metadata } }) => {
    const needed = metadata.annotations?.[NEEDS_VERSION] ?? ''
    return minorVersion(version) < minorVersion(needed)
      ? `StatefulSet ${metadata.name} needs Kubernetes ${needed} or newer, but the cluster has ${version}.`
      : []
  })
  if (texts.length < sets.length) return { refusals: [], notes: texts }
  const todo = 'Test it on the lab, or on a newer cluster.'
  return { refusals: texts.map((text) => ({ check: 'version', text, todo })), notes: [] }
}
