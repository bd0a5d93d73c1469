import type { V1Pod } from '@kubernetes/client-node'
import { isPodReady } from './pod-state.ts'

/** The progress of starting pods: `1 of 3 Ready; db-1 Pending: ImagePullBackOff`. */
export function progressOf(pods: readonly V1Pod[], count: number): string {
  const ready = pods.filter((pod) => isPodReady(pod))
  const others = pods.filter((pod) => !ready.includes(pod))
  const told = others.map((pod) => `${pod.metadata?.name ?? ''} ${stateOf(pod)}`)
  return [`${ready.length} of ${count} Ready`, ...told].join('; ')
}

function stateOf({ metadata, spec, status }: V1Pod): string {
  if (metadata?.deletionTimestamp !== undefined) return 'is being deleted'
  const phase = status?.phase ?? 'unknown'
  if (spec?.nodeName === undefined) return `${phase}: no node yet`
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {}
  const inits = initContainerStatuses.filter(({ state }) => state?.terminated?.exitCode !== 0)
  const [waiting] = [...inits, ...containerStatuses].flatMap(({ state, restartCount }) => {
    const reason = state?.waiting?.reason
    if (reason === undefined || reason === 'PodInitializing') return []
    return restartCount > 0 ? `${reason}, restarts: ${restartCount}` : reason
  })
  if (waiting !== undefined) return `${phase}: ${waiting}`
  const init = inits.find(({ state }) => state?.running)
  if (init) return `${phase}: init container ${init.name} runs`
  const restarts = containerStatuses.reduce((sum, { restartCount }) => sum + restartCount, 0)
  return `${phase}, not Ready yet${restarts > 0 ? `, restarts: ${restarts}` : ''}`
}
