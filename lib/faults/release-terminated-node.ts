import type { V1Pod } from '@kubernetes/client-node'
import { orAbsent, statusOf } from '../cluster/kube/client/cluster.ts'
import { instanceIdOf } from '../cluster/kube/node-state.ts'
import { NOTICE } from '../base/model/timeline.ts'
import type { FaultContext } from './fault.ts'
import { podsOn, type TargetInstance } from './instance-plan.ts'
import { taintOutOfService } from './out-of-service.ts'

/**
 * Follows the runbook for a dead node, so that Kubernetes doesn't wait six minutes before it
 * detaches the node's volumes. Call it only once the instance is terminated and can't write any more.
 * It sets the taint `out-of-service`, and deletes the pods of the run's namespace by force.
 *
 * The taint alone would not do. Kubernetes deletes such a node's pods only once it is NotReady.
 * Seconds later, the cloud controller removes the Node, and the taint with it.
 *
 * @returns journal ids of the changes to undo
 */
export async function releaseTerminatedNode(
  context: FaultContext,
  { id, node }: TargetInstance,
): Promise<string[]> {
  const { cluster, namespace, events } = context
  const pods = await podsOn({ cluster, namespace }, [{ node }])
  const found = await orAbsent(cluster.core.readNode({ name: node }))
  // A replacement that gets the same address has the same name.
  if (found && instanceIdOf(found) !== id) return []
  const changes = found ? [await taintOutOfService(context, node)] : []
  if (!found) {
    events.emit({
      kind: NOTICE,
      text: `Node ${node} was removed before it could be marked out of service. Kubernetes may wait 6 minutes before it detaches its volumes.`,
    })
  }
  for (const pod of pods) await deleteByForce(context, pod)
  return changes
}

/** Deletes a pod of the run's namespace without waiting for its kubelet. */
export async function deleteByForce(
  { cluster, namespace, log }: FaultContext,
  { metadata: { name = '', uid = '' } = {} }: V1Pod,
): Promise<void> {
  const body = { preconditions: { uid }, gracePeriodSeconds: 0 }
  await log.change({ action: `delete pod ${name} (${uid}) by force`, undo: { kind: 'none' } }, () =>
    orAbsent(cluster.core.deleteNamespacedPod({ namespace, name, body })).catch(
      (error: unknown) => {
        // Its successor already has the name.
        if (statusOf(error) !== 409) throw error
      },
    ),
  )
}
