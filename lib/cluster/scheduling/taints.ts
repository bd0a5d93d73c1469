import type { V1Node, V1Pod, V1Taint, V1Toleration } from '@kubernetes/client-node'
import { UNREACHABLE_TAINT } from '../kube/node-taints.ts'

/** The taint that a cordon puts on a node, in addition to `spec.unschedulable`. */
export const UNSCHEDULABLE_TAINT = 'node.kubernetes.io/unschedulable'

/** EKS puts it on the nodes of a zone that a zonal shift leads away from. */
export const ZONAL_SHIFT_TAINT = 'eks-arc-zonal-shift/impaired-zone'

/** With the effect NoExecute, these evict the pods of a lost node. It may get one after the other. */
export const LOST_NODE_TAINTS: readonly string[] = [
  UNREACHABLE_TAINT,
  'node.kubernetes.io/not-ready',
]

/** For how long a pod stays on a node with such a taint; Infinity if it is never evicted. */
export function lostNodeToleranceMs(pod: Pick<V1Pod, 'spec'>): number {
  const seconds = LOST_NODE_TAINTS.map((key) => {
    const toleration = tolerationOf(pod, { key, effect: 'NoExecute' })
    return toleration ? (toleration.tolerationSeconds ?? Infinity) : 0
  })
  return Math.min(...seconds) * 1000
}

/** Kubernetes, EKS, autoscalers, a node's drivers and zonefall set these for a while. They reserve a node for nobody. */
const PASSING =
  /^(node\.(cloudprovider\.)?kubernetes\.io|karpenter\.sh|zonefall\.io|aws-node-termination-handler|eks-arc-zonal-shift|(startup|status|ignore)-taint\.cluster-autoscaler\.kubernetes\.io)\/|\/agent-not-ready$|^ToBeDeletedByClusterAutoscaler$|^eks\.amazonaws\.com\/nodegroup$/

/** The taints that keep other pods off a node for good. */
export function lastingTaints(node: V1Node): V1Taint[] {
  return untolerated({}, node).filter(({ key }) => !PASSING.test(key))
}

/** As kubectl writes it: `team=qa:NoSchedule`. */
export function taintText({ key, value, effect }: V1Taint): string {
  return `${key}${value ? `=${value}` : ''}:${effect}`
}

/** The taints of a node that keep a pod off it. */
export function untolerated(pod: Pick<V1Pod, 'spec'>, node: V1Node): V1Taint[] {
  return (node.spec?.taints ?? []).filter(
    (taint) =>
      (taint.effect === 'NoSchedule' || taint.effect === 'NoExecute') && !tolerationOf(pod, taint),
  )
}

/** Whether no taint of a node keeps a pod off it. */
export function toleratesAll(pod: Pick<V1Pod, 'spec'>, node: V1Node): boolean {
  return untolerated(pod, node).length === 0
}

/** What lets a pod go to, or stay on, a node with this taint. Kubernetes takes the first match. */
function tolerationOf(pod: Pick<V1Pod, 'spec'>, taint: V1Taint): V1Toleration | undefined {
  return (pod.spec?.tolerations ?? []).find(({ effect, key, operator, value }) => {
    if (effect !== undefined && effect !== '' && effect !== taint.effect) return false
    if (operator === 'Exists') return key === undefined || key === '' || key === taint.key
    return key === taint.key && (value ?? '') === (taint.value ?? '')
  })
}
