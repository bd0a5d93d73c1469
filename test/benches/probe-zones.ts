import type { FaultContext } from '../../lib/faults/fault.ts'
import type { InstanceParams } from '../../lib/faults/instance-plan.ts'
import type { Zone } from '../../lib/base/model/target.ts'

/** The nodes of zones, as parameters of faults that hit instances. */
export function nodesOf(...zones: readonly Zone[]): InstanceParams {
  return {
    subject: `zone/${zones.map(({ name }) => name).join(',')}`,
    nodes: zones.flatMap(({ nodes }) => nodes),
  }
}

/** The pod of the probe set that runs on one of these nodes. */
export async function podIn(
  { cluster, namespace }: Pick<FaultContext, 'cluster' | 'namespace'>,
  { nodes }: Pick<Zone, 'nodes'>,
): Promise<string> {
  const { items } = await cluster.core.listNamespacedPod({ namespace })
  const pod = items.find(({ spec }) => nodes.some((node) => node.name === spec?.nodeName))
  if (pod?.metadata?.name) return pod.metadata.name
  const names = nodes.map(({ name }) => name).join(', ')
  throw new Error(`No pod of the probe set is on ${names}.`)
}
