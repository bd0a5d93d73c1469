import type { FargateProfile } from '@aws-sdk/client-eks'
import type { AccountFacts, ClusterFacts } from '../facts.ts'
import type { Refusal } from '../../../base/model/refusal.ts'

/** Stands for the name of a run's own namespace: `zonefall-<run>`. */
const OWN_NAMESPACE = 'zonefall-20260101-000000-aaaa'

/**
 * Finds Fargate profiles that would take the run's pods. Fargate's nodes have no zone that could be
 * broken, and no EBS volumes. Source: EKS user guide, "Define which Pods use AWS Fargate when
 * launched".
 */
export function judgeFargate(
  { target, podLabels }: Pick<ClusterFacts, 'target' | 'podLabels'>,
  account: Pick<AccountFacts, 'eks'> | undefined,
): Refusal[] {
  const isOwn = target.namespace.startsWith('<')
  const namespace = isOwn ? OWN_NAMESPACE : target.namespace
  return (account?.eks?.fargateProfiles ?? [])
    .filter((profile) => takes(profile, namespace, podLabels))
    .map(({ fargateProfileName: name = '?' }) => ({
      check: 'Fargate',
      text: `The Fargate profile ${name} would take pods of ${isOwn ? "the run's own namespace" : `namespace ${namespace}`}, where they have no EBS volumes and no zone to lose.`,
      todo: "Use a --namespace that its selectors don't match.",
    }))
}

function takes(
  { selectors = [] }: FargateProfile,
  namespace: string,
  podLabels: ClusterFacts['podLabels'],
): boolean {
  return selectors.some(({ namespace: pattern = '', labels = {} }) => {
    const wanted = Object.entries(labels)
    const hasAll = (pod: Readonly<Record<string, string>>) =>
      wanted.every(([key, value]) => pod[key] !== undefined && isLike(pod[key], value))
    return isLike(namespace, pattern) && (wanted.length === 0 || podLabels.some(hasAll))
  })
}

/** `*` stands for any characters, `?` for one. */
function isLike(text: string, pattern: string): boolean {
  const expression = pattern.replaceAll(/[*?]|[^*?]+/g, (part) =>
    part === '*' ? '.*' : part === '?' ? '.' : RegExp.escape(part),
  )
  return new RegExp(`^${expression}$`).test(text)
}
