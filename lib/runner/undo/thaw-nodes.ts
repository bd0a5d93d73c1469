import { setTimeout as delay } from 'node:timers/promises'
import type { V1DeleteOptions } from '@kubernetes/client-node'
import type { UndoOf } from '../../base/model/journal.ts'
import { isMomentary, pollOrLast } from '../../base/std/poll.ts'
import { type Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'
import { awaitHeartbeats, readHeartbeats } from '../../cluster/kube/node-heartbeat.ts'
import { awaitNodesUsable, readNodes } from '../../cluster/kube/node-state.ts'
import type { UndoTools } from './tools.ts'

/** The API server waits up to 30 s for a webhook that is silent. */
const EVICT_AFTER_MS = 2000

/**
 * Deletes the pods that froze nodes or cut them off, without a grace period. Their programs then
 * bring the nodes back. Ignores nodes that no longer exist.
 */
export async function thawNodes(undo: UndoOf<'thaw-nodes'>, tools: UndoTools): Promise<void> {
  const { pods, nodesStayReady } = undo
  const { cluster, signal } = tools
  if (nodesStayReady && (await endPrograms(undo, tools))) return
  const before = await readHeartbeats(cluster)
  await removePods(cluster, undo, { gracePeriodSeconds: 0 })
  const found = await readNodes(
    cluster,
    pods.map(({ node }) => node),
  )
  const nodes = found.map(({ metadata }) => metadata?.name ?? '')
  await awaitHeartbeats(cluster, nodes, before, signal)
  await awaitNodesUsable(cluster, nodes, signal)
}

/**
 * Deletes the pods with their grace period. Without it, a kubelet that is in touch would kill a
 * program two seconds later, whether or not it has removed its rules.
 *
 * @returns false if a pod stays, for example because its node is down
 */
async function endPrograms(
  undo: UndoOf<'thaw-nodes'>,
  { cluster, signal }: UndoTools,
): Promise<boolean> {
  const { namespace, pods } = undo
  await removePods(cluster, undo)
  const left = await pollOrLast(
    { what: 'the pods that drop packets to end', budget: 'stateVisible', signal },
    async () => {
      const { items } = await cluster.core.listNamespacedPod({ namespace })
      return pods.filter(({ pod }) => items.some(({ metadata }) => metadata?.name === pod))
    },
    ({ length }) => length === 0,
  )
  return left.length === 0
}

/**
 * Deletes the pods of programs. A webhook for deletions may be on the very nodes that they keep away.
 * So a pod whose deletion doesn't get through is evicted, which is another kind of request.
 */
async function removePods(
  { core }: Cluster,
  { namespace, pods }: UndoOf<'thaw-nodes'>,
  options: Pick<V1DeleteOptions, 'gracePeriodSeconds'> = {},
): Promise<void> {
  const remove = async (name: string): Promise<void> => {
    const deleting = orAbsent(core.deleteNamespacedPod({ namespace, name, ...options }))
    const isDeleted = deleting.then(
      () => true,
      (error: unknown) => (isMomentary(error) ? false : Promise.reject(error)),
    )
    if (await Promise.race([isDeleted, delay(EVICT_AFTER_MS, false, { ref: false })])) return
    const body = { metadata: { namespace, name }, deleteOptions: options }
    const evicting = orAbsent(core.createNamespacedPodEviction({ namespace, name, body }))
    await Promise.any([deleting, evicting]).catch(() => deleting)
  }
  await Promise.all(pods.map(({ pod }) => remove(pod)))
}
