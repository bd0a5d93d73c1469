import type { KubernetesObject } from '@kubernetes/client-node'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import { type Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'

/** What an operator may leave of a database. The workloads come first, because their pods write to the others. */
const KINDS = [
  ['apps/v1', 'StatefulSet'],
  ['apps/v1', 'Deployment'],
  ['batch/v1', 'CronJob'],
  ['batch/v1', 'Job'],
  ['v1', 'Pod'],
  ['v1', 'Service'],
  ['v1', 'Endpoints'],
  ['v1', 'ConfigMap'],
  ['v1', 'Secret'],
  ['policy/v1', 'PodDisruptionBudget'],
] as const

/** The objects of a namespace that no owner takes with it. Only for the lab, where a run may list all kinds. */
async function unownedObjects(
  { objects }: Cluster,
  namespace: string,
): Promise<KubernetesObject[]> {
  const found: KubernetesObject[] = []
  for (const [apiVersion, kind] of KINDS) {
    for (const { metadata } of (await objects.list(apiVersion, kind, namespace)).items)
      if (metadata && !metadata.ownerReferences?.length) found.push({ apiVersion, kind, metadata })
  }
  return found
}

/** What a later clean-up of this namespace must spare. */
export async function presentUids(cluster: Cluster, namespace: string): Promise<string[]> {
  const { items: claims } = await cluster.core.listNamespacedPersistentVolumeClaim({ namespace })
  return [...claims, ...(await unownedObjects(cluster, namespace))].flatMap(
    ({ metadata }) => metadata?.uid ?? [],
  )
}

/**
 * Deletes what an operator has left in a namespace that stays. The run's own objects have their own undos.
 *
 * @param spared the uids of the objects that were there before the database
 */
export async function deleteLeftovers(
  cluster: Cluster,
  namespace: string,
  spared: readonly string[],
): Promise<void> {
  for (const object of await unownedObjects(cluster, namespace)) {
    const { uid = '', name = '', labels } = object.metadata ?? {}
    const isOfRun = labels?.[RUN_LABEL] !== undefined && name.startsWith('zonefall-')
    if (isOfRun || spared.includes(uid)) continue
    await orAbsent(
      cluster.objects.delete(object, undefined, undefined, undefined, undefined, 'Background'),
    )
  }
}
