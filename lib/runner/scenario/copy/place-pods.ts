import { PatchStrategy, setHeaderOptions, type V1Pod, type V1Taint } from '@kubernetes/client-node'
import { type Cluster, statusOf } from '../../../cluster/kube/client/cluster.ts'
import { claimsOf } from '../../../cluster/kube/pod-state.ts'
import { toleratesAll } from '../../../cluster/scheduling/taints.ts'
import { isAlive, type Seats } from './seats.ts'

/** By this annotation, a scheduler tells the provisioner where to make a claim's volume. */
const SELECTED_NODE = 'volume.kubernetes.io/selected-node'
const MERGE = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)

/**
 * Does the scheduler's work for the waiting pods that have a seat, and lets all others past the taint
 * that holds them back. Call it repeatedly.
 *
 * @param seats by namespace
 */
export async function placeWaitingPods(
  cluster: Cluster,
  seats: ReadonlyMap<string, Seats>,
  taint: V1Taint,
): Promise<void> {
  const { items } = await cluster.core.listPodForAllNamespaces({ fieldSelector: 'spec.nodeName=' })
  for (const pod of items.filter((one) => isAlive(one) && !one.spec?.schedulingGates?.length)) {
    const own = seats.get(pod.metadata?.namespace ?? '')
    try {
      if (!own || (await seat(cluster, pod, own)) === 'no-seat') await letPass(cluster, pod, taint)
    } catch (error) {
      // The pod has changed, or its claim doesn't exist yet.
      if (![404, 409].includes(statusOf(error) ?? 0)) throw error
    }
  }
}

async function seat(
  { core }: Cluster,
  pod: V1Pod,
  seats: Seats,
): Promise<'bound' | 'waits' | 'no-seat'> {
  const { namespace = '', name = '', uid = '' } = pod.metadata ?? {}
  const ephemeral = (pod.spec?.volumes ?? []).flatMap((one) =>
    one.ephemeral ? `${name}-${one.name}` : [],
  )
  const claims = await Promise.all(
    [...claimsOf(pod), ...ephemeral].map((claim) =>
      core.readNamespacedPersistentVolumeClaim({ namespace, name: claim }),
    ),
  )
  const node = seats.nodeFor(pod, claims, (await core.listNamespacedPod({ namespace })).items)
  if (node === undefined) return 'no-seat'
  const unbound = claims.filter(({ status }) => status?.phase !== 'Bound')
  for (const { metadata } of unbound.filter((one) => !one.metadata?.annotations?.[SELECTED_NODE])) {
    const body = { metadata: { annotations: { [SELECTED_NODE]: node } } }
    await core.patchNamespacedPersistentVolumeClaim(
      { namespace, name: metadata?.name ?? '', body },
      MERGE,
    )
  }
  if (unbound.length > 0) return 'waits'
  const body = { metadata: { name, uid }, target: { kind: 'Node', name: node } }
  await core.createNamespacedPodBinding({ namespace, name, body })
  return 'bound'
}

async function letPass({ core }: Cluster, pod: V1Pod, taint: V1Taint): Promise<void> {
  if (toleratesAll(pod, { spec: { taints: [taint] } })) return
  const { namespace = '', name = '', resourceVersion } = pod.metadata ?? {}
  const tolerations = [...(pod.spec?.tolerations ?? []), taint]
  await core.patchNamespacedPod(
    { namespace, name, body: { metadata: { resourceVersion }, spec: { tolerations } } },
    MERGE,
  )
}
