import type {
  V1CSINode,
  V1Node,
  V1PersistentVolume,
  V1Pod,
  V1VolumeAttachment,
} from '@kubernetes/client-node'
import { type NodeTest, podAffinityTest, spreadTest } from './pod-neighbours.ts'
import { groupByNode, podsOn, shortagesOf } from './room.ts'
import { checkSums, type Reason, type SchedulerExplanation } from './scheduler-explanation.ts'
import { UNSCHEDULABLE_TAINT, untolerated } from './taints.ts'
import { isSelected, matchesTerms, nodeMatchesVolume } from '../kube/volume-affinity.ts'
import { driverOfVolume } from '../kube/volume-source.ts'

/** The reasons for which a node may be refused, in the present state of the cluster. */
export interface NodeReasons {
  readonly node: string
  /** Empty if nothing keeps the pod off this node. */
  readonly admissible: readonly Reason[]
  /** Resources that the node has too little of. `pods` may be one of them. */
  readonly short?: readonly string[]
}

/** The live state that the scheduler's explanation is derived from. */
export interface SchedulingView {
  readonly pod: V1Pod
  readonly volumes: readonly V1PersistentVolume[]
  readonly nodes: readonly V1Node[]
  /** All pods of the cluster, because they decide how much room a node has left. */
  readonly pods: readonly V1Pod[]
  /**
   * The number of volumes that each node can take. Without this and `attachments`, no limit is
   * known.
   */
  readonly csiNodes?: readonly V1CSINode[]
  readonly attachments?: readonly V1VolumeAttachment[]
}

/**
 * Derives from the live nodes why each of them can't take a pod. The scheduler names the first
 * plugin that refuses a node (their order:
 * kubernetes/pkg/scheduler/apis/config/v1/default_plugins.go). Sometimes several answers are right:
 * between a cordon and its taint, and when the first reason depends on other pods, because it may
 * be newer than the scheduler's message. Therefore each node has a set of reasons.
 */
export function expectedReasons(view: SchedulingView): NodeReasons[] {
  const ownPods = groupByNode(view.pods, view.pod)
  const tests = { breaksSpread: spreadTest(view), breaksPodAffinity: podAffinityTest(view) }
  return view.nodes.map((node) => reasonsOf(node, ownPods(node), view, tests))
}

/** @param pods those on this node */
function reasonsOf(
  node: V1Node,
  pods: readonly V1Pod[],
  view: SchedulingView,
  { breaksSpread, breaksPodAffinity }: Record<'breaksSpread' | 'breaksPodAffinity', NodeTest>,
): NodeReasons {
  const { pod, volumes } = view
  const name = node.metadata?.name ?? ''
  // If the pod names its nodes, the scheduler doesn't look at the others.
  if (!isNamed(node, pod)) return { node: name, admissible: ['node-affinity'] }
  const closed = closedBy(node, pod)
  if (closed.length > 0) return { node: name, admissible: closed }
  const shortages = shortagesOf(node, pods, pod)
  const checks: readonly { reason: Reason; holds: () => boolean; mayPass: boolean }[] = [
    { reason: 'node-affinity', holds: () => !isSelected(node, pod), mayPass: false },
    { reason: 'host-ports', holds: () => hasPortTaken(node, pods, pod), mayPass: true },
    {
      reason: 'insufficient-resources',
      holds: () => shortages.length > 0,
      mayPass: shortages.every(({ asked, allocatable }) => asked <= allocatable),
    },
    { reason: 'too-many-volumes', holds: () => isFullOfVolumes(node, view), mayPass: true },
    {
      reason: 'volume-affinity',
      holds: () => !volumes.every((volume) => nodeMatchesVolume(node, volume)),
      mayPass: false,
    },
    { reason: 'pod-topology-spread', holds: () => breaksSpread(node), mayPass: true },
    { reason: 'pod-affinity', holds: () => breaksPodAffinity(node), mayPass: true },
  ]
  const admissible: Reason[] = []
  for (const { reason, holds, mayPass } of checks) {
    if (!holds()) continue
    admissible.push(reason)
    if (!mayPass) break
  }
  const short = shortages.map(({ resource }) => resource)
  return { node: name, admissible, ...(short.length === 0 ? {} : { short }) }
}

/**
 * Whether a pod may go to this node by the node's name. Some pods, such as those of DaemonSets,
 * name their only nodes.
 */
function isNamed(node: V1Node, { spec }: V1Pod): boolean {
  const { nodeSelectorTerms: terms = [] } =
    spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? {}
  const names = terms.map(({ matchFields = [] }) => ({
    matchFields: matchFields.filter(({ operator }) => operator === 'In'),
  }))
  const areAllNamed = names.length > 0 && names.every(({ matchFields }) => matchFields.length > 0)
  return !areAllNamed || matchesTerms(node, names)
}

/**
 * The reasons that close a node: its cordon, or a taint. The taint of a cordon comes a moment
 * later, so the scheduler may name either.
 */
function closedBy(node: V1Node, pod: V1Pod): Reason[] {
  const cordon = { key: UNSCHEDULABLE_TAINT, effect: 'NoSchedule' }
  const taints = untolerated(pod, {
    spec: {
      taints: [
        ...(node.spec?.taints ?? []),
        ...(node.spec?.unschedulable === true ? [cordon] : []),
      ],
    },
  })
  if (taints.some(({ key }) => key === UNSCHEDULABLE_TAINT)) {
    return ['unschedulable', 'untolerated-taint']
  }
  return taints.length > 0 ? ['untolerated-taint'] : []
}

