import { PatchStrategy, setHeaderOptions, type V1Scale } from '@kubernetes/client-node'
import type { Cluster } from './client/cluster.ts'

/** Sets the number of replicas, as `kubectl scale` does. It doesn't wait for the pods. */
export function setReplicas(
  { apps }: Cluster,
  { namespace, name, replicas }: { namespace: string; name: string; replicas: number },
): Promise<V1Scale> {
  return apps.patchNamespacedStatefulSetScale(
    { namespace, name, body: { spec: { replicas } } },
    setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
  )
}
