import type { V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { Database } from './databases.ts'
import { managementOf, nameOfOperator } from './management.ts'
import type { ClusterView } from './read-cluster.ts'
import { Surroundings } from './surroundings.ts'

/** The pods of these databases' operators in all namespaces, if no selector has found them. */
export async function readOperatorPods(
  { core }: Cluster,
  databases: readonly Database[],
  view: ClusterView,
): Promise<V1Pod[]> {
  const around = new Surroundings(view)
  const wanted = databases
    .flatMap((database) => managementOf(database, around)?.operator ?? [])
    .filter(({ workload }) => workload?.selector === undefined)
  if (wanted.length === 0) return []
  const { items: pods } = await core.listPodForAllNamespaces()
  const everywhere = new Surroundings({ ...view, sets: [], pods })
  return [...new Set(wanted)]
    .flatMap((operator) => everywhere.named(nameOfOperator(operator)))
    .filter(({ isStateful }) => !isStateful)
    .flatMap(({ members }) => members.flatMap(({ pod }) => pod ?? []))
}
