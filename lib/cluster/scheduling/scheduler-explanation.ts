/**
 * The scheduler's message about a pod that it can't place. `FitError.Error` in
 * kubernetes/pkg/scheduler/framework/types.go gives its form. The plugins next to it give the
 * reasons.
 */
export interface SchedulerExplanation {
  readonly message: string
  /** The number of nodes that the scheduler looked at. */
  readonly nodes: number
  readonly clauses: readonly Clause[]
  /** A failure before any node was looked at (PreFilter). It has no counts. */
  readonly preFilter?: string
  /** The part about evicting other pods to make room; absent in short messages. */
  readonly preemption?: string
}

export interface Clause {
  readonly count: number
  readonly reason: Reason
  readonly text: string
}

/** The reason why a node was refused. `unknown` is for a wording that was never seen before. */
export type Reason =
  | 'unschedulable'
  | 'untolerated-taint'
  | 'volume-affinity'
  | 'insufficient-resources'
  | 'node-affinity'
  | 'pod-affinity'
  | 'pod-topology-spread'
  | 'too-many-volumes'
  | 'no-csi-driver'
  | 'no-volume-to-bind'
  | 'volume-in-use'
  | 'host-ports'
  | 'node-name'
  | 'other-scheduler-plugin'
  | 'unknown'

/** All reasons that the harness doesn't look for. */
const OTHER = 'other-scheduler-plugin'

/**
 * Wordings of Kubernetes 1.33 to 1.37, and of earlier versions. testing/scheduler-wordings.tsv
 * lists the texts in the source of each version. A test checks that all of them are covered here.
 */
