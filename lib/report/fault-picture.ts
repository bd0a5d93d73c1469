import type { FaultPicture, Lane, LaneState, Served } from '../base/model/fault-numbers.ts'
import { concerns, type TimelineEvent } from '../base/model/timeline.ts'
import { ownPodsIn, type FaultStory, type StoryOf } from './fault-story.ts'
import { isUnrecorded } from '../base/model/operation.ts'
import { countOf } from '../verdict/judge/counting.ts'
import { latencyMs } from '../verdict/judge/carried.ts'
import { SLOW_NS } from '../verdict/judge/outage.ts'
import type { LoadOnRunClock, ZoneOperations } from './zone-service.ts'

/** With this many buckets, a report stays small, and a bar visible on a phone. */
const MAX_BUCKETS = 100
const MAX_LANES = 30
const MAX_STATES = 40
/**
 * The time that is shown before and after a fault: this share of the fault's time, but at least the
 * minimum.
 */
const MARGIN = 0.08
const MIN_MARGIN_MS = 5000

/** The state of a subject after each event. */
const STATES: Readonly<Record<string, LaneState>> = {
  'node.added': 'starting',
  'node.ready': 'ready',
  'node.not-ready': 'not-ready',
  'node.deleted': 'gone',
  'pod.created': 'pending',
  'pod.pending': 'pending',
  'pod.bound': 'starting',
  'pod.ready': 'ready',
  'pod.not-ready': 'not-ready',
  'pod.terminating': 'ending',
  'pod.deleted': 'gone',
  'attachment.created': 'starting',
  'attachment.attached': 'ready',
  'attachment.detaching': 'ending',
  'attachment.detached': 'gone',
}
const BIRTHS = ['node.added', 'pod.created', 'attachment.created']
const KINDS = ['zone', 'instance', 'node', 'pod', 'volume']

interface Change {
  readonly atMs: number
  readonly state: LaneState
}

/**
 * The states of the zones, nodes, pods and volumes that existed when a fault began, and of the
 * nodes that replaced others. Also how well each zone's clients were served meanwhile.
 *
 * @param events the whole run's, in any order
 */
export function faultPicture(
  events: readonly TimelineEvent[],
  of: StoryOf,
  story: FaultStory,
  clients: readonly ZoneOperations[],
  application?: readonly ZoneOperations[],
  load?: LoadOnRunClock,
): FaultPicture {
  const { startedAtMs, steadyAtMs, untilMs } = story
  const endMs = steadyAtMs ?? untilMs
  const marginMs = Math.max(MIN_MARGIN_MS, (endMs - startedAtMs) * MARGIN)
  const fromMs = Math.max(of.startedAtMs, startedAtMs - marginMs)
  const lengthMs = Math.min(untilMs, endMs + marginMs) - fromMs
  const bucketMs = Math.max(1, Math.ceil(lengthMs / MAX_BUCKETS / 1000)) * 1000
  const buckets = Math.max(1, Math.floor(lengthMs / bucketMs))
  const pictureEndMs = fromMs + buckets * bucketMs
  const things = thingLanes(
    events.filter((event) => concerns(event, of.scenario) && event.atMs <= pictureEndMs),
    of,
    { startedAtMs, fromMs },
  )
  const all = [...faultLanes(story, fromMs, of, things), ...things]
  const lanes = inOrder(all, of).slice(0, MAX_LANES)
  const since = (ms: number): number => Math.round(ms - startedAtMs)
  const searches = searchesIn(load)
    .filter((search) => search.fromMs < pictureEndMs && search.untilMs > fromMs)
    .map((search) => ({ fromMs: since(search.fromMs), untilMs: since(search.untilMs) }))
  return {
    fromMs: since(fromMs),
    untilMs: since(pictureEndMs),
    ...(steadyAtMs === undefined ? {} : { steadyMs: since(steadyAtMs) }),
    bucketMs,
    clients: clients.map((zone) => servedOver(zone, { fromMs, bucketMs, buckets }, load)),
    ...(application && {
      application: application.map((zone) => servedOver(zone, { fromMs, bucketMs, buckets })),
    }),
    ...(searches.length > 0 && { searches }),
    lanes: lanes.map((lane) => ({
      ...lane,
      states: lane.states.map(({ atMs, state }) => ({ atMs: since(atMs), state })),
    })),
    omitted: all.length - lanes.length,
  }
}

