import type { FaultContext } from '../../lib/faults/fault.ts'
import { applyObjects } from '../../lib/cluster/manifests/apply.ts'
import { loadManifests } from '../../lib/cluster/manifests/manifests.ts'
import { isPodReady } from '../../lib/cluster/kube/pod-state.ts'
import { until } from '../../lib/base/std/poll.ts'
import type { ScenarioControl } from '../../lib/runner/worker/conduct.ts'
import { placeManifests } from '../../lib/cluster/manifests/transform/place-manifests.ts'

/**
 * Deploys the set of `manifests/cassandra.yaml`, which starts quickly, and waits until it exists.
 */
export async function deployCalls({ run }: ScenarioControl): Promise<void> {
  const { namespace } = run.target
  const manifests = await loadManifests(run.options.manifests['cassandra'] ?? '')
  await applyObjects(run.cluster, run.journal, placeManifests(manifests, run.target, run.id), {
    namespace,
    scope: 'scenario',
  })
  await callsReady({ cluster: run.cluster, namespace })
}

/** Waits until all three pods are Ready. */
export async function callsReady({
  cluster,
  namespace,
}: Pick<FaultContext, 'cluster' | 'namespace'>): Promise<void> {
  await until({ what: 'three pods to be Ready', budget: 'statefulSetReady' }, async () => {
    const { items } = await cluster.core.listNamespacedPod({
      namespace,
      labelSelector: 'app=calls',
    })
    const ready = items.filter((pod) => isPodReady(pod)).length
    return ready === 3 || `${ready} Ready`
  })
}
