import type { CoreV1Event, V1ContainerStatus, V1Pod, V1PodStatus } from '@kubernetes/client-node'
import type { Restart } from '../../../base/model/zone-trial.ts'

/** @param kills the kubelets' events `Killing`. A pod that stays gets one only if a probe has failed. */
export function restartsBetween(
  before: readonly V1Pod[],
  now: readonly V1Pod[],
  kills: readonly CoreV1Event[],
): Restart[] {
  return now.flatMap(({ metadata: { name: pod = '', uid } = {}, spec, status }) => {
    const earlier = statusesOf(before.find(({ metadata }) => metadata?.uid === uid)?.status)
    const containers = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
    return statusesOf(status).flatMap(({ name: container, restartCount }) => {
      const known = earlier.find(({ name }) => name === container)
      const count = restartCount - (known?.restartCount ?? restartCount)
      const isKilled = kills.some(
        ({ involvedObject: of }) => of.uid === uid && of.fieldPath?.endsWith(`{${container}}`),
      )
      const hasProbe = containers.some((one) => one.name === container && one.livenessProbe)
      return count > 0 ? [{ pod, container, count, byProbe: isKilled && hasProbe }] : []
    })
  })
}

/** With those of the sidecars, which Kubernetes counts among the init containers. */
function statusesOf(status: V1PodStatus | undefined): V1ContainerStatus[] {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])]
}
