import { networkInterfaces } from 'node:os'
import { reachesNodes } from '../../../faults/reach.ts'
import { isPodOf } from '../../../cluster/kube/owned-pods.ts'
import { pathOf } from '../../../base/model/custom-fault.ts'
import type { Zone } from '../../../base/model/target.ts'
import type { ClusterFacts, Request } from '../facts.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import type { V1Pod } from '@kubernetes/client-node'

/** The addresses of this machine, or of the pod that zonefall runs in. */
export function ownAddresses(): string[] {
  return Object.values(networkInterfaces())
    .flatMap((addresses = []) => addresses)
    .filter(({ internal }) => !internal)
    .map(({ address }) => address)
}

/** The node on which zonefall runs, which is empty outside the cluster, and its pod if it has one. */
export function ownPlace(
  { nodes, pods }: Pick<ClusterFacts, 'nodes' | 'pods'>,
  own: readonly string[],
): { readonly node: string; readonly pod?: V1Pod | undefined } {
  const node = nodes.find(({ status }) =>
    status?.addresses?.some(({ address }) => own.includes(address)),
  )
  if (node) return { node: node.metadata?.name ?? '' }
  const pod = pods.find(({ status }) => status?.podIPs?.some(({ ip }) => own.includes(ip)))
  return { node: pod?.spec?.nodeName ?? '', pod }
}

/**
 * Refuses if the harness runs on a node that it would take down, because then nobody could undo the
 * fault.
 */
export function judgeHarness(
  { faults }: Request,
  facts: Pick<ClusterFacts, 'nodes' | 'pods'>,
  zones: readonly Zone[],
  own: readonly string[] = ownAddresses(),
): Refusal[] {
  if (!reachesNodes(faults)) return []
  const inScope = new Set(zones.flatMap((zone) => zone.nodes.map(({ name }) => name)))
  const { node: name, pod } = ownPlace(facts, own)
  if (!inScope.has(name)) return []
  const where = pod ? `, in pod ${pod.metadata?.namespace}/${pod.metadata?.name}` : ''
  return [
    {
      check: 'own place',
      text: `zonefall itself runs on node ${name}${where}. A fault may take that node down, and then nobody would bring it back.`,
      todo: 'Run it outside the cluster, or on a node of another group, and name the groups to break with --node-groups.',
    },
  ]
}

/** Refuses a custom fault that could take the harness's own pod away, or its DNS or network. */
export function judgeHarnessPatched(
  { pods, patched = [] }: Pick<ClusterFacts, 'pods' | 'patched'>,
  own: readonly string[] = ownAddresses(),
): Refusal[] {
  const ours = pods.filter(({ status }) => status?.podIPs?.some(({ ip }) => own.includes(ip)))
  return patched
    .filter(({ ref, found }) =>
      ours.some((pod) => ref.namespace === 'kube-system' || (found && isPodOf(pod, found))),
    )
    .map(({ fault, ref }) => ({
      check: 'own place',
      text: `zonefall itself runs in this cluster, and may depend on ${pathOf(ref)}. Then nobody could undo the fault ${fault}.`,
      todo: 'Run it outside the cluster.',
    }))
}
