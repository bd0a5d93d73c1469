import {
  downtimeOf,
  FAULT_PHASES,
  type FaultNumbers,
  type FaultPhase,
  type FaultPhaseName,
  type RecoveryPoint,
  type ZoneService,
} from '../base/model/fault-numbers.ts'
import { type CatchUp, catchUpSchema, CAUGHT_UP } from '../base/model/catch-up.ts'
import { catchUpSentences } from '../base/wording/catch-up-text.ts'
import type { TimelineEvent } from '../base/model/timeline.ts'
import { lossSpanMs } from '../verdict/checkers/loss.ts'
import { loadSentences } from './carried-load.ts'
import { faultPicture, zoneOf } from './fault-picture.ts'
import { faultStories, type FaultStory, type Moment, type StoryOf } from './fault-story.ts'
import { injectedFaults, lengthSentences } from './injected-faults.ts'
import { recoverySentences } from './recovery-text.ts'
import { recoveryTime } from './recovery-time.ts'
import { tenths } from '../base/std/tenths.ts'
import { zoneMap } from './zone-map.ts'
import { formatDuration } from '../base/std/text.ts'
import { headroomSentences } from '../base/wording/headroom-text.ts'
import { downtimeText } from '../base/wording/outage-text.ts'
import { type LoadOnRunClock, type ZoneOperations, zoneService } from './zone-service.ts'
import { holdsOf } from '../base/model/fault-events.ts'

/** The operations of a scenario's clients, and the fate of their writes. */
export interface ClientsHistory {
  readonly zones: readonly ZoneOperations[]
  readonly load?: LoadOnRunClock | undefined
  /** Those of the application's clients, if it had any. */
  readonly application?: readonly ZoneOperations[]
  /** A checker's result; absent when there was no such check, or it was inconclusive. */
  readonly durability?: {
    readonly countedAtMs?: number
    readonly acknowledged: number
    readonly lost: number
    /** Times of the lost acknowledgements, on the run's clock. */
    readonly firstAtMs?: number
    readonly lastAtMs?: number
  }
}

/**
 * The numbers of a scenario's faults; empty if it injected none.
 *
 * @param events the whole run's
 */
export function faultNumbers(
  events: readonly TimelineEvent[],
  of: StoryOf,
  clientsAt: ClientsHistory | ((faultAtMs: number, nextFaultAtMs: number) => ClientsHistory) = {
    zones: [],
  },
): FaultNumbers[] {
  const stories = faultStories(events, of)
  const allHolds = holdsOf(events.filter(({ scenario }) => scenario === of.scenario))
  return stories.map((story, index): FaultNumbers => {
    const { startedAtMs, untilMs, steadyAtMs, moments } = story
    const fromMs = startedAtMs
    const nextMs = stories[index + 1]?.startedAtMs ?? Infinity
    const clients = typeof clientsAt === 'function' ? clientsAt(fromMs, nextMs) : clientsAt
    const { countedAtMs = Infinity } = clients.durability ?? {}
    const counted = stories.findLast((one) => one.startedAtMs < countedAtMs)
    const steadyMs = steadyAtMs ?? untilMs
    const healMs = moments.find(({ phase }) => phase === 'heal-begun')?.atMs
    const held = allHolds.filter((hold) => hold.fromMs >= fromMs && hold.fromMs < nextMs)
    const holds = held.filter((hold) =>
      story.faults.some(({ healing }) => healing && healing.atMs >= hold.untilMs),
    )
    const window = { fromMs, healMs, holds, steadyMs, untilMs }
    const zones = clients.zones.map((zone) => zoneService(zone, window))
    const rtos = zones.map((zone) => zone.rtoMs ?? Number.POSITIVE_INFINITY)
    const rtoMs = Math.max(...rtos)
    // A checker judges a whole history, so its result belongs to the last fault before it.
    const rpo = story === counted ? recoveryPoint(clients, fromMs) : undefined
    const lostZones = lostZonesIn(story)
    const picture = faultPicture(
      events,
      of,
      story,
      clients.zones,
      clients.application,
      clients.load,
    )
    const injected = injectedFaults(
      story,
      (subject) =>
        zoneOf(subject, of).zone ??
        picture.lanes.find((lane) => lane.subject === subject && lane.zone)?.zone,
    )
    const catchUp = catchUpIn(events, of, fromMs, nextMs)
    const map = zoneMap(events, of, story)
    const recovery = recoveryTime(events, of, story)
    return {
      startedAtMs,
      ...(lostZones.length > 0 && { lostZones }),
      phases: phasesOf([...moments, ...serviceMoments(zones, fromMs)], fromMs),
      zones,
      ...(catchUp && { catchUp }),
      ...(clients.application && {
        application: clients.application.map((zone) => zoneService(zone, window)),
      }),
      ...(Number.isFinite(rtoMs) ? { rtoMs } : {}),
      ...(rpo === undefined ? {} : { rpo }),
      ...(held.length > 0 && { wasHeld: true }),
      picture,
      injected,
      ...(map && { map }),
      ...(recovery && { recovery }),
    }
  })
}

