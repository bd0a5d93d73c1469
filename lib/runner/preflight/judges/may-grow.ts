import type { V1Node, V1NodeSelectorRequirement, V1Pod } from '@kubernetes/client-node'
import type { GrowingGroup } from '../../../base/model/target.ts'
import { isMemberOf } from '../../../cluster/kube/autoscalers.ts'
import type { NodePool } from '../../../cluster/kube/node-pools.ts'
import { meets } from '../../../cluster/kube/volume-affinity.ts'
import { selectionOf } from '../../../cluster/manifests/transform/in-scope.ts'
import { shortagesOf } from '../../../cluster/scheduling/room.ts'
import { lastingTaints, toleratesAll } from '../../../cluster/scheduling/taints.ts'
import { groupOfPool } from '../../../cluster/targets/growth.ts'

/** Karpenter and the kubelet set labels of these domains, although the NodePool doesn't name them. */
const WELL_KNOWN = /^([-\w.]+\.)?(kubernetes\.io|k8s\.io|k8s\.aws|karpenter\.sh|aws\.com)\//

/** Whether a new node of this group might take a pod. */
export function maySuit(
  group: GrowingGroup,
  pod: V1Pod,
  nodes: readonly V1Node[],
  pools: readonly NodePool[],
): boolean {
  const pool = pools.find((one) => groupOfPool(one) === group.name)
  const selects = (allows: (one: V1NodeSelectorRequirement) => boolean): boolean =>
    selectionOf(pod).some((term) => term.every(allows))
  if (pool) return selects((one) => mayMeet(pool, one))
  // The new nodes of a node group are like its present ones.
  const members = nodes.filter((node) => isMemberOf(group, node))
  return (
    members.length === 0 ||
    members.some(
      (node) =>
        selects((one) => meets(node.metadata?.labels ?? {}, one)) &&
        toleratesAll(pod, { spec: { taints: lastingTaints(node) } }) &&
        (node.status?.allocatable === undefined || shortagesOf(node, [], pod).length === 0),
    )
  )
}

function mayMeet({ labels, requirements }: NodePool, wanted: V1NodeSelectorRequirement): boolean {
  const { key } = wanted
  const own = requirements.filter((one) => one.key === key)
  if (key in labels || (own.length === 0 && !WELL_KNOWN.test(key))) return meets(labels, wanted)
  const values = [...own, wanted].find(({ operator }) => operator === 'In')?.values
  return (
    values?.some((value) => [...own, wanted].every((one) => meets({ [key]: value }, one))) ?? true
  )
}
