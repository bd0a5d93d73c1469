import type {
  V1LabelSelector,
  V1Node,
  V1Pod,
  V1PodAffinityTerm,
  V1TopologySpreadConstraint,
} from '@kubernetes/client-node'
import { groupByNode } from './room.ts'
import { toleratesAll } from './taints.ts'
import { isSelected, meets } from '../kube/volume-affinity.ts'

/** The facts that decide whether a pod can run near other pods. */
export interface Neighbourhood {
  readonly pod: V1Pod
  readonly nodes: readonly V1Node[]
  readonly pods: readonly V1Pod[]
}

/** Whether a rule keeps a pod off a node. All that is the same for each node is worked out before. */
export type NodeTest = (node: V1Node) => boolean

/**
 * Tells whether a pod on a node would break a constraint on the spread of pods. Rules:
 * kubernetes/pkg/scheduler/framework/plugins/podtopologyspread/filtering.go.
 */
export function spreadTest({ pod, nodes, pods }: Neighbourhood): NodeTest {
  const constraints = (pod.spec?.topologySpreadConstraints ?? []).filter(
    ({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule',
  )
  const counted = nodes.filter((one) =>
    constraints.every(({ topologyKey }) => has(one, topologyKey)),
  )
  const podsOn = groupByNode(pods, pod)
  const tests = constraints.map((constraint): NodeTest => {
    const { topologyKey, maxSkew, minDomains = 1 } = constraint
    const matches = (one: V1Pod): boolean => isSpreadWith(one, pod, constraint)
    const counts = new Map<string, number>()
    for (const one of counted.filter((other) => isCounted(other, pod, constraint))) {
      const domain = domainOf(one, topologyKey)
      const there = podsOn(one).filter(
        (other) => other.metadata?.deletionTimestamp === undefined && matches(other),
      )
      counts.set(domain, (counts.get(domain) ?? 0) + there.length)
    }
    const fewest = counts.size < minDomains ? 0 : Math.min(...counts.values())
    return (node) => {
      if (!has(node, topologyKey)) return true
      const here = counts.get(domainOf(node, topologyKey)) ?? 0
      return here + (matches(pod) ? 1 : 0) - fewest > maxSkew
    }
  })
  return (node) => tests.some((breaks) => breaks(node))
}

function isCounted(
  node: V1Node,
  pod: V1Pod,
  { nodeAffinityPolicy = 'Honor', nodeTaintsPolicy = 'Ignore' }: V1TopologySpreadConstraint,
): boolean {
  return (
    (nodeAffinityPolicy !== 'Honor' || isSelected(node, pod)) &&
    (nodeTaintsPolicy !== 'Honor' || toleratesAll(pod, node))
  )
}

function isSpreadWith(other: V1Pod, pod: V1Pod, constraint: V1TopologySpreadConstraint): boolean {
  return (
    other.metadata?.namespace === pod.metadata?.namespace &&
    !countsNoPods(constraint, pod.metadata?.labels ?? {}) &&
    hasLabelsOf(other, pod, constraint)
  )
}

/**
 * Whether the selector of a spread constraint is empty, even with the keys that it takes from its pod's
 * labels. The scheduler then counts no pods, although the same selector in an affinity means all pods.
 */
export function countsNoPods(
  {
    labelSelector,
    matchLabelKeys = [],
  }: Pick<V1TopologySpreadConstraint, 'labelSelector' | 'matchLabelKeys'>,
  labels: Readonly<Record<string, string>>,
): boolean {
  const { matchLabels = {}, matchExpressions = [] } = labelSelector ?? {}
  return (
    Object.keys(matchLabels).length + matchExpressions.length === 0 &&
    matchLabelKeys.every((key) => labels[key] === undefined)
  )
}

/** Whether a pod has the labels that a rule of another pod asks for. A key that the owner lacks is ignored. */
function hasLabelsOf(
  other: V1Pod,
  owner: V1Pod,
  rule: Pick<V1PodAffinityTerm, 'labelSelector' | 'matchLabelKeys' | 'mismatchLabelKeys'>,
): boolean {
  const { labelSelector, matchLabelKeys = [], mismatchLabelKeys = [] } = rule
  const own = owner.metadata?.labels ?? {}
  const labels = other.metadata?.labels ?? {}
  return (
    selects(labelSelector, labels) &&
    matchLabelKeys.every((key) => own[key] === undefined || own[key] === labels[key]) &&
    mismatchLabelKeys.every((key) => own[key] === undefined || own[key] !== labels[key])
  )
}

/**
 * Tells whether a rule about pods that must or must not be near each other keeps a pod off a node.
 * Rules: kubernetes/pkg/scheduler/framework/plugins/interpodaffinity/filtering.go.
 */
export function podAffinityTest({ pod, nodes, pods }: Neighbourhood): NodeTest {
  const podsOn = groupByNode(pods, pod)
  const placed = nodes.flatMap((at) => podsOn(at).map((other) => ({ other, at })))
  const { podAffinity, podAntiAffinity } = pod.spec?.affinity ?? {}
  const apart = podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  const together = podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
  const conflicts = placed.flatMap(({ other, at }) => {
    const theirs =
      other.spec?.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []
    return [
      ...apart.filter((term) => isMeant(other, pod, term)),
      ...theirs.filter((term) => isMeant(pod, other, term)),
    ].map((term) => ({ at, term }))
  })
  const isWanted = (one: V1Pod): boolean => together.every((term) => isMeant(one, pod, term))
  const wanted = placed.filter(({ other }) => isWanted(other))
  return (node) => {
    const isNear = (at: V1Node, { topologyKey }: V1PodAffinityTerm): boolean =>
      has(at, topologyKey) && domainOf(at, topologyKey) === domainOf(node, topologyKey)
    const isKeptOff = conflicts.some(({ at, term }) => isNear(at, term))
    if (isKeptOff || together.length === 0) return isKeptOff
    if (!together.every(({ topologyKey }) => has(node, topologyKey))) return true
    // If pods want to be near each other, the first of them may go anywhere.
    if (wanted.length === 0) return !isWanted(pod)
    return !together.every((term) => wanted.some(({ at }) => isNear(at, term)))
  }
}

/** Whether a term of one pod applies to another pod. */
function isMeant(other: V1Pod, owner: V1Pod, term: V1PodAffinityTerm): boolean {
  return isInItsNamespaces(other, owner, term) && hasLabelsOf(other, owner, term)
}

/** The only known label of a namespace is its name. */
function isInItsNamespaces(
  other: V1Pod,
  owner: V1Pod,
  { namespaces = [], namespaceSelector }: V1PodAffinityTerm,
): boolean {
  const namespace = other.metadata?.namespace ?? ''
  const isOwn = namespaces.length === 0 && namespaceSelector === undefined
  return isOwn
    ? namespace === (owner.metadata?.namespace ?? '')
    : namespaces.includes(namespace) ||
        selects(namespaceSelector, { 'kubernetes.io/metadata.name': namespace })
}

/**
 * Whether a selector selects a pod by its labels. Without a selector nothing is selected, and an
 * empty one selects everything.
 */
export function selects(
  selector: V1LabelSelector | undefined,
  labels: Readonly<Record<string, string>>,
): boolean {
  if (selector === undefined) return false
  return (
    Object.entries(selector.matchLabels ?? {}).every(([key, value]) => labels[key] === value) &&
    (selector.matchExpressions ?? []).every((one) => meets(labels, one))
  )
}

function has(node: V1Node, key: string): boolean {
  return node.metadata?.labels?.[key] !== undefined
}

function domainOf(node: V1Node, key: string): string {
  return node.metadata?.labels?.[key] ?? ''
}
