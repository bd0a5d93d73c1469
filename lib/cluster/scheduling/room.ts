import type { V1Node, V1Pod, V1PodSpec } from '@kubernetes/client-node'
import { type Amounts, amountOf, requestsOf } from './pod-requests.ts'

/** Pods that are deployed together and spread over all zones. */
export interface Ring {
  readonly replicas: number
  readonly pod: V1PodSpec
}

/** A resource of which a node has less than a pod requests. The units are those of `Amounts`. */
export interface Shortage {
  readonly resource: string
  readonly asked: number
  /** The amount that the existing pods leave. */
  readonly free: number
  /** The amount without any pod. */
  readonly allocatable: number
}

/**
 * The number of rings that fit on the nodes, beside the existing pods. It compares the pods'
 * requests with the nodes' free resources. Each zone gets its share of a ring's pods. Cordoned
 * nodes have no room.
 *
 * @param zones the nodes of each zone
 * @param pods all pods of the cluster
 */
export function ringsThatFit(
  zones: readonly (readonly V1Node[])[],
  pods: readonly V1Pod[],
  { replicas, pod: spec }: Ring,
): number {
  const perZone = Math.ceil(replicas / Math.max(1, zones.length))
  const pod = { spec }
  return Math.min(
    ...zones.map((nodes) => {
      const free = nodes.reduce((sum, node) => sum + podsThatFit(node, pods, pod), 0)
      return Math.floor(free / perZone)
    }),
  )
}

/** The processors that all pods of a ring request together. */
export function cpusOf({ replicas, pod: spec }: Ring): number {
  return (replicas * (requestsOf({ spec }).get('cpu') ?? 0)) / 1000
}

/**
 * The resources that a node has too little of for a pod, beside the existing pods; empty when the
 * pod fits.
 */
export function shortagesOf(node: V1Node, pods: readonly V1Pod[], pod: V1Pod): Shortage[] {
  return roomOn(node, pods, pod).filter(({ asked, free }) => asked > free)
}

/**
 * Pods that take a node's room now, or soon will.
 *
 * @param except the pod that looks for room, which doesn't count
 */
export function podsOn(node: V1Node, pods: readonly V1Pod[], except?: V1Pod): V1Pod[] {
  const name = node.metadata?.name
  const uid = except?.metadata?.uid
  return pods.filter(({ metadata, spec, status }) => {
    if (uid !== undefined && metadata?.uid === uid) return false
    if (status?.phase === 'Succeeded' || status?.phase === 'Failed') return false
    if (spec?.nodeName !== undefined) return spec.nodeName === name
    // Other pods were evicted to make room for this one, or its volume is being made for this node.
    return (
      status?.nominatedNodeName === name && (spec?.priority ?? 0) >= (except?.spec?.priority ?? 0)
    )
  })
}

/**
 * Groups pods by their nodes, so that a question about each node doesn't search all pods again.
 *
 * @returns `podsOn` for these pods
 */
export function groupByNode(pods: readonly V1Pod[], except?: V1Pod): (node: V1Node) => V1Pod[] {
  const groups = Map.groupBy(
    pods,
    ({ spec, status }) => spec?.nodeName ?? status?.nominatedNodeName,
  )
  return (node) => podsOn(node, groups.get(node.metadata?.name) ?? [], except)
}

function podsThatFit(node: V1Node, pods: readonly V1Pod[], pod: V1Pod): number {
  if (node.spec?.unschedulable === true) return 0
  const rooms = roomOn(node, pods, pod).map(({ asked, free }) => Math.floor(free / asked))
  return Math.max(0, Math.min(...rooms))
}

/**
 * A node's amount of each resource that a pod requests, and the number of pods that it can take.
 */
export function roomOn(node: V1Node, pods: readonly V1Pod[], pod: V1Pod): Shortage[] {
  return roomBeside(node, takenBy(podsOn(node, pods, pod)), pod)
}

/** The sum of the pods' requests. `pods` is their number. */
export function takenBy(pods: readonly V1Pod[]): Amounts {
  const sum = new Map([['pods', pods.length]])
  for (const [resource, amount] of pods.flatMap((pod) => [...requestsOf(pod)])) {
    sum.set(resource, (sum.get(resource) ?? 0) + amount)
  }
  return sum
}

/**
 * The same as `roomOn`, for a sum of requests that is already known. Computing the sum is most of
 * the work.
 */
export function roomBeside(node: V1Node, taken: Amounts, pod: V1Pod): Shortage[] {
  const asked = [...requestsOf(pod)].filter(([, amount]) => amount > 0)
  return [['pods', 1] as const, ...asked].map(([resource, amount]) => {
    const allocatable = amountOf(resource, node.status?.allocatable?.[resource])
    return { resource, asked: amount, free: allocatable - (taken.get(resource) ?? 0), allocatable }
  })
}