/** The slowest of the heals that began in this time. */
function catchUpIn(
  events: readonly TimelineEvent[],
  { scenario }: StoryOf,
  fromMs: number,
  untilMs: number,
): CatchUp | undefined {
  return events
    .filter((one) => one.kind === CAUGHT_UP && one.scenario === scenario)
    .filter(
      ({ data = {} }) =>
        Number(data['healBeganAtMs']) >= fromMs && Number(data['healBeganAtMs']) < untilMs,
    )
    .flatMap(({ data }) => catchUpSchema.safeParse(data).data ?? [])
    .toSorted((a, b) => b.ms - a.ms)[0]
}

function lostZonesIn({ faults }: FaultStory): string[] {
  return faults
    .filter(
      ({ name, observed }) => observed && (name === 'zone-outage' || name === 'zone-partition'),
    )
    .map(({ subject }) => subject.slice('zone/'.length))
}

function recoveryPoint(
  { durability }: ClientsHistory,
  injectedMs: number,
): RecoveryPoint | undefined {
  if (durability === undefined) return undefined
  const { acknowledged, lost } = durability
  return { acknowledged, lost, lostMs: lossSpanMs(durability, injectedMs) }
}

function serviceMoments(zones: readonly ZoneService[], fromMs: number): Moment[] {
  return zones.flatMap((service): Moment[] => {
    const { zone, firstFailureMs, servedAgainMs, fail, unrecorded = 0 } = service
    const info = service.info - unrecorded
    // That our own client died is no failure of the database.
    if (firstFailureMs === undefined || (unrecorded > 0 && fail + info === 0)) return []
    const failure: Moment = {
      phase: 'first-failure',
      atMs: fromMs + firstFailureMs,
      evidence: `a client in ${zone}: ${fail} operations failed and ${info} got no answer`,
    }
    if (servedAgainMs === undefined) return [failure]
    const evidence = `a client in ${zone} is served again`
    return [failure, { phase: 'first-success', atMs: fromMs + servedAgainMs, evidence }]
  })
}

/** One row for each phase, but one for each fault and for each zone's return; sorted by time. */
function phasesOf(moments: readonly Moment[], fromMs: number): FaultPhase[] {
  const apart = ['fault-injected', 'first-success']
  const single = moments.filter(({ phase }) => apart.includes(phase)).map((one) => [one])
  const others = moments.filter(({ phase }) => !apart.includes(phase))
  const groups = [...single, ...Map.groupBy(others, ({ phase }) => phase).values()]
  const rows = groups
    .map((group) => group.toSorted((a, b) => a.atMs - b.atMs))
    .flatMap((group) => {
      const [first] = group
      return first === undefined ? [] : [{ first, last: group.at(-1) ?? first, of: group.length }]
    })
    .toSorted(
      (a, b) =>
        a.first.atMs - b.first.atMs ||
        FAULT_PHASES.indexOf(a.first.phase) - FAULT_PHASES.indexOf(b.first.phase),
    )
  return rows.map(({ first, last, of }, index): FaultPhase => {
    const more = of > 1 ? ` (and ${of - 1} more, the last: ${last.evidence})` : ''
    return {
      phase: first.phase,
      atMs: tenths(first.atMs - fromMs),
      ...(of > 1 ? { lastMs: tenths(last.atMs - fromMs) } : {}),
      deltaMs: tenths(first.atMs - (rows[index - 1]?.first.atMs ?? first.atMs)),
      evidence: first.evidence + more,
    }
  })
}

/** The name of each phase for people. */
export const PHASE_WORDS: Readonly<Record<FaultPhaseName, string>> = {
  'fault-injected': 'injected',
  'first-failure': 'first failed operation',
  'container-ended': 'container ended',
  'pod-not-ready': 'pod no longer Ready',
  'node-not-ready': 'node NotReady',
  'node-removed': 'node removed',
  'pod-terminating': 'pod told to end',
  'pod-deleted': 'pod deleted',
  'replacement-pending': 'replacement Pending',
  'volume-detached': 'volume detached',
  'heal-begun': 'healing',
  'node-ready': 'node Ready',
  'fault-healed': 'healed',
  'volume-attached': 'volume attached',
  'container-started': 'container started',
  'pod-ready': 'pod Ready',
  'database-rejoined': 'database rejoined',
  'first-success': 'served again',
  'steady-state': 'pods and nodes back',
}

