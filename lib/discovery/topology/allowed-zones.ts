import type { V1NodeSelectorRequirement, V1PodTemplateSpec } from '@kubernetes/client-node'
import { isZoneKey, meets } from '../../cluster/kube/volume-affinity.ts'

/** What a pod requires of its zone: all items of one of these lists. */
function zoneTerms({ spec }: V1PodTemplateSpec): V1NodeSelectorRequirement[][] {
  const selected = Object.entries(spec?.nodeSelector ?? {}).map(([key, value]) => ({
    key,
    operator: 'In',
    values: [value],
  }))
  const terms = spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
    ?.nodeSelectorTerms ?? [{}]
  return terms.map(({ matchExpressions = [] }) =>
    [...selected, ...matchExpressions].filter(({ key }) => isZoneKey(key)),
  )
}

/** The zones that a pod's node selector and required affinity mention. */
export function namedZones(pod: V1PodTemplateSpec): string[] {
  return [
    ...new Set(
      zoneTerms(pod)
        .flat()
        .flatMap(({ values = [] }) => values),
    ),
  ]
}

export function allowsZone(pod: V1PodTemplateSpec, zone: string): boolean {
  return zoneTerms(pod).some((term) => term.every((one) => meets({ [one.key]: zone }, one)))
}

/** Whether a pod can run in only one zone, whichever zones there are. */
export function isPinned(pod: V1PodTemplateSpec): boolean {
  return (
    !allowsZone(pod, 'any other zone') &&
    namedZones(pod).filter((zone) => allowsZone(pod, zone)).length === 1
  )
}
