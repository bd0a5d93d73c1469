import type {
  CoreV1Event,
  V1Container,
  V1ContainerStatus,
  V1Pod,
  V1PodStatus,
} from '@kubernetes/client-node'
import type { Restart } from '../../../base/model/zone-trial.ts'
import { eventsDuring, lastEndOf } from '../../../cluster/kube/container-events.ts'

/** With these events, the kubelet kills a container of a pod that stays, although no probe has failed. */
const OTHER_KILLS = new Set<string | undefined>(['SandboxChanged', 'FailedPostStartHook'])

export function restartsBetween(
  before: readonly V1Pod[],
  now: readonly V1Pod[],
  events: readonly CoreV1Event[],
): Restart[] {
  return now.flatMap(({ metadata: { name: pod = '', uid } = {}, spec, status }) => {
    const earlier = statusesOf(before.find(({ metadata }) => metadata?.uid === uid)?.status)
    const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
    const ofPod = events.filter(({ involvedObject }) => involvedObject.uid === uid)
    return statusesOf(status).flatMap((current) => {
      const { name: container, restartCount } = current
      const known = earlier.find(({ name }) => name === container)
      if (!known || restartCount <= known.restartCount) return []
      const count = restartCount - known.restartCount
      const since = eventsDuring(ofPod, container, {
        startedAt: known.state?.running?.startedAt ?? lastEndOf(known)?.finishedAt,
        finishedAt: lastEndOf(current)?.finishedAt,
      })
      const probes = containers.find(({ name }) => name === container)
      const byProbe = isByLivenessProbe(since, count, probes)
      const isOutOfMemory = lastEndOf(current)?.reason === 'OOMKilled'
      return [{ pod, container, count, byProbe, ...(isOutOfMemory && { isOutOfMemory }) }]
    })
  })
}

/** Adds the containers that have restarted only since the heal. */
export function withLaterRestarts(inDark: readonly Restart[], now: readonly Restart[]): Restart[] {
  const later = now.filter(
    ({ pod, container }) => !inDark.some((one) => one.pod === pod && one.container === container),
  )
  return [...inDark, ...later.map((one) => ({ ...one, isAfterHeal: true as const }))]
}

function isByLivenessProbe(
  events: readonly CoreV1Event[],
  restarts: number,
  { livenessProbe, startupProbe }: Partial<V1Container> = {},
): boolean {
  if (!livenessProbe || events.some(({ reason }) => OTHER_KILLS.has(reason))) return false
  const kills = events
    .filter(({ reason }) => reason === 'Killing')
    .reduce((sum, { count = 1 }) => sum + count, 0)
  // After a restart, a startup probe may kill too. So the first restart must have been a kill.
  return kills >= (startupProbe ? restarts : 1)
}

/** With those of the sidecars, which Kubernetes counts among the init containers. */
function statusesOf(status: V1PodStatus | undefined): V1ContainerStatus[] {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])]
}
