import type { V1EndpointSlice } from '@kubernetes/client-node'
import type { Cluster } from '../../kube/cluster.ts'

/** Where the Services of a namespace lead. For those without a selector, nothing else tells. */
export async function readSlices(cluster: Cluster, namespace: string): Promise<V1EndpointSlice[]> {
  return (await cluster.discovery.listNamespacedEndpointSlice({ namespace })).items
}