const REASONS: readonly (readonly [RegExp, Reason])[] = [
  [/^node\(s\) were unschedulable$/, 'unschedulable'],
  [/^node\(s\) had untolerated taint \{node\.kubernetes\.io\/unschedulable: *\}$/, 'unschedulable'],
  [/^node\(s\) had untolerated taint/, 'untolerated-taint'],
  [/^node\(s\) had taints? (\{.*\} )?that the pod didn't tolerate/, 'untolerated-taint'],
  [/^node\(s\) didn't match PersistentVolume's node affinity$/, 'volume-affinity'],
  [/^node\(s\) had volume node affinity conflict$/, 'volume-affinity'],
  [/^node\(s\) had no available volume zone$/, 'volume-affinity'],
  [/^(Insufficient .+|Too many pods)$/, 'insufficient-resources'],
  [/^node\(s\) didn't match (Pod's node affinity\/selector|node selector)$/, 'node-affinity'],
  [/^node\(s\) didn't match scheduler-enforced node affinity$/, 'node-affinity'],
  // For nodes that were not looked at, because the pod names the only nodes that it may go to.
  [/^node\(s\) didn't satisfy plugin\(s\) \[NodeAffinity\]$/, 'node-affinity'],
  [/^node\(s\) didn't satisfy plugin\(s\) \[NodeName\]$/, 'node-name'],
  [/^node\(s\) didn't satisfy plugin\(s\) /, OTHER],
  [/^node\(s\) didn't (match|satisfy) .*pod.* (anti-)?affinity rules$/i, 'pod-affinity'],
  [/^node\(s\) didn't match pod topology spread constraints/, 'pod-topology-spread'],
  [/^node\(s\) exceed max volume count$/, 'too-many-volumes'],
  [/ CSI driver is not installed on the node$/, 'no-csi-driver'],
  [/^node\(s\) didn't find available persistent volumes to bind$/, 'no-volume-to-bind'],
  [/^node\(s\) did not have enough free storage$/, 'no-volume-to-bind'],
  [/^node\(s\) unavailable due to one or more pvc\(s\) bound/, 'no-volume-to-bind'],
  [/^(PersistentVolume(Claim)? had no |VolumeBindingMode not set for )/, 'no-volume-to-bind'],
  [/^node\(s\) unavailable due to PersistentVolumeClaim with Read/, 'volume-in-use'],
  [/^node has pod using PersistentVolumeClaim with the same name/, 'volume-in-use'],
  [/^node\(s\) had no available disk$/, 'volume-in-use'],
  [/^node\(s\) didn't have free ports/, 'host-ports'],
  [/^node\(s\) didn't match the requested node name$/, 'node-name'],
  [/^node\(s\) (had unknown conditions$|didn't match Pod's required features$)/, OTHER],
  [/^node declared features check failed/, OTHER],
  [/^(node had resize preemption disabled|pod assigned to different node)$/, OTHER],
  // Messages of dynamic resource allocation.
  [/^(resource ?)?claim |^node allocatable resource claim |^resourceclaim /, OTHER],
  [/^cannot (allocate all claims|fit resource|schedule extended resource claim)$/, OTHER],
  [/^(timed out trying|asked by caller to stop) /, OTHER],
  [/^pod level (request|limit) for .* is insufficient to cover /, OTHER],
]

/**
 * The scheduler's message while a pod's claim is being provisioned. It disappears by itself before
 * the pod is bound.
 */
export const UNBOUND_CLAIMS = 'pod has unbound immediate PersistentVolumeClaims'

const HEAD = /^(\d+)\/(\d+) nodes are available: ?/

/**
 * Parses a FailedScheduling message. It knows both wordings for a volume in another zone.
 *
 * @returns undefined when the message has another form
 */
export function parseSchedulerMessage(message: string): SchedulerExplanation | undefined {
  const head = HEAD.exec(message)
  if (!head) return undefined
  const nodes = Number(head[2])
  const rest = message.slice(head[0].length)
  const { main, preemption } = splitPreemption(rest)
  const texts = splitClauses(main)
  const counted = texts.map((text) => /^(\d+) (.+)$/s.exec(text))
  const extra = preemption === undefined ? {} : { preemption }
  if (counted.length === 0 || counted.some((match) => match === null)) {
    return { message, nodes, clauses: [], preFilter: main.replace(/\.$/, ''), ...extra }
  }
  const clauses = counted.map((match) => {
    const text = match?.[2] ?? ''
    return { count: Number(match?.[1]), reason: reasonOf(text), text }
  })
  return { message, nodes, clauses, ...extra }
}

/**
 * Errors in an explanation's sums, as sentences; empty when they are right. No count may exceed the
 * number of nodes. The sum of the counts must be at least that number; it may be more, because a
 * node may have several reasons. A PreFilter failure has no counts, so there is nothing to add up.
 */
export function checkSums(explanation: SchedulerExplanation): string[] {
  const { nodes, clauses, preFilter } = explanation
  if (preFilter !== undefined) return []
  const wrong = clauses
    .filter(({ count }) => count > nodes || count < 1)
    .map(({ count, text }) => `${count} nodes for "${text}", but there are ${nodes}.`)
  const sum = clauses.reduce((total, { count }) => total + count, 0)
  if (sum < nodes) wrong.push(`Reasons for ${sum} of ${nodes} nodes: the others have none.`)
  return wrong
}

/** The number of nodes that were refused for each reason. */
export function countReasons(explanation: SchedulerExplanation): Map<Reason, number> {
  const counts = new Map<Reason, number>()
  for (const { reason, count } of explanation.clauses) {
    counts.set(reason, (counts.get(reason) ?? 0) + count)
  }
  return counts
}

function reasonOf(text: string): Reason {
  return REASONS.find(([form]) => form.test(text))?.[1] ?? 'unknown'
}

/**
 * Cuts off the part about making room: `… affinity. preemption: 0/3 nodes …`. From 1.34 to 1.36 the
 * dynamic resources plugin comes first: `… affinity. no new claims to deallocate, preemption: …`.
 */
function splitPreemption(rest: string): { main: string; preemption?: string } {
  const end = outsideBraces(rest).search(/\. \S/)
  if (end !== -1) return { main: rest.slice(0, end), preemption: rest.slice(end + 2).trim() }
  return /^[^\d]*preemption: /.test(rest) ? { main: '', preemption: rest.trim() } : { main: rest }
}

/** Splits the text before each count. */
function splitClauses(main: string): string[] {
  const text = main.replace(/\.\s*$/, '').trim()
  const plain = outsideBraces(text)
  const ends = [...plain.matchAll(/, (?=\d+ )/g)].map(({ index }) => index)
  const clauses = [0, ...ends.map((end) => end + 2)].map((begin, i) => text.slice(begin, ends[i]))
  return clauses.filter((clause) => clause !== '')
}

/**
 * Replaces the text in braces by underscores, because the value of a taint may contain anything.
 */
function outsideBraces(text: string): string {
  return text.replaceAll(/\{[^}]*\}/g, (taint) => '_'.repeat(taint.length))
}
