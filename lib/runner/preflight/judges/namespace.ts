import type { V1LabelSelector, V1NetworkPolicy, V1NetworkPolicyPeer } from '@kubernetes/client-node'
import type { ClusterFacts } from '../facts.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

type Direction = 'Ingress' | 'Egress'

/** Whether an existing namespace would accept the run's pods and let them communicate. */
export function judgeNamespace({
  target,
  networkPolicies,
  podRefusals,
  podsAskedIn,
}: Pick<ClusterFacts, 'target' | 'networkPolicies' | 'podRefusals' | 'podsAskedIn'>): Refusal[] {
  const { namespace, context } = target
  const policies = (['Ingress', 'Egress'] as const).flatMap((direction): Refusal[] => {
    const denying = denyingPolicy(networkPolicies, direction)
    if (denying === undefined) return []
    return [
      {
        check: 'NetworkPolicy',
        text: `The NetworkPolicy ${denying} allows no ${direction === 'Ingress' ? 'connection from' : 'connection to'} other pods of namespace ${namespace}${direction === 'Egress' ? ' and DNS' : ''}.`,
        todo: `Omit --namespace, and the run makes its own; or allow it: kubectl --context ${shellWord(context)} -n ${namespace} edit networkpolicy ${denying}`,
      },
    ]
  })
  return [
    ...podRefusals.map((text): Refusal => {
      const label = 'pod-security.kubernetes.io/enforce=privileged'
      if (podsAskedIn === namespace) {
        return {
          check: 'Pod Security',
          text: `The namespace ${namespace} would refuse the pods: ${text}.`,
          todo: `Omit --namespace, and the run makes its own; or: kubectl --context ${shellWord(context)} label namespace ${namespace} --overwrite ${label}`,
        }
      }
      return {
        check: 'Pod Security',
        text: `The cluster would refuse the pods in a new namespace, as in ${podsAskedIn}: ${text}.`,
        todo: `Change the pods in --manifests so that they comply; or make a namespace that takes them: kubectl --context ${shellWord(context)} create namespace NAME && kubectl --context ${shellWord(context)} label namespace NAME ${label}, and run with --namespace NAME.`,
      }
    }),
    ...policies,
  ]
}

/** The policy that cuts all pods off from one another; undefined if they can communicate. */
export function denyingPolicy(
  policies: readonly V1NetworkPolicy[],
  direction: Direction,
): string | undefined {
  const forAll = policies.filter(
    ({ spec }) =>
      isEverything(spec?.podSelector) &&
      (spec?.policyTypes?.includes(direction) ??
        (direction === 'Ingress' || spec?.egress !== undefined)),
  )
  // One policy that allows it is enough, because the union of all policies applies.
  if (forAll.some((policy) => allowsPeers(policy, direction))) return undefined
  return forAll[0]?.metadata?.name
}

function allowsPeers({ spec }: V1NetworkPolicy, direction: Direction): boolean {
  if (direction === 'Ingress') {
    return (spec?.ingress ?? []).some(({ _from, ports }) => includesPeers(_from) && !ports?.length)
  }
  return (spec?.egress ?? []).some(({ to, ports }) => !to?.length && !ports?.length)
}

/** No peers at all means everybody. */
function includesPeers(peers: readonly V1NetworkPolicyPeer[] | undefined): boolean {
  return (
    peers === undefined ||
    peers.length === 0 ||
    peers.some(({ podSelector, namespaceSelector, ipBlock }) =>
      ipBlock
        ? ipBlock.cidr === '0.0.0.0/0'
        : podSelector
          ? isEverything(podSelector) &&
            (namespaceSelector === undefined || isEverything(namespaceSelector))
          : isEverything(namespaceSelector),
    )
  )
}

function isEverything(selector: V1LabelSelector | undefined): boolean {
  return (
    selector !== undefined &&
    Object.keys(selector.matchLabels ?? {}).length === 0 &&
    (selector.matchExpressions ?? []).length === 0
  )
}
