import type { RecoveryTime, Wait } from '../base/model/recovery-time.ts'
import { concerns, type TimelineEvent } from '../base/model/timeline.ts'
import type { BudgetName } from '../base/std/budgets.ts'
import { textAt } from '../base/std/fields.ts'
import type { FaultStory, Moment, StoryOf } from './fault-story.ts'

/** Milliseconds of the run's clock. */
interface Span {
  readonly fromMs: number
  readonly untilMs: number
}

/** The way back of one of the database's pods. */
interface PodReturn {
  /** When it had ended, or was lost with its node. */
  readonly lostMs: number
  /** Its shutdown, if a living node carried that out before the heal. */
  readonly stopping: readonly Span[]
  /** From when it had a node, a volume and an image, until it was Ready. */
  readonly starting: Span
}

/** zonefall's waits that only AWS can end. */
const WAITS_FOR_AWS: readonly BudgetName[] = [
  'instanceState',
  'nodeReplaced',
  'nodeRebooted',
  'volumeDetached',
  'ec2Settles',
  'experimentSeen',
  'experimentEnded',
]

/** A wait that ends so soon has found at its first look that there was nothing to wait for. */
const FIRST_LOOK_MS = 500

/**
 * Divides the time until pods and nodes were back into the database's own, and the waits for
 * others. The rest is the scenario's, which keeps the fault and makes its checks.
 *
 * @param events the whole run's
 * @returns undefined if they were not seen to be back
 */
export function recoveryTime(
  events: readonly TimelineEvent[],
  of: StoryOf,
  { startedAtMs, steadyAtMs, moments }: FaultStory,
): RecoveryTime | undefined {
  if (steadyAtMs === undefined) return undefined
  const during = events
    .filter((event) => concerns(event, of.scenario))
    .filter(({ scenario = of.scenario }) => scenario === of.scenario)
    .filter(({ atMs }) => atMs >= startedAtMs && atMs <= steadyAtMs)
    .toSorted((a, b) => a.atMs - b.atMs)
  const pods = afterTheirPeers(
    moments.flatMap((one) => (one.phase === 'pod-ready' ? podReturn(one, during, moments) : [])),
  )
  // Ready pods may not be a healthy database yet. The checks for that begin after the heal.
  const checkedFromMs = Math.max(...timesOf(moments, 'pod-ready', 'node-ready', 'fault-healed'))
  const rejoining = { fromMs: Math.min(checkedFromMs, steadyAtMs), untilMs: steadyAtMs }
  const own = pods.flatMap(({ stopping, starting }) => [...stopping, starting, rejoining])
  // A node that was only cut off or frozen comes back without EC2.
  const usesAws = during.some(({ data }) => WAITS_FOR_AWS.some((one) => one === data?.['budget']))
  const waits = divide({ fromMs: startedAtMs, untilMs: steadyAtMs }, own, [
    ['aws', [...waitsWith(during, WAITS_FOR_AWS), ...replacement(moments, startedAtMs)]],
    [usesAws ? 'aws' : 'kubernetes', waitsWith(during, ['nodeReady'])],
    ['kubernetes', [...waitsWith(during, ['nodeLost', 'nodeGone']), ...placements(pods, moments)]],
    // The database's pods can't start before their own volumes are released.
    ['neighbours', waitsWith(during, ['volumesReleased'])],
  ])
  const slowestMs = Math.max(...pods.map((pod) => totalMs([...pod.stopping, pod.starting])))
  const since = (atMs: number): number => Math.round(atMs - startedAtMs)
  return {
    ...(pods.length > 0 && {
      databaseMs: Math.round(slowestMs + totalMs([rejoining])),
      lastStartMs: since(Math.max(...pods.map(({ starting }) => starting.fromMs))),
    }),
    waits: waits.map((wait): Wait => ({
      for: wait.for,
      fromMs: since(wait.fromMs),
      untilMs: since(wait.untilMs),
      ...(wait.for === 'neighbours' && { claims: claimsReleased(during, wait) }),
    })),
  }
}

function podReturn(
  ready: Moment,
  during: readonly TimelineEvent[],
  moments: readonly Moment[],
): PodReturn[] {
  const events = during.filter(({ subject }) => subject === ready.subject)
  const lost = events.find(({ kind }) =>
    /^(pod\.(not-ready|terminating|deleted)|container\.ended)$/.test(kind),
  )
  const back = events.findLast(({ kind }) => kind === 'pod.ready')
  if (!lost || !back) return []
  const isReplaced = lost.data?.['uid'] !== back.data?.['uid']
  const started = events.find(
    ({ kind, data }) =>
      /^(pod\.initializing|container\.(started|ended))$/.test(kind) &&
      data?.['uid'] === back.data?.['uid'],
  )
  const fromMs = isReplaced ? (started ?? back).atMs : freedAtMs(lost, back, moments)
  const starting = { fromMs: Math.min(fromMs, back.atMs), untilMs: back.atMs }
  const shutdown = shutdownOf(events, moments)
  // A heal deletes a pod that has lost its disk. How that pod ends says nothing about the database.
  const healMs = Math.min(...timesOf(moments, 'heal-begun'))
  const stopping = shutdown && shutdown.fromMs < healMs ? [shutdown] : []
  return [{ lostMs: shutdown?.untilMs ?? lost.atMs, stopping, starting }]
}

