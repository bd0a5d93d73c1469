/** Which pods a spread constraint or an anti-affinity term counts. */
import type { V1LabelSelector, V1PodAffinityTerm } from '@kubernetes/client-node'
import { selects } from '../../cluster/scheduling/pod-neighbours.ts'
import type { Member } from './parts.ts'
import { labelsOf } from './settings.ts'

export type PodRule = Pick<
  V1PodAffinityTerm,
  'labelSelector' | 'matchLabelKeys' | 'mismatchLabelKeys'
>

export interface Scope {
  readonly selector: V1LabelSelector | undefined
  /** Set if only the pods of this workload count. */
  readonly owner: Member['owner'] | undefined
  /** Set if the pods of this workload don't count. */
  readonly notOwner: Member['owner'] | undefined
}

/** The label that a controller gives its pods. Each workload has its own value, but planned pods don't show it. */
export const HASH_LABELS: Readonly<Record<string, string>> = {
  Deployment: 'pod-template-hash',
  StatefulSet: 'controller-revision-hash',
}

/** Adds the pod's own values of the rule's keys to its selector. Kubernetes ignores a key that the pod lacks. */
export function scopeOf(member: Member, rule: PodRule): Scope {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = rule
  const labels = labelsOf(member)
  const hash = HASH_LABELS[member.owner.kind]
  const requirements = Object.entries({ In: matchLabelKeys, NotIn: mismatchLabelKeys }).flatMap(
    ([operator, keys]) =>
      keys.flatMap((key) => {
        const value = key === hash ? undefined : labels[key]
        return value === undefined ? [] : [{ key, operator, values: [value] }]
      }),
  )
  return {
    selector: labelSelector && {
      matchLabels: labelSelector.matchLabels ?? {},
      matchExpressions: [...(labelSelector.matchExpressions ?? []), ...requirements],
    },
    owner: matchLabelKeys.some((key) => key === hash) ? member.owner : undefined,
    notOwner: mismatchLabelKeys.some((key) => key === hash) ? member.owner : undefined,
  }
}

export function isIn({ selector, owner, notOwner }: Scope, member: Member): boolean {
  const owns = (one: Scope['owner']): boolean =>
    one?.kind === member.owner.kind && one.name === member.owner.name
  return (!owner || owns(owner)) && !owns(notOwner) && selects(selector, labelsOf(member))
}
