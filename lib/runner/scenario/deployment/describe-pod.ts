import type { V1Pod } from '@kubernetes/client-node'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'

/** A pod's name and state, and what it waits for. */
export function describePod(pod: V1Pod): string {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {}
  const waiting = [...initContainerStatuses, ...containerStatuses].flatMap(
    ({ state }) => state?.waiting?.reason ?? [],
  )
  const unscheduled = (pod.status?.conditions ?? []).find(
    ({ type, status }) => type === 'PodScheduled' && status === 'False',
  )?.message
  const state = isPodReady(pod) ? 'Ready' : (pod.status?.phase ?? 'unknown')
  return [pod.metadata?.name, state, ...waiting, unscheduled].filter(Boolean).join(' ')
}
