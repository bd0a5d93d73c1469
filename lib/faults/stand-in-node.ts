import type { V1Node, V1Pod } from '@kubernetes/client-node'
import { instanceIdOf, nodeProblems } from '../cluster/kube/node-state.ts'
import { ZONE_LABEL } from '../cluster/kube/volume-affinity.ts'
import { podsOn, roomBeside, takenBy } from '../cluster/scheduling/room.ts'
import type { FaultView } from './fault.ts'
import type { TargetInstance } from './instance-plan.ts'

/**
 * Whether another member of the group in the instance's zone can take over its pods with volumes.
 * Those can't leave the zone, so they would otherwise depend on where the group launches.
 *
 * @param members the instance ids of the group's members in that zone
 */
export async function hasStandIn(
  { cluster: { core } }: Pick<FaultView, 'cluster'>,
  { id, node, zone }: Pick<TargetInstance, 'id' | 'node' | 'zone'>,
  members: readonly string[],
): Promise<boolean> {
  const podsOf = async (name = ''): Promise<V1Pod[]> =>
    (await core.listPodForAllNamespaces({ fieldSelector: `spec.nodeName=${name}` })).items
  const { items } = await core.listNode({ labelSelector: `${ZONE_LABEL}=${zone}` })
  const lost = items.find(({ metadata }) => metadata?.name === node)
  if (!lost) return false
  const moving = podsOn(lost, await podsOf(node)).filter((pod) => hasClaim(pod))
  for (const other of items) {
    const otherId = instanceIdOf(other) ?? id
    if (otherId === id || !members.includes(otherId)) continue
    if (takesOver(other, await podsOf(other.metadata?.name), lost, moving)) return true
  }
  return false
}

/** A node with volumes of its own doesn't count, because replicas often refuse to share a node. */
export function takesOver(
  node: V1Node,
  pods: readonly V1Pod[],
  lost: V1Node,
  moving: readonly V1Pod[],
): boolean {
  const hasOwnTaint = (node.spec?.taints ?? []).some(
    ({ key, effect }) =>
      effect !== 'PreferNoSchedule' && !lost.spec?.taints?.some((taint) => taint.key === key),
  )
  if (nodeProblems(node).length > 0 || node.spec?.unschedulable || hasOwnTaint) return false
  const there = podsOn(node, pods)
  if (there.some((pod) => hasClaim(pod))) return false
  return moving.every((pod, index) =>
    roomBeside(node, takenBy([...there, ...moving.slice(0, index)]), pod).every(
      ({ asked, free }) => asked <= free,
    ),
  )
}

function hasClaim({ spec }: V1Pod): boolean {
  return (spec?.volumes ?? []).some(({ persistentVolumeClaim }) => persistentVolumeClaim)
}
