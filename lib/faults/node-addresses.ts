import type { Cluster } from '../cluster/kube/client/cluster.ts'
import { readNodes } from '../cluster/kube/node-state.ts'

/** Both lists are sorted, and no address is in both. */
export interface NodeAddresses {
  readonly ofNodes: readonly string[]
  readonly ofPods: readonly string[]
}

/** The addresses of nodes and their pods. Many network plug-ins ignore a node's `podCIDR`. */
export async function addressesOn(
  cluster: Cluster,
  names: readonly string[],
): Promise<NodeAddresses> {
  const ofNodes = (await readNodes(cluster, names))
    .flatMap(({ status }) => status?.addresses ?? [])
    .flatMap(({ type, address }) => (type.endsWith('IP') ? address : []))
  const ofPods = await podAddressesOn(cluster, names, ofNodes)
  return { ofNodes: ofNodes.toSorted(), ofPods }
}

/** @param ofNodes left out: a pod on the host's network has the address of its node */
export async function podAddressesOn(
  { core }: Cluster,
  names: readonly string[],
  ofNodes: readonly string[],
): Promise<string[]> {
  const lists = await Promise.all(
    // The address of a pod that has ended may belong to another one by now.
    names.map((name) =>
      core.listPodForAllNamespaces({
        fieldSelector: `spec.nodeName=${name},status.phase!=Succeeded,status.phase!=Failed`,
      }),
    ),
  )
  const all = lists
    .flatMap(({ items }) => items)
    .flatMap(({ status }) => (status?.podIPs ?? []).map(({ ip }) => ip))
  return [...new Set(all)].filter((address) => !ofNodes.includes(address)).toSorted()
}
