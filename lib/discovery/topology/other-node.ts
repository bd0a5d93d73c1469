import type { V1Node, V1PersistentVolume, V1Pod } from '@kubernetes/client-node'
import { expectedReasons, IN_WORDS } from '../../cluster/scheduling/expected-reasons.ts'
import { roomBeside } from '../../cluster/scheduling/room.ts'
import { isSelected, zoneOfNode } from '../../cluster/kube/volume-affinity.ts'
import type { NodeIndex } from './node-index.ts'

/**
 * The reason why no other node could take a pod if its own node were lost, as a part of a sentence.
 * Undefined if another node could, or if the pod has no node. Only the pods on each single node are
 * considered, and no rules about several nodes, such as those that spread pods.
 */
export function whyNoOtherNode(
  pod: V1Pod,
  volumes: readonly V1PersistentVolume[],
  index: NodeIndex,
): string | undefined {
  const own = index.named(pod.spec?.nodeName)
  if (own === undefined) return undefined
  const { node, refusals } = findNode(pod, volumes, index, (other) => other !== own)
  if (node) return undefined
  if (refusals !== '') return `the other nodes that its volumes allow have ${refusals}`
  const zone = zoneOfNode(own)
  return zone !== undefined && index.inZone(zone).length === 1
    ? `${zone} has no other node`
    : 'its volumes or its node selector allow no other node'
}

/** The first node that could take a pod, or else what the allowed nodes have: `no room (2)`. */
export function findNode(
  pod: V1Pod,
  volumes: readonly V1PersistentVolume[],
  index: NodeIndex,
  isLeft: (node: V1Node) => boolean,
): { readonly node?: V1Node; readonly refusals: string } {
  const alone = withoutCompany(pod)
  const counts = new Map<string, number>()
  for (const node of index.admittedBy(volumes)) {
    if (!isLeft(node) || !isSelected(node, pod)) continue
    const { pods, taken } = index.loadOf(node)
    const isFull = roomBeside(node, taken, pod).some(({ asked, free }) => asked > free)
    const reason = isFull
      ? 'insufficient-resources'
      : expectedReasons({ pod: alone, volumes: [], nodes: [node], pods })[0]?.admissible[0]
    if (reason === undefined) return { node, refusals: '' }
    const words = isFull ? 'no room' : (IN_WORDS[reason] ?? reason)
    counts.set(words, (counts.get(words) ?? 0) + 1)
  }
  return { refusals: [...counts].map(([words, count]) => `${words} (${count})`).join(', ') }
}

/** The same pod without the rules that one node can't answer: to be near others, and to spread. */
function withoutCompany(pod: V1Pod): V1Pod {
  if (!pod.spec?.affinity?.podAffinity && !pod.spec?.topologySpreadConstraints) return pod
  const alone = structuredClone(pod)
  delete alone.spec?.affinity?.podAffinity
  delete alone.spec?.topologySpreadConstraints
  return alone
}
