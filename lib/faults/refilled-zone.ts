import type { V1Node } from '@kubernetes/client-node'
import { nodePoolOf } from '../cluster/kube/autoscalers.ts'
import { isNodeReady } from '../cluster/kube/node-state.ts'
import { zoneOfNode } from '../cluster/kube/volume-affinity.ts'
import type { FaultContext } from './fault.ts'

/**
 * Says that Karpenter has added a node to a pool in its lost zone. No program on the old nodes
 * reaches it, so pods can work there again, which a real loss of the zone would not allow.
 */
export function whyRefilled(all: readonly V1Node[], lost: readonly V1Node[]): string | undefined {
  const added = all.filter((node) => isNodeReady(node) && lost.some((old) => replaces(node, old)))
  if (added.length === 0) return undefined
  const names = added.map(({ metadata }) => metadata?.name).join(', ')
  return `Karpenter added ${names} to the lost zone during the fault, so the zone was partly back.`
}

/** `whyRefilled`, for the nodes that the cluster has now. */
export async function refilledEarly(
  { cluster }: Pick<FaultContext, 'cluster'>,
  lost: readonly string[],
): Promise<string | undefined> {
  const { items } = await cluster.core.listNode()
  return whyRefilled(
    items,
    items.filter(({ metadata }) => lost.includes(metadata?.name ?? '')),
  )
}

function replaces(node: V1Node, old: V1Node): boolean {
  const pool = nodePoolOf(node)
  const lostAt = old.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime
  const madeAt = node.metadata?.creationTimestamp
  if (pool === undefined || !lostAt || !madeAt) return false
  return pool === nodePoolOf(old) && zoneOfNode(node) === zoneOfNode(old) && madeAt >= lostAt
}
