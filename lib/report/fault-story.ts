import type { FaultPhaseName } from '../base/model/fault-numbers.ts'
import type { Zone } from '../base/model/target.ts'
import { concerns, type TimelineEvent } from '../base/model/timeline.ts'
import {
  faultsOf,
  isInjection,
  type LoggedEvent,
  type LoggedFault,
} from '../base/model/fault-events.ts'

/** The scenario that a story is about. */
export interface StoryOf {
  readonly scenario: string
  /** Milliseconds of the run's clock. */
  readonly startedAtMs: number
  readonly endedAtMs: number
  /** The target's zones, which tell where a node is. */
  readonly zones?: readonly Zone[]
}

/** Something that happened to one subject; `atMs` is of the run's clock. */
export interface Moment {
  readonly phase: FaultPhaseName
  readonly atMs: number
  /** For example `pod/db-0`; absent if the event has no subject. */
  readonly subject?: string
  readonly evidence: string
}

/** The time from a first defect until everything works again, or until the next story begins. */
export interface FaultStory {
  /** When the first injection began. */
  readonly startedAtMs: number
  /** The next story's start, or the scenario's end. */
  readonly untilMs: number
  /**
   * When the last missing part was seen to be back; absent when a part stayed away, or nobody
   * looked.
   */
  readonly steadyAtMs?: number
  /** The scenario's own clean-up, which heals what a failed scenario has left broken. */
  readonly cleanUp?: {
    readonly fromMs: number
    readonly untilMs: number
    /** When it had undone each fault, by the fault's subject. It goes on to remove the clients. */
    readonly undoneAtMs: ReadonlyMap<string, number>
  }
  /** The faults that began in it, without the heals of the clean-up. */
  readonly faults: readonly LoggedFault[]
  /** By their time. */
  readonly moments: readonly Moment[]
}

/**
 * The effects of a scenario's faults on nodes, pods and volumes, according to the timeline. A new
 * story begins when something breaks after everything earlier was repaired.
 *
 * An event of the cluster belongs to the scenario that ran at that time, unless the event names
 * another file, which ran beside it. Only nodes, pods and volumes that existed before the fault
 * count, and nodes that replaced removed ones. zonefall's own pods don't count.
 *
 * @param events the whole run's, in any order: objects may be older than the scenario
 */
export function faultStories(events: readonly TimelineEvent[], of: StoryOf): FaultStory[] {
  const ordered = events
    .filter((event) => concerns(event, of.scenario))
    .toSorted((a, b) => a.atMs - b.atMs)
  const own = ordered.filter(({ scenario }) => scenario === of.scenario)
  // No client and no check sees the clean-up's heals, so they begin no recovery.
  const cleanUpMs = own.find(isEdgeOfCleanUp)?.atMs ?? Infinity
  const all = faultsOf(own.filter((event) => event.atMs < cleanUpMs || isInjection(event)))
  const marks = own.filter(({ kind }) => kind === 'clients.recovered')
  const starts = storyStarts(all, marks)
  return starts.map((startedAtMs, index): FaultStory => {
    const untilMs = starts[index + 1] ?? of.endedAtMs
    const inTime = ({ atMs }: LoggedEvent): boolean =>
      atMs >= startedAtMs && (starts[index + 1] === undefined ? atMs <= untilMs : atMs < untilMs)
    const told = own.filter(inTime)
    const faults = all.filter(({ injected }) => inTime(injected))
    const cluster = ordered.filter(
      (event) => event.source === 'kubernetes' && event.scenario === undefined && inTime(event),
    )
    const before = ordered.filter(({ atMs }) => atMs < startedAtMs)
    const finished = finishedPods(before)
    const pods = podMoments(
      cluster.filter(({ data }) => !finished.has(data?.['uid'])),
      before,
      ownPodsIn(own),
    )
    const moments = [
      ...harnessMoments(faults, told),
      ...nodeMoments(cluster, before),
      ...pods,
      ...volumeMoments(cluster, before),
      ...(pods.length > 0 ? rejoined(told) : []),
    ]
    const returns = [...marks, ...all.flatMap(({ recovered }) => recovered ?? [])].filter(inTime)
    const steady = steadyState(moments, returns.toSorted((a, b) => a.atMs - b.atMs).at(-1))
    if (steady) moments.push(steady)
    const [begin, end] = told.filter(isEdgeOfCleanUp)
    const cleanUp = begin &&
      end?.data?.['ok'] === true && {
        fromMs: begin.atMs,
        untilMs: end.atMs,
        undoneAtMs: undoneBy(begin, faults, told),
      }
    return {
      startedAtMs,
      untilMs,
      ...(steady === undefined ? {} : { steadyAtMs: steady.atMs }),
      ...(cleanUp && { cleanUp }),
      faults,
      moments: moments.toSorted((a, b) => a.atMs - b.atMs),
    }
  })
}

