import type { V1Node, V1Pod, V1StatefulSet } from '@kubernetes/client-node'
import { expectedReasons, IN_WORDS, type NodeReasons } from './expected-reasons.ts'
import { requestsOf } from './pod-requests.ts'
import { groupByNode, roomOn, shortagesOf } from './room.ts'
import type { Reason } from './scheduler-explanation.ts'
import { lastingTaints, taintText, untolerated } from './taints.ts'
import { isSelected, meets, zoneOfNode } from '../kube/volume-affinity.ts'
import { selectionOf } from '../manifests/transform/in-scope.ts'
import { podNameOf } from '../manifests/workload/set-names.ts'

/** A pod that no node can take. */
export interface NoRoom {
  readonly pod: string
  /** One sentence. */
  readonly text: string
  /** The zone of its volumes, or else those in which it lacks only room. */
  readonly zones: readonly string[]
  /** Whether some node would take it if that node had more room. */
  readonly lacksOnlyRoom: boolean
  /** The nodes that it selects, and that are closed to it by a lasting taint. */
  readonly tainted: readonly V1Node[]
  /** Whether the pod can never run on these nodes, whatever else runs there. */
  readonly isForGood: boolean
}

/**
 * The pods of a StatefulSet that would find no node, with the reasons. The pods are placed one by
 * one, beside the existing ones.
 *
 * @param nodes all nodes that the scheduler has
 * @param pods all pods of the cluster
 * @param zoneOfVolumes the zone in which a pod's volumes will be made, if the scheduler doesn't choose it
 */
export function whyNoRoom(
  set: Pick<V1StatefulSet, 'kind' | 'metadata' | 'spec'>,
  nodes: readonly V1Node[],
  pods: readonly V1Pod[],
  zoneOfVolumes: (pod: string) => string | undefined = () => undefined,
): NoRoom[] {
  const { replicas = 1, ordinals, template } = set.spec ?? {}
  const names = { statefulSet: set.metadata?.name ?? '', firstOrdinal: ordinals?.start ?? 0 }
  const placed = [...pods]
  return Array.from({ length: replicas }).flatMap((_, i) => {
    const { kind = 'StatefulSet' } = set
    const name = kind === 'StatefulSet' ? podNameOf(names, i) : `${kind} ${names.statefulSet}`
    const namespace = set.metadata?.namespace
    const labels = template?.metadata?.labels ?? {}
    const metadata = { name, labels, ...(namespace === undefined ? {} : { namespace }) }
    const spec = template?.spec ?? { containers: [] }
    const pod: V1Pod = { metadata, spec }
    const zone = zoneOfVolumes(name)
    const near = nodes.filter((node) => zone === undefined || zoneOfNode(node) === zone)
    const nearby = new Set(near.map((node) => node.metadata?.name))
    const reasons = expectedReasons({ pod, volumes: [], nodes, pods: placed }).filter(({ node }) =>
      nearby.has(node),
    )
    const open = near.filter((node) => reasonsOn(reasons, node).length === 0)
    const podsOn = groupByNode(placed, pod)
    const [roomiest] = open
      .map((node) => ({ node, left: leftOn(node, podsOn(node), pod) }))
      .toSorted((a, b) => b.left - a.left)
    const nodeName = roomiest?.node.metadata?.name
    if (nodeName !== undefined) {
      placed.push({ metadata, spec, status: { nominatedNodeName: nodeName } })
      return []
    }
    const never = whyNever(pod, near)
    const why = never ?? whyNotNow(pod, near, placed, reasons)
    const text = zone === undefined ? why : `${why} Its volume will be in ${zone}.`
    const full = near.filter((node) => reasonsOn(reasons, node).join() === 'insufficient-resources')
    const zones =
      zone === undefined ? [...new Set(full.flatMap((node) => zoneOfNode(node) ?? []))] : [zone]
    return [
      {
        pod: name,
        text,
        zones,
        lacksOnlyRoom: full.length > 0,
        tainted: near.filter((node) => barringTaints(pod, node).length > 0),
        isForGood: never !== undefined,
      },
    ]
  })
}

/**
 * The reason why none of these nodes can ever take a pod, even if they were empty; undefined when
 * one can. Taints and cordons don't count, because they may disappear. Nodes that haven't reported
 * their resources yet don't count, either.
 */
export function whyNever(pod: V1Pod, nodes: readonly V1Node[]): string | undefined {
  const name = pod.metadata?.name ?? ''
  const selected = nodes.filter((node) => isSelected(node, pod))
  if (selected.length === 0) {
    return nodes.length === 0
      ? `${name} has no node, because there is none.`
      : `${name} has no node: its node selector and affinity match none of the ${nodes.length}.${missingLabels(pod, nodes)}`
  }
  const mayFit = selected.some(
    (node) => node.status?.allocatable === undefined || shortagesOf(node, [], pod).length === 0,
  )
  if (mayFit) return undefined
  return lacking(pod, selected, [], '')
}