/** When the fault let go of a pod that stayed in its place. */
function freedAtMs(lost: TimelineEvent, back: TimelineEvent, moments: readonly Moment[]): number {
  const node = moments.find(
    ({ phase, subject }) => phase === 'node-ready' && subject === nodeOf(back),
  )
  const isBackBeforeHeal = !timesOf(moments, 'heal-begun').some((atMs) => atMs < back.atMs)
  const healedMs = isBackBeforeHeal ? [] : timesOf(moments, 'fault-healed')
  return Math.max(lost.atMs, ...(node ? [node.atMs] : healedMs))
}

function shutdownOf(
  events: readonly TimelineEvent[],
  moments: readonly Moment[],
): Span | undefined {
  const told = events.find(({ kind }) => kind === 'pod.terminating')
  const gone = events.find(({ kind }) => kind === 'pod.deleted')
  if (!told || !gone || gone.atMs < told.atMs) return undefined
  const isNodeLost = moments.some(({ subject }) => subject === nodeOf(told))
  return isNodeLost ? undefined : { fromMs: told.atMs, untilMs: gone.atMs }
}

function nodeOf({ data }: TimelineEvent): string {
  return `node/${textAt(data, 'node')}`
}

/** A server may need another one to become Ready, and that one may still wait for its node. */
function afterTheirPeers(pods: readonly PodReturn[]): PodReturn[] {
  const startsMs = pods.map(({ starting }) => starting.fromMs)
  return pods.map(({ starting: { untilMs }, ...pod }) => ({
    ...pod,
    starting: { fromMs: Math.max(...startsMs.filter((atMs) => atMs <= untilMs)), untilMs },
  }))
}

/** The end of an instance and the launch of another, if that was over before any heal waited for it. */
function replacement(moments: readonly Moment[], fromMs: number): Span[] {
  if (timesOf(moments, 'node-removed').length === 0) return []
  const healMs = Math.min(...timesOf(moments, 'heal-begun'))
  return timesOf(moments, 'node-ready')
    .filter((atMs) => atMs < healMs)
    .map((untilMs) => ({ fromMs, untilMs }))
}

/** The time in which pods waited to be started, once the scenario no longer kept them away. */
function placements(pods: readonly PodReturn[], moments: readonly Moment[]): Span[] {
  return pods.map(({ lostMs, starting: { fromMs: untilMs } }) => {
    const freedMs = timesOf(moments, 'heal-begun', 'node-ready').filter((atMs) => atMs <= untilMs)
    return { fromMs: Math.max(lostMs, freedMs.length > 0 ? Math.min(...freedMs) : 0), untilMs }
  })
}

function waitsWith(events: readonly TimelineEvent[], budgets: readonly BudgetName[]): Span[] {
  return events
    .filter(
      ({ kind, data }) => kind === 'wait.end' && budgets.some((one) => one === data?.['budget']),
    )
    .map(({ data, atMs }) => ({ fromMs: atMs - Number(data?.['waitedMs'] ?? 0), untilMs: atMs }))
    .filter(({ fromMs, untilMs }) => untilMs - fromMs > FIRST_LOOK_MS)
}

/** Gives each moment outside of `own` to the first party that was waited for then. */
function divide(
  whole: Span,
  own: readonly Span[],
  parties: readonly (readonly [Wait['for'], readonly Span[]])[],
): Wait[] {
  const spans = [whole, ...own, ...parties.flatMap(([, theirs]) => theirs)]
  const edges = [...new Set(spans.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]))]
    .filter((atMs) => atMs >= whole.fromMs && atMs <= whole.untilMs)
    .toSorted((a, b) => a - b)
  const waits: Wait[] = []
  for (const [index, untilMs] of edges.slice(1).entries()) {
    const fromMs = edges[index] ?? untilMs
    const covers = (span: Span): boolean => span.fromMs <= fromMs && span.untilMs >= untilMs
    const [party] = parties.find(([, theirs]) => theirs.some(covers)) ?? []
    if (party === undefined || own.some(covers)) continue
    const last = waits.at(-1)
    if (last?.for === party && last.untilMs === fromMs) last.untilMs = untilMs
    else waits.push({ for: party, fromMs, untilMs })
  }
  return waits
}

function claimsReleased(events: readonly TimelineEvent[], { fromMs, untilMs }: Span): string[] {
  return events
    .filter(({ kind, atMs }) => kind === 'attachment.detached' && atMs > fromMs && atMs <= untilMs)
    .flatMap(({ data }) => textAt(data, 'claim') ?? [])
}

function timesOf(moments: readonly Moment[], ...phases: readonly Moment['phase'][]): number[] {
  return moments.filter(({ phase }) => phases.includes(phase)).map(({ atMs }) => atMs)
}

function totalMs(spans: readonly Span[]): number {
  return spans.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0)
}