/** On the run's clock. */
function searchesIn(load: LoadOnRunClock | undefined): NonNullable<FaultPicture['searches']> {
  if (!load) return []
  return (load.facts.searches ?? []).map(({ fromNs, untilNs }) => ({
    fromMs: load.startsAtMs + fromNs / 1e6,
    untilMs: load.startsAtMs + untilNs / 1e6,
  }))
}

function servedOver(
  { zone, operations }: ZoneOperations,
  { fromMs, bucketMs, buckets }: Readonly<Record<'fromMs' | 'bucketMs' | 'buckets', number>>,
  load?: LoadOnRunClock,
): Served {
  const startNs = (load?.startsAtMs ?? 0) * 1e6
  const all = [
    ...operations.map((one) => ({
      ...one,
      dueNs: one.dueMs * 1e6 - startNs,
      doneNs: one.doneMs * 1e6 - startNs,
    })),
    ...(load?.facts.background ?? []).filter((one) => one.zone === zone),
  ]
  const due = Map.groupBy(all, ({ dueNs }) =>
    Math.floor(((dueNs + startNs) / 1e6 - fromMs) / bucketMs),
  )
  const each = Array.from({ length: buckets }, (_, index) => {
    const operationsThen = due.get(index) ?? []
    const served = operationsThen.filter(({ outcome }) => outcome === 'ok')
    return {
      served: countOf(served),
      unserved: countOf(operationsThen) - countOf(served),
      late: countOf(
        served.filter((one) => one.doneNs - one.dueNs > SLOW_NS || ('stale' in one && one.stale)),
      ),
      unrecorded: countOf(operationsThen.filter((one) => 'error' in one && isUnrecorded(one))),
      p99Ms: served.length === 0 ? null : Math.round(latencyMs(served, 0.99)),
    }
  })
  const unrecorded = each.map((bucket) => bucket.unrecorded)
  const late = each.map((bucket) => bucket.late)
  return {
    zone,
    served: each.map(({ served }) => served),
    unserved: each.map(({ unserved }) => unserved),
    ...(late.some((count) => count > 0) && { late }),
    ...(unrecorded.some((count) => count > 0) && { unrecorded }),
    p99Ms: each.map(({ p99Ms }) => p99Ms),
  }
}

/**
 * The length of each fault. A fault that nobody heals, such as a pod's deletion, has no lane,
 * unless the scenario ended before all was well. Its effects are in the lanes of nodes and pods.
 */
function faultLanes(
  { faults, steadyAtMs, cleanUp }: FaultStory,
  fromMs: number,
  of: StoryOf,
  things: readonly Lane[],
): Lane[] {
  const lanes = faults.flatMap(({ subject, beganAtMs: atMs, injected, healed }): Lane[] => {
    if (!healed && steadyAtMs !== undefined) return []
    const states: Change[] = [
      { atMs: fromMs, state: 'ready' },
      { atMs, state: 'broken' },
    ]
    const healedMs = healed?.atMs ?? cleanUp?.undoneAtMs.get(subject) ?? cleanUp?.untilMs
    if (healedMs !== undefined) states.push({ atMs: healedMs, state: 'ready' })
    const { zone } = things.find((thing) => thing.subject === subject) ?? zoneOf(subject, of)
    return [
      { subject, ...(zone !== undefined && { zone }), fault: injected.text ?? subject, states },
    ]
  })
  const whole = (of.zones ?? []).filter(({ name }) =>
    lanes.every(({ subject }) => subject !== `zone/${name}`),
  )
  const states: Change[] = [{ atMs: fromMs, state: 'ready' }]
  return [...lanes, ...whole.map(({ name }) => ({ subject: `zone/${name}`, zone: name, states }))]
}

export function zoneOf(subject: string, { zones = [] }: StoryOf): { readonly zone?: string } {
  const zone = zones.find(
    ({ name, nodes }) =>
      subject === `zone/${name}` ||
      nodes.some((node) => [`node/${node.name}`, `instance/${node.instanceId}`].includes(subject)),
  )
  return zone ? { zone: zone.name } : {}
}