function isEdgeOfCleanUp({ kind, subject }: TimelineEvent): boolean {
  return /^heal\.(begin|end)$/.test(kind) && subject === undefined
}

/** For each fault, the end of the clean-up's last undo of something that the fault has touched. */
function undoneBy(
  cleanUp: TimelineEvent,
  faults: readonly LoggedFault[],
  told: readonly TimelineEvent[],
): Map<string, number> {
  const undos = told.filter(({ kind, atMs }) => kind === 'undo.end' && atMs >= cleanUp.atMs)
  return new Map(
    faults.flatMap(({ subject, touches = [] }): [string, number][] => {
      const touched = [subject, ...touches]
      const last = undos.findLast((undo) => undo.subject && touched.includes(undo.subject))
      return last ? [[subject, last.atMs]] : []
    }),
  )
}

/** The UIDs of the pods that have ended, as a Job's do. Nothing replaces them if their node goes. */
function finishedPods(events: readonly TimelineEvent[]): Set<unknown> {
  const ended = events.filter(
    ({ kind, data }) =>
      kind === 'pod.phase' && /^(Succeeded|Failed)$/.test(String(data?.['phase'])),
  )
  return new Set(ended.flatMap(({ data }) => data?.['uid'] ?? []))
}

/** The moment when a check saw that everything is back, or a later return. */
function steadyState(moments: readonly Moment[], recovered?: LoggedEvent): Moment | undefined {
  const of = (...phases: readonly FaultPhaseName[]): Set<string> =>
    new Set(moments.flatMap(({ phase, subject = '' }) => (phases.includes(phase) ? subject : [])))
  const podsLost = of('container-ended', 'pod-terminating', 'pod-deleted', 'pod-not-ready')
  const nodesLost = of('node-not-ready', 'node-removed')
  // A node may come back under another name, a pod may not.
  const podsBack = of('pod-ready')
  const isWhole =
    [...podsLost].every((pod) => podsBack.has(pod)) && nodesLost.size <= of('node-ready').size
  const returns = moments.filter(({ phase }) =>
    ['node-ready', 'pod-ready', 'database-rejoined'].includes(phase),
  )
  const looked = [
    ...(recovered ? [moment('steady-state', recovered)] : []),
    ...returns.filter(({ phase }) => phase === 'database-rejoined'),
  ]
  if (!isWhole || looked.length === 0) return undefined
  const [last] = [...looked, ...returns].toSorted((a, b) => b.atMs - a.atMs)
  return last && { phase: 'steady-state', atMs: last.atMs, evidence: last.evidence }
}

/** Times at which something broke while no earlier fault was still to be repaired. */
function storyStarts(faults: readonly LoggedFault[], marks: readonly LoggedEvent[]): number[] {
  const mends = faults.flatMap(({ healed, recovered }) => [healed ?? [], recovered ?? []].flat())
  // A fault that nobody heals, such as a deletion, is over with the heal of any other.
  const isOverBy = ({ injected, healed }: LoggedFault, untilMs: number): boolean =>
    [...marks, ...(healed ? [healed] : mends)].some(
      ({ atMs }) => atMs >= injected.atMs && atMs <= untilMs,
    )
  return faults
    .filter(({ injected }, at) => faults.slice(0, at).every((one) => isOverBy(one, injected.atMs)))
    .map(({ beganAtMs }) => beganAtMs)
}

function harnessMoments(faults: readonly LoggedFault[], told: readonly LoggedEvent[]): Moment[] {
  const healed = faults.flatMap((fault) => fault.healed ?? [])
  const lastInjectedMs = faults.at(-1)?.injected.atMs ?? 0
  // A heal without an event of its own began with its first undo.
  const begins = faults.flatMap(
    ({ healing, healed: end }) =>
      healing ?? told.filter(({ kind, atMs }) => kind === 'undo.begin' && end && atMs <= end.atMs),
  )
  const begun = told.find((event) => event.atMs > lastInjectedMs && begins.includes(event))
  return [
    ...faults.map(({ injected, beganAtMs }) =>
      moment('fault-injected', { ...injected, atMs: beganAtMs }),
    ),
    ...(begun ? [moment('heal-begun', begun)] : []),
    ...healed.map((event) => moment('fault-healed', event)),
  ]
}

/** The end of the first successful wait for the whole ring after the last injection. */
function rejoined(told: readonly TimelineEvent[]): Moment[] {
  const lastInjected = told.findLastIndex(isInjection)
  const met = told
    .slice(lastInjected)
    .find(
      ({ kind, data }) =>
        kind === 'wait.end' && data?.['budget'] === 'ringUp' && data['outcome'] === 'done',
    )
  return met ? [{ ...moment('database-rejoined', met), evidence: `waited for ${textOf(met)}` }] : []
}

