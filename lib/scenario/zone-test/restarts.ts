import type { CoreV1Event, V1ContainerStatus, V1Pod, V1PodStatus } from '@kubernetes/client-node'
import type { Cluster } from '../../kube/client/cluster.ts'
import type { Cause } from '../../model/risk.ts'
import type { Restart } from '../../model/zone-trial.ts'
import { causeOf } from '../../rules/findings.ts'
import { RESTARTS_WITHOUT_ZONE } from '../../rules/probe-rules.ts'
import { listOf } from '../../std/list-of.ts'
import { unlessForbidden } from '../../topology/read-cluster.ts'

/**
 * Notes the containers of a namespace before a fault.
 *
 * @param lostNodes their pods are left out
 * @returns a function that finds the containers that have restarted since
 */
export async function watchRestarts(
  { core }: Cluster,
  namespace: string,
  lostNodes: readonly string[],
): Promise<() => Promise<Restart[]>> {
  const list = async (): Promise<V1Pod[]> =>
    (await core.listNamespacedPod({ namespace })).items.filter(
      ({ spec }) => !lostNodes.includes(spec?.nodeName ?? ''),
    )
  const before = await list()
  return async () => {
    const now = await list()
    if (restartsBetween(before, now, []).length === 0) return []
    const events = core.listNamespacedEvent({ namespace, fieldSelector: 'reason=Killing' })
    return restartsBetween(before, now, (await unlessForbidden(events))?.items ?? [])
  }
}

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

/** The restarts in the other zones as the cause of an outage; none without a restart. */
export function restartCauses(zone: string, restarts: readonly Restart[]): Cause[] {
  const killed = restarts.filter(({ byProbe }) => byProbe)
  const [first] = killed.length > 0 ? killed : restarts
  if (!first) return []
  const { pod, container, byProbe } = first
  const pods = listOf(
    restarts
      .filter((one) => one.container === container && one.byProbe === byProbe)
      .map((one) => one.pod),
  )
  const advice = byProbe
    ? {
        reason: `Without ${zone}, the liveness probe of container ${container} failed in ${pods}, and the kubelet restarted it.`,
        fix: 'Let that probe ask only whether its own process answers, and not about other members.',
      }
    : {
        reason: `Without ${zone}, container ${container} ended and restarted in ${pods}.`,
        fix: `Its log may say why: kubectl logs --previous ${pod} --container ${container}`,
      }
  return [causeOf(RESTARTS_WITHOUT_ZONE, advice)]
}
