import type { V1Node, V1Pod, V1Taint } from '@kubernetes/client-node'

/** The taint that a cordon puts on a node, in addition to `spec.unschedulable`. */
export const UNSCHEDULABLE_TAINT = 'node.kubernetes.io/unschedulable'

/** The taints of a node that keep a pod off it. */
export function untolerated(pod: Pick<V1Pod, 'spec'>, node: V1Node): V1Taint[] {
  return (node.spec?.taints ?? []).filter(
    (taint) =>
      (taint.effect === 'NoSchedule' || taint.effect === 'NoExecute') && !tolerates(pod, taint),
  )
}

/** Whether no taint of a node keeps a pod off it. */
export function toleratesAll(pod: Pick<V1Pod, 'spec'>, node: V1Node): boolean {
  return untolerated(pod, node).length === 0
}

/** Whether a pod may go to, or stay on, a node with this taint. */
function tolerates(pod: Pick<V1Pod, 'spec'>, taint: V1Taint): boolean {
  return (pod.spec?.tolerations ?? []).some(({ effect, key, operator, value }) => {
    if (effect !== undefined && effect !== '' && effect !== taint.effect) return false
    if (operator === 'Exists') return key === undefined || key === '' || key === taint.key
    return key === taint.key && (value ?? '') === (taint.value ?? '')
  })
}
