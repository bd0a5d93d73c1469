import type { V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { ExistingBySetup, ExistingDatabase } from '../../base/model/existing-database.ts'

/** The namespaces of the running databases that a run tests. */
export function existingNamespaces(existing: ExistingBySetup = {}): string[] {
  return [...new Set(Object.values(existing).map(({ pods }) => pods.namespace))]
}

/** The servers, proxies and witnesses of a running database, without Jobs and evicted pods. */
export async function existingPods(
  { core }: Pick<Cluster, 'core'>,
  { pods, companions }: Pick<ExistingDatabase, 'pods' | 'companions'>,
): Promise<V1Pod[]> {
  const lists = await Promise.all(
    [pods, ...companions].map(({ selector: labelSelector }) =>
      core.listNamespacedPod({ namespace: pods.namespace, labelSelector }),
    ),
  )
  return lists
    .flatMap(({ items }) => items)
    .filter(({ spec }) => (spec?.restartPolicy ?? 'Always') === 'Always')
    .filter(({ status }) => !['Failed', 'Succeeded'].includes(status?.phase ?? ''))
}
