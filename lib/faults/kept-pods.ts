import type { V1Pod } from '@kubernetes/client-node'
import { progressOf } from '../cluster/kube/pod-progress.ts'
import { isPodReady } from '../cluster/kube/pod-state.ts'
import type { BudgetName } from '../base/std/budgets.ts'
import { until } from '../base/std/poll.ts'
import type { FaultView } from './fault.ts'
import { podSetOf } from './pod-set-of.ts'

/** A pod that will be replaced under the same name, and the containers that it had. */
export interface KeptPod {
  readonly name: string
  readonly containerIds: readonly string[]
}

/** Controllers whose pods get new names. */
const RENAMING = new Set(['ReplicaSet', 'ReplicationController', 'DaemonSet', 'Job'])

/** The pods that come back under the same names: a StatefulSet's, and an operator's with a claim. */
export function keptPods(pods: readonly V1Pod[]): KeptPod[] {
  return pods.flatMap((pod) => {
    const { name, ownerReferences: owners = [] } = pod.metadata ?? {}
    const { volumes = [], restartPolicy = 'Always' } = pod.spec ?? {}
    const isServer = restartPolicy === 'Always' && volumes.some((one) => one.persistentVolumeClaim)
    const isKept = owners.some(
      ({ kind, controller }) =>
        kind === 'StatefulSet' || (isServer && controller === true && !RENAMING.has(kind)),
    )
    return name !== undefined && isKept ? [{ name, containerIds: containerIdsOf(pod) }] : []
  })
}

/**
 * Waits until pods of these names are Ready with other containers than before. Comparing containers
 * is necessary, because the API server shows the old state until a lost node reports again.
 */
export async function keptPodsBack(
  view: Pick<FaultView, 'cluster' | 'namespace' | 'pods'>,
  pods: readonly KeptPod[],
  budget: BudgetName = 'podReady',
): Promise<void> {
  if (pods.length === 0) return
  const { namespace } = podSetOf(view)
  const names = pods.map(({ name }) => name)
  await until({ what: `pods ${names.join(', ')} to be Ready again`, budget }, async () => {
    const { items } = await view.cluster.core.listNamespacedPod({ namespace })
    const found = items.filter(({ metadata }) => names.includes(metadata?.name ?? ''))
    const old = pods.flatMap(({ name, containerIds }) => {
      const pod = found.find(({ metadata }) => metadata?.name === name)
      return pod && containerIdsOf(pod).some((id) => containerIds.includes(id)) ? name : []
    })
    if (old.length > 0) return `not restarted yet: ${old.join(', ')}`
    return (
      found.filter((pod) => isPodReady(pod)).length === pods.length ||
      progressOf(found, pods.length)
    )
  })
}

function containerIdsOf(pod: V1Pod): string[] {
  return (pod.status?.containerStatuses ?? []).flatMap(({ containerID }) => containerID ?? [])
}