/** The phases that summarize a fault in one line. */
const MILESTONES: readonly FaultPhaseName[] = [
  'node-not-ready',
  'node-removed',
  'pod-deleted',
  'replacement-pending',
  'heal-begun',
  'pod-ready',
]

/** A fault in one line: what it lost, how the clients were served, and what happened when. */
export function numbersLine(numbers: FaultNumbers): string {
  const { phases, zones, application = [], rpo, recovery, injected = [] } = numbers
  return [
    ...lossSentences(rpo),
    ...zonesSentences('Clients', zones),
    ...loadSentences(numbers.load),
    ...headroomSentences(numbers.load?.headroom),
    ...zonesSentences("The application's clients", application),
    ...lengthSentences(injected),
    courseText(phases),
    ...recoverySentences(recovery),
    ...catchUpSentences(numbers.catchUp),
  ].join(' ')
}

export function lossSentences(rpo: RecoveryPoint | undefined): string[] {
  return rpo ? [`Acknowledged writes: ${lossText(rpo)}.`] : []
}

/** The milestones of a fault, as a sentence. */
export function courseText(phases: readonly FaultPhase[]): string {
  const end = phases.find(({ phase }) => phase === 'steady-state')
  const course = phases
    .filter((row) => row === end || MILESTONES.includes(row.phase))
    .filter(({ atMs }) => !end || atMs <= end.atMs)
    .map(({ phase, atMs, lastMs = atMs }) => {
      // If there are several pods, the last one counts.
      const ms = phase === 'pod-ready' ? lastMs : atMs
      return `${PHASE_WORDS[phase]} after ${formatDuration(Math.max(0, ms))}`
    })
  return `${['Fault injected', ...course].join(', ')}.`
}

/** `lost 0 of 4,812`, or the number of lost writes and the time that they cover. */
export function lossText({ lost, acknowledged, lostMs }: RecoveryPoint): string {
  const count = `lost ${grouped(lost)} of ${grouped(acknowledged)}`
  return lost === 0 ? count : `${count} (${formatDuration(lostMs)})`
}

/**
 * The share of acknowledged operations: never 100 % unless all were acknowledged. A client that was
 * not measured has one only if its records prove some downtime.
 */
export function shareText(zone: ZoneService): string {
  const { ok, due, proven, unrecorded = 0 } = zone
  if (due === 0) return 'nothing due'
  if (proven && !hadDowntime(zone)) return 'not measured'
  const percent = Math.floor(((proven ? ok + unrecorded : ok) / due) * 1000) / 10
  return `${proven ? 'at most ' : ''}${percent >= 99 || percent < 1 ? percent : Math.floor(percent)} %`
}

/** The downtime of these zones' writes, and that of their reads. */
export function downtimeCells(zones: readonly ZoneService[]): [string, string] {
  return [downtimeText(downtimeOf(zones, 'writes')), downtimeText(downtimeOf(zones, 'reads'))]
}

/** The longer of the two downtimes, as far as it is known. */
export function longerDowntimeMs(zones: readonly ZoneService[]): number {
  return Math.max(downtimeOf(zones, 'writes')?.badMs ?? 0, downtimeOf(zones, 'reads')?.badMs ?? 0)
}

export function hadDowntime(zone: ZoneService): boolean {
  return longerDowntimeMs([zone]) > 0
}

/** `no downtime`, `not measured`, or `downtime: writes 12 s, reads none`. */
export function downtimeNote(zone: ZoneService): string {
  const [writes, reads] = downtimeCells([zone])
  if (writes === reads && !hadDowntime(zone)) return writes === 'none' ? 'no downtime' : writes
  return `downtime: writes ${writes}, reads ${reads}`
}

/** Says why clients were not measured; empty if all were. */
export function unmeasuredSentences({
  zones,
  application = [],
}: Pick<FaultNumbers, 'zones' | 'application'>): string[] {
  return [...zones, ...application]
    .filter(({ proven }) => proven)
    .map((service) => {
      const { zone, unrecorded } = service
      const who = zones.includes(service) ? 'Our client' : 'Our client of the application'
      const requests = unrecorded === undefined ? 'its last' : grouped(unrecorded)
      return `${who} in ${zone} left no record of ${requests} requests: it died or went silent, or the scenario ended first.`
    })
}

function zonesSentences(who: string, zones: readonly ZoneService[]): string[] {
  const groups = Map.groupBy(zones, (zone) => {
    if (zone.due === 0) return 'sent no request'
    if (zone.proven && !hadDowntime(zone))
      return 'were not measured, because they died or went silent'
    return `had ${shareText(zone)} of their requests served (${downtimeNote(zone)})`
  })
  return [...groups].map(
    ([text, group]) => `${who} in ${group.map(({ zone }) => zone).join(', ')} ${text}.`,
  )
}

function grouped(count: number): string {
  return count.toLocaleString('en-US')
}
