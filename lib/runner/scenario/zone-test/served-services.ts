import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'
import { isSubset } from '../../../cluster/manifests/workload/selectors.ts'

/**
 * The names of the Services that lead to a Ready pod.
 *
 * @param lostNodes their pods don't count, also if Kubernetes hasn't noticed their loss yet
 */
export async function servedServices(
  { core }: Cluster,
  namespace: string,
  lostNodes: readonly string[] = [],
): Promise<string[]> {
  const { items: services } = await core.listNamespacedService({ namespace })
  const { items: pods } = await core.listNamespacedPod({ namespace })
  const labels = pods
    .filter((pod) => isPodReady(pod) && !lostNodes.includes(pod.spec?.nodeName ?? ''))
    .map(({ metadata }) => metadata?.labels ?? {})
  return services
    .filter(({ spec }) => labels.some((own) => spec?.selector && isSubset(spec.selector, own)))
    .map(({ metadata }) => metadata?.name ?? '')
}