/** The reason why no node has room at the moment. */
export function whyNotNow(
  pod: V1Pod,
  nodes: readonly V1Node[],
  pods: readonly V1Pod[],
  reasons: readonly NodeReasons[],
): string {
  const full = nodes.filter((node) => reasonsOn(reasons, node)[0] === 'insufficient-resources')
  const taints = new Set(nodes.flatMap((node) => barringTaints(pod, node)))
  const closed =
    taints.size === 0 ? '' : ` It doesn't tolerate the taint ${[...taints].join(' or ')}.`
  if (full.length > 0) return lacking(pod, full, pods, ' free') + closed
  const counts = new Map<Reason, number>()
  for (const { admissible } of reasons) {
    const [first = 'unknown'] = admissible
    counts.set(first, (counts.get(first) ?? 0) + 1)
  }
  const why = [...counts].map(([reason, count]) => `${IN_WORDS[reason] ?? reason} (${count})`)
  return `${pod.metadata?.name ?? ''} has no node. The nodes are ruled out by ${why.join(', ')}.${closed}`
}

function barringTaints(pod: V1Pod, node: V1Node): string[] {
  const lasting = { spec: { taints: isSelected(node, pod) ? lastingTaints(node) : [] } }
  return untolerated(pod, lasting).map((taint) => taintText(taint))
}

/** A sentence about the labels that a pod selects and that no node has, or nothing. */
function missingLabels(pod: V1Pod, nodes: readonly V1Node[]): string {
  const unmet = selectionOf(pod)
    .flat()
    .filter((one) => !nodes.some(({ metadata }) => meets(metadata?.labels ?? {}, one)))
    .map(({ key, operator, values = [] }) =>
      operator === 'In' ? `${key}=${values.join(' or ')}` : [key, operator, ...values].join(' '),
    )
  return unmet.length === 0 ? '' : ` None has the label ${[...new Set(unmet)].join(', ')}.`
}

/**
 * A sentence about the resource that all these nodes have too little of, with the amount of the
 * node that has the most.
 */
function lacking(
  pod: V1Pod,
  nodes: readonly V1Node[],
  pods: readonly V1Pod[],
  free: '' | ' free',
): string {
  const name = pod.metadata?.name ?? ''
  const shortages = nodes.map((node) => shortagesOf(node, pods, pod))
  const [common] = (shortages[0] ?? []).filter(({ resource }) =>
    shortages.every((ofNode) => ofNode.some((one) => one.resource === resource)),
  )
  if (!common) {
    const asked = [...requestsOf(pod)].filter(([resource]) =>
      shortages.some((ofNode) => ofNode.some((one) => one.resource === resource)),
    )
    const texts = asked.map(([resource, amount]) => inWords(resource, amount, Math.ceil))
    return `${name} asks for ${texts.join(' and ')}, and no node has all of that${free}.`
  }
  const { resource, asked } = common
  if (resource === 'pods') return `${name} has no node: each has as many pods as it takes.`
  const most = Math.max(
    0,
    ...shortages.flatMap((ofNode) =>
      ofNode.filter((one) => one.resource === resource).map(({ free }) => free),
    ),
  )
  const left = most === 0 ? 'none' : inWords(resource, most, Math.floor, '')
  return `${name} asks for ${inWords(resource, asked, Math.ceil)}, and the roomiest node that may take it has ${left}${free}.`
}

const GIB = 2 ** 30
const MIB = 2 ** 20

/**
 * An amount in words, such as `4 GiB of memory`. The rounding never makes a request look as if it
 * fit.
 */
function inWords(
  resource: string,
  amount: number,
  round: (value: number) => number,
  what = ` of ${resource}`,
): string {
  if (resource === 'cpu') return `${amount / 1000} ${amount === 1000 ? 'processor' : 'processors'}`
  if (!/^(memory|ephemeral-storage|hugepages-.*)$/.test(resource)) return `${amount}${what}`
  return amount < GIB
    ? `${round(amount / MIB)} MiB${what}`
    : `${round((amount / GIB) * 10) / 10} GiB${what}`
}

function reasonsOn(reasons: readonly NodeReasons[], node: V1Node): readonly Reason[] {
  return reasons.find((one) => one.node === node.metadata?.name)?.admissible ?? []
}

/** The share of the scarcest resource that is left when the pod runs on the node. */
function leftOn(node: V1Node, pods: readonly V1Pod[], pod: V1Pod): number {
  return Math.min(
    ...roomOn(node, pods, pod).map(({ free, asked, allocatable }) => (free - asked) / allocatable),
  )
}