/** Whether another pod already uses a port of the node that the pod wants. */
function hasPortTaken(node: V1Node, pods: readonly V1Pod[], pod: V1Pod): boolean {
  const wanted = hostPortsOf(pod)
  if (wanted.length === 0) return false
  const taken = podsOn(node, pods, pod).flatMap((one) => hostPortsOf(one))
  return wanted.some((port) =>
    taken.some(
      (other) =>
        other.hostPort === port.hostPort &&
        other.protocol === port.protocol &&
        (other.hostIP === port.hostIP || [other.hostIP, port.hostIP].includes(ANY_ADDRESS)),
    ),
  )
}

const ANY_ADDRESS = '0.0.0.0'

function hostPortsOf({ spec }: V1Pod): { hostPort: number; protocol: string; hostIP: string }[] {
  const sidecars = (spec?.initContainers ?? []).filter(
    ({ restartPolicy }) => restartPolicy === 'Always',
  )
  return [...(spec?.containers ?? []), ...sidecars].flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort = 0, protocol = 'TCP', hostIP = '' }) =>
      hostPort > 0 ? [{ hostPort, protocol, hostIP: hostIP === '' ? ANY_ADDRESS : hostIP }] : [],
    ),
  )
}

/**
 * Whether the node's CSI driver can't attach the pod's volumes, because it has reached its limit.
 */
function isFullOfVolumes(
  node: V1Node,
  { volumes, csiNodes, attachments }: SchedulingView,
): boolean {
  const drivers = csiNodes?.find(({ metadata }) => metadata?.name === node.metadata?.name)?.spec
    .drivers
  return (drivers ?? []).some(({ name: driver, allocatable }) => {
    if (allocatable?.count === undefined || attachments === undefined) return false
    const there = new Set(
      attachments
        .filter(({ spec }) => spec.attacher === driver && spec.nodeName === node.metadata?.name)
        .map(({ spec }) => spec.source.persistentVolumeName),
    )
    const added = volumes.filter(
      (volume) => driverOfVolume(volume) === driver && !there.has(volume.metadata?.name),
    )
    return added.length > 0 && there.size + added.length > allocatable.count
  })
}

/** Reasons that can't be derived from `SchedulingView`. */
const NOT_DERIVED = new Set<Reason>([
  'no-csi-driver',
  'no-volume-to-bind',
  'node-name',
  'other-scheduler-plugin',
  'volume-in-use',
])

/** Whether an explanation fits the live nodes. `problems` has the differences. */
export interface ReasonsJudgement {
  readonly verdict: 'true' | 'false' | 'unknown'
  readonly problems: readonly string[]
}

/**
 * Compares the scheduler's explanation with the live nodes. Its sums must be right. It may give no
 * reason that no node has, and must give each reason for the right number of nodes.
 */
export function judgeExplanation(
  explanation: SchedulerExplanation,
  expected: readonly NodeReasons[],
): ReasonsJudgement {
  const unknown = explanation.clauses.filter(({ reason }) => reason === 'unknown')
  if (unknown.length > 0) {
    const texts = unknown.map(({ text }) => `"${text}"`).join(', ')
    return { verdict: 'unknown', problems: [`Wording that is not understood: ${texts}.`] }
  }
  if (explanation.preFilter !== undefined) {
    return { verdict: 'unknown', problems: [`No counts in "${explanation.preFilter}".`] }
  }
  const untold = explanation.clauses.filter(({ reason }) => NOT_DERIVED.has(reason))
  if (untold.length > 0) {
    const problems = untold.map(
      ({ text }) => `The live nodes don't tell whether "${text}" is right.`,
    )
    return { verdict: 'unknown', problems }
  }
  const problems = checkSums(explanation)
  if (explanation.nodes !== expected.length) {
    problems.push(`The scheduler counts ${explanation.nodes} nodes, the API ${expected.length}.`)
  }
  const open = expected.filter(({ admissible }) => admissible.length === 0)
  for (const { node } of open) problems.push(`Nothing keeps the pod off node ${node}.`)
  for (const { reason, text, count } of explanation.clauses) {
    const resource = text === 'Too many pods' ? 'pods' : /^Insufficient (.+)$/.exec(text)?.[1]
    const most = expected.filter(
      ({ admissible, short = [] }) =>
        admissible.includes(reason) && (resource === undefined || short.includes(resource)),
    ).length
    if (count > most) problems.push(`"${text}" is given for ${count} nodes, but fits ${most}.`)
  }
  for (const reason of new Set(expected.flatMap(({ admissible }) => admissible))) {
    // The number of nodes for which this is the only right answer.
    const least = expected.filter(
      ({ admissible }) => admissible.length === 1 && admissible[0] === reason,
    ).length
    const given = explanation.clauses
      .filter((clause) => clause.reason === reason)
      .reduce((sum, { count }) => sum + count, 0)
    if (given < least)
      problems.push(`"${reason}" is given for ${given} nodes, but holds for ${least}.`)
  }
  return { verdict: problems.length === 0 ? 'true' : 'false', problems }
}

/** The reasons that keep a pod off a node, as parts of a sentence. */
export const IN_WORDS: Partial<Record<Reason, string>> = {
  unschedulable: 'a cordon',
  'untolerated-taint': 'a taint',
  'node-affinity': 'its node selector or affinity',
  'host-ports': 'a host port in use',
  'pod-topology-spread': 'its topology spread constraints',
  'pod-affinity': 'pod affinity or anti-affinity',
}