function nodeMoments(
  cluster: readonly TimelineEvent[],
  before: readonly TimelineEvent[],
): Moment[] {
  const removed = cluster.some(({ kind }) => kind === 'node.deleted')
  return bySubject(cluster, 'node/').flatMap((events) => {
    const lost = events.find(({ kind }) => /^node\.(not-ready|deleted)$/.test(kind))
    const isNew = isMadeLater(events, before)
    if (isNew ? !removed : !lost) return []
    const back = events.findLast(
      ({ kind, atMs }) => kind === 'node.ready' && (isNew || atMs >= (lost?.atMs ?? 0)),
    )
    return [
      ...(isNew ? [] : first(events, 'node.not-ready', 'node-not-ready')),
      ...first(events, 'node.deleted', 'node-removed'),
      ...(back ? [moment('node-ready', back)] : []),
    ]
  })
}

function podMoments(
  cluster: readonly TimelineEvent[],
  before: readonly TimelineEvent[],
  isOwnPod: (subject: string) => boolean,
): Moment[] {
  return bySubject(cluster, 'pod/').flatMap((events) => {
    const lost = events.find(({ kind }) =>
      /^(pod\.(not-ready|terminating|deleted)|container\.ended)$/.test(kind),
    )
    if (isOwnPod(events[0]?.subject ?? '') || isMadeLater(events, before) || !lost) return []
    const after = events.filter(({ atMs }) => atMs >= lost.atMs)
    const gone = after.find(({ kind }) => kind === 'pod.deleted')
    // The scheduler's first explanation is often not its last: it may not have looked at a claim
    // yet.
    const waits = after.filter(
      ({ kind, data, atMs }) =>
        kind === 'pod.pending' &&
        gone !== undefined &&
        atMs >= gone.atMs &&
        data?.['uid'] !== gone.data?.['uid'],
    )
    const [waitsFrom] = waits
    const lastWait = waits.at(-1)
    const back = after.findLast(({ kind }) => kind === 'pod.ready')
    const started = after.findLast(
      ({ kind, atMs }) => kind === 'container.started' && atMs <= (back?.atMs ?? atMs),
    )
    return [
      ...first(after, 'container.ended', 'container-ended'),
      ...first(after, 'pod.not-ready', 'pod-not-ready'),
      ...first(after, 'pod.terminating', 'pod-terminating'),
      ...(gone ? [moment('pod-deleted', gone)] : []),
      ...(waitsFrom && lastWait
        ? [{ ...moment('replacement-pending', lastWait), atMs: waitsFrom.atMs }]
        : []),
      ...(started ? [moment('container-started', started)] : []),
      ...(back ? [moment('pod-ready', back)] : []),
    ]
  })
}

function volumeMoments(
  cluster: readonly TimelineEvent[],
  before: readonly TimelineEvent[],
): Moment[] {
  return bySubject(cluster, 'attachment/').flatMap((events) => {
    if (isMadeLater(events, before)) return []
    const attached = events.findLast(({ kind }) => kind === 'attachment.attached')
    return [
      ...first(events, 'attachment.detached', 'volume-detached'),
      ...(attached ? [moment('volume-attached', attached)] : []),
    ]
  })
}

/**
 * Returns a test for zonefall's own pods: its clients, the tutorial's client of MySQL, and the
 * canaries and tools of its faults.
 *
 * @param own the scenario's events
 */
export function ownPodsIn(own: readonly TimelineEvent[]): (subject: string) => boolean {
  const agents = new Set(
    own
      .filter(({ kind }) => kind === 'agent.ready')
      .flatMap(({ data }) => (typeof data?.['pod'] === 'string' ? [`pod/${data['pod']}`] : [])),
  )
  return (subject) => agents.has(subject) || /^pod\/(zonefall-|mysql-client$)/.test(subject)
}

/** Whether the subject of these events did not exist before. */
function isMadeLater(events: readonly TimelineEvent[], before: readonly TimelineEvent[]): boolean {
  const [begin] = events
  return (
    begin !== undefined &&
    /^(pod\.created|node\.added|attachment\.created)$/.test(begin.kind) &&
    !before.some(({ subject }) => subject === begin.subject)
  )
}

/** Events about subjects of one kind, grouped by subject and in order. */
function bySubject(events: readonly TimelineEvent[], prefix: string): TimelineEvent[][] {
  const about = events.filter(({ subject }) => subject?.startsWith(prefix))
  return [...Map.groupBy(about, ({ subject = '' }) => subject).values()]
}

function first(events: readonly TimelineEvent[], kind: string, phase: FaultPhaseName): Moment[] {
  const found = events.find((event) => event.kind === kind)
  return found ? [moment(phase, found)] : []
}

function moment(phase: FaultPhaseName, event: LoggedEvent): Moment {
  const { atMs, subject } = event
  return { phase, atMs, ...(subject === undefined ? {} : { subject }), evidence: textOf(event) }
}

function textOf({ text, subject, kind }: LoggedEvent): string {
  return text ?? subject ?? kind
}