function thingLanes(
  events: readonly TimelineEvent[],
  of: StoryOf,
  { startedAtMs, fromMs }: Readonly<Record<'startedAtMs' | 'fromMs', number>>,
): Lane[] {
  const ordered = events.toSorted((a, b) => a.atMs - b.atMs)
  const isOwnPod = ownPodsIn(ordered.filter(({ scenario }) => scenario === of.scenario))
  const told = Map.groupBy(
    ordered.filter(({ kind, subject = '' }) => kind in STATES && !isOwnPod(subject)),
    ({ subject = '' }) => subject,
  )
  const quiet = (of.zones ?? []).flatMap(({ nodes }) => nodes.map(({ name }) => `node/${name}`))
  for (const subject of quiet) if (!told.has(subject)) told.set(subject, [])
  const nodeWasRemoved = ordered.some(
    ({ kind, atMs }) => kind === 'node.deleted' && atMs >= startedAtMs,
  )
  return [...told].flatMap(([subject, about]): Lane[] => {
    if (hadFinished(subject, ordered, startedAtMs)) return []
    const states = statesOf(about, fromMs)
    const then = states.findLast(({ atMs }) => atMs <= startedAtMs)?.state
    const wasThere = then !== 'absent' && then !== 'gone'
    if (!wasThere && !(nodeWasRemoved && subject.startsWith('node/'))) return []
    // The place when the fault began. A volume that zonefall only found names its place when it is
    // lost.
    const places = about.filter(({ data }) => typeof data?.['node'] === 'string')
    const place = places.findLast(({ atMs }) => atMs <= startedAtMs) ?? places[0]
    const node = place ? `node/${String(place.data?.['node'])}` : subject
    const joined = told.get(node)?.find(({ data }) => typeof data?.['zone'] === 'string')
    const zone = joined ? { zone: String(joined.data?.['zone']) } : {}
    return [{ subject: nameOf(subject, ordered), ...zone, ...zoneOf(node, of), states }]
  })
}

/** Whether a pod had run to its end by then, as that of a Job does. Nobody waits for its return. */
function hadFinished(pod: string, ordered: readonly TimelineEvent[], thenMs: number): boolean {
  const last = ordered.findLast(
    ({ subject, kind, atMs }) =>
      subject === pod && atMs <= thenMs && (kind === 'pod.phase' || kind === 'pod.created'),
  )
  return last?.data?.['phase'] === 'Succeeded' || last?.data?.['phase'] === 'Failed'
}

/** The name of a volume's claim, which shows whose volume it is. */
function nameOf(subject: string, events: readonly TimelineEvent[]): string {
  const [kind, name] = subject.split('/')
  if (kind !== 'attachment') return subject
  const claim = events.find(
    (event) => event.kind === 'claim.phase' && event.data?.['volume'] === name,
  )
  return `volume/${claim?.subject?.replace('claim/', '') ?? name}`
}

/** @param events about one subject, by their time */
function statesOf(events: readonly TimelineEvent[], fromMs: number): Change[] {
  const isBorn = BIRTHS.includes(events[0]?.kind ?? '')
  const changes: Change[] = [{ atMs: fromMs, state: isBorn ? 'absent' : 'ready' }]
  for (const { atMs, kind } of events) {
    const state = STATES[kind] ?? 'ready'
    const last = changes.at(-1)
    // A pod that is ending is also not ready. A waiting pod gets the same reason again and again.
    if (!last || state === last.state || (last.state === 'ending' && state === 'not-ready'))
      continue
    if (atMs <= fromMs) changes.pop()
    changes.push({ atMs: Math.max(atMs, fromMs), state })
  }
  const [end] = changes.slice(-1)
  return changes.length > MAX_STATES && end ? [...changes.slice(0, MAX_STATES - 1), end] : changes
}

/**
 * Sorts lanes by zone. If there are too many, those of subjects that were affected are kept first.
 */
function inOrder(lanes: readonly Lane[], { zones = [] }: StoryOf): Lane[] {
  const kept = new Set(
    lanes.toSorted((a, b) => Number(isWhole(a)) - Number(isWhole(b))).slice(0, MAX_LANES),
  )
  const names = zones.map(({ name }) => name)
  // A zone's own lane is the heading of the others.
  const kindOf = ({ subject, fault }: Lane): number =>
    subject.startsWith('zone/')
      ? -2
      : fault === undefined
        ? KINDS.indexOf(subject.split('/')[0] ?? '')
        : -1
  return lanes
    .filter((lane) => kept.has(lane))
    .toSorted(
      (a, b) =>
        names.indexOf(a.zone ?? '') - names.indexOf(b.zone ?? '') ||
        kindOf(a) - kindOf(b) ||
        a.subject.localeCompare(b.subject, 'en', { numeric: true }),
    )
}

/** Whether the subject of a lane was not affected. */
export function isWhole({ states }: Lane): boolean {
  return states.every(({ state }) => state === 'ready')
}
