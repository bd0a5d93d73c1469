import type { CatchUp } from '../../base/model/catch-up.ts'
import { z } from 'zod'
import { currentId } from '../../base/model/aliases.ts'
import { downtimeOf, type FaultNumbers, type ZoneService } from '../../base/model/fault-numbers.ts'
import { type RecoveryTime, waitedMs } from '../../base/model/recovery-time.ts'
import type { ScenarioOutcome, ScenarioResult } from '../../base/model/scenario.ts'
import type { ZoneTrial } from '../../base/model/zone-trial.ts'
import { outageOf } from '../../base/wording/outage-text.ts'
import { formatDuration } from '../../base/std/text.ts'

/** A measured value that can be compared between runs. Less is better. */
export const figureSchema = z.object({
  /** Figures with the same id are compared. Histories store it, so it must never change. */
  id: z.string(),
  /** Says what was measured, and names no zone. */
  what: z.string(),
  unit: z.enum(['ms', 'writes']),
  value: z.number().nonnegative(),
  /** Set if the service had not returned at the end. The value is a lower bound then. */
  isOpen: z.literal(true).exactOptional(),
  /** The database's own part of a time that lasted until its pods had started again. */
  ownMs: z.number().nonnegative().exactOptional(),
  /** The part of a time that is known to be a wait for AWS, Kubernetes or other workloads. */
  waitedMs: z.number().nonnegative().exactOptional(),
  /** For a time that depends on the load: the `downtimeMethod` of its result. */
  method: z.int().exactOptional(),
  /** Set if `underLoad` held the fault. Before 0.7.0, it healed as soon as service was steady. */
  wasHeld: z.literal(true).exactOptional(),
})
export type Figure = z.infer<typeof figureSchema>

/** What a run found out about one scenario, in a form that other runs can be compared with. */
export interface Observation {
  /** The scenario's id. The trials of `eachZone()` change their order, so they share their file's. */
  readonly subject: string
  readonly outcome: ScenarioOutcome
  readonly reason?: string
  readonly figures: readonly Figure[]
}

/** @param byStops measures outages as earlier releases did, to compare with one of their runs */
export function observe(
  result: ScenarioResult,
  all: readonly ScenarioResult[],
  byStops = false,
): Observation {
  const { outcome, reason, zoneTest, numbers = [], downtimeMethod: method } = result
  const id = currentId(result.id)
  const isTrial = all.some((other) => other.file === result.file && other.zoneTest)
  const figures = zoneTest
    ? trialFigures(zoneTest.trial, byStops)
    : numbers.flatMap((fault, at) =>
        faultFigures(fault, byStops).map((figure) =>
          within(`fault-${at + 1}`, at === 0 ? '' : `fault ${at + 1}: `, {
            ...figure,
            ...(fault.wasHeld && { wasHeld: true }),
          }),
        ),
      )
  const withMethod = (figure: Figure): Figure =>
    method !== undefined && (isDowntime(figure) || (method >= LOAD_STAYS && figure.unit === 'ms'))
      ? { ...figure, method }
      : figure
  return {
    subject: isTrial ? id.slice(0, id.lastIndexOf('/')) : id,
    outcome,
    ...(reason !== undefined && outcome !== 'pass' && { reason }),
    figures: figures.map(withMethod),
  }
}

/** Since this method, the load goes on without a lost zone. That gives a returning server more to catch up. */
const LOAD_STAYS = 2

function isDowntime({ id, unit }: Figure): boolean {
  return unit === 'ms' && !/\/(?:steady-state|catch-up)$/.test(id)
}

/** Whether some outages of these results were measured before there were bad seconds. */
export function lacksBadSeconds(results: readonly ScenarioResult[]): boolean {
  return results.some(({ zoneTest, numbers = [] }) =>
    zoneTest
      ? zoneTest.trial.writes && !zoneTest.trial.writes.outage
      : numbers.some(({ zones }) => zones.some(({ due, outages }) => due > 0 && !outages)),
  )
}

/** One observation for each subject of a run, with the worst verdict and the worst of each figure. */
export function bySubject(observations: readonly Observation[]): Map<string, Observation> {
  const weights = { skipped: 0, pass: 1, unknown: 2, fail: 3 }
  const groups = Map.groupBy(observations, ({ subject }) => subject)
  return new Map(
    [...groups].map(([subject, group]) => [
      subject,
      {
        ...group.reduce((a, b) => (weights[b.outcome] > weights[a.outcome] ? b : a)),
        figures: worstOfEach(group.flatMap(({ figures }) => figures)),
      },
    ]),
  )
}

const RANKS = { pass: 0, skipped: 1, unknown: 2, fail: 3 } as const

/** A sentence if the verdict got worse. */
export function worseVerdict(before: Observation, now: Observation): string[] {
  return RANKS[now.outcome] > RANKS[before.outcome]
    ? [`${now.outcome}, was ${before.outcome}: ${now.reason ?? 'no reason was given'}`]
    : []
}

/** A figure is worse if it exceeds another by both an amount and a share. */
export type Noise = Readonly<Record<'amount' | 'share', number>>

/** How many writes a fault loses depends on its moment. Any loss is worse than none. */
const LOSS_NOISE: Noise = { amount: 0, share: 1 }

export function exceeds({ unit, value }: Figure, base: number, ofTimes: Noise): boolean {
  const { amount, share } = unit === 'writes' ? LOSS_NOISE : ofTimes
  return value - base > Math.max(amount, base * share)
}

/**
 * A figure and its earlier values, without the waits for others.
 *
 * Only if the last run had an own part too are these parts compared. Otherwise a database that used
 * to fail over, and now waits for its pod, would look no worse.
 */
export function withoutWaits(
  now: Figure,
  before: readonly Figure[],
): { readonly now: Figure; readonly before: readonly Figure[] } {
  const byOwnPart = [now, before.at(-1) ?? now].every(({ ownMs }) => ownMs !== undefined)
  const reduce = (figure: Figure): Figure => {
    const value = byOwnPart ? (figure.ownMs ?? 0) : figure.value - (figure.waitedMs ?? 0)
    const what = value < figure.value ? `not counting waits, ${figure.what}` : figure.what
    return { ...figure, what, value }
  }
  return {
    now: reduce(now),
    before: before.filter(({ ownMs }) => !byOwnPart || ownMs !== undefined).map(reduce),
  }
}

export function figureText({ unit, value, isOpen }: Omit<Figure, 'id' | 'what'>): string {
  if (isOpen) return 'until the end'
  if (unit === 'writes') return value.toLocaleString('en-US')
  return value === 0 ? '0 s' : formatDuration(value)
}

function worstOfEach(figures: readonly Figure[]): Figure[] {
  const size = ({ isOpen, value }: Figure): number => (isOpen ? Infinity : value)
  return [...Map.groupBy(figures, ({ id }) => id).values()].map((group) =>
    group.reduce((a, b) => (size(b) > size(a) ? b : a)),
  )
}

function within(scope: string, label: string, figure: Figure): Figure {
  return { ...figure, id: `${scope}/${figure.id}`, what: label + figure.what }
}

function time(id: string, what: string, ms: number, hasEnded = true): Figure {
  return {
    id,
    what,
    unit: 'ms',
    value: Math.max(0, Math.round(ms)),
    ...(!hasEnded && { isOpen: true }),
  }
}

function trialFigures(trial: ZoneTrial, byStops: boolean): Figure[] {
  const place = trial.primary === undefined ? 'a zone' : "the primary's zone"
  const [fault, isLong] = [
    trial.secondFailure ?? trial.fault.replace('zone-', ''),
    'isLong' in trial,
  ]
  const kind = `${isLong ? 'long ' : ''}${fault} of ${place}`
  const scope = `${fault}${isLong ? '/long' : ''}${trial.primary === undefined ? '' : '/primary'}`
  const ofApplication = trial.application ? clientFigures(trial.application, byStops) : []
  return [
    ...[...clientFigures(trial, byStops), ...catchUpFigures(trial.catchUp)].map((figure) =>
      within(scope, `${kind}: `, figure),
    ),
    ...ofApplication.map((figure) =>
      within(`${scope}/application`, `${kind}, application: `, figure),
    ),
  ]
}

function clientFigures(
  trial: Pick<ZoneTrial, 'writes' | 'reads' | 'loss'>,
  byStops: boolean,
): Figure[] {
  const stops = (['writes', 'reads'] as const).flatMap((service) => {
    const measured = trial[service]
    if (!measured) return []
    const what = `downtime of ${service}`
    if (byStops) return [time(service, what, measured.stoppedMs, measured.resumed)]
    const { badMs, recovered } = outageOf(measured)
    const { afterHeal } = measured
    return [
      time(service, what, badMs, recovered),
      ...(afterHeal
        ? [
            time(
              `${service}-after-heal`,
              `${what} after the heal`,
              afterHeal.badMs,
              afterHeal.recovered,
            ),
          ]
        : []),
    ]
  })
  return [...stops, ...lostWrites(trial.loss)]
}

function faultFigures(numbers: FaultNumbers, byStops: boolean): Figure[] {
  const { zones, phases, rpo, picture, recovery } = numbers
  const hit = new Set(picture?.lanes.filter(({ fault }) => fault).map(({ zone }) => zone))
  const outages = zones.flatMap((zone) =>
    zoneFigures(zone, hit.has(zone.zone), byStops).map((figure) =>
      withOwnPart(figure, zone, recovery),
    ),
  )
  const steady = phases.find(({ phase }) => phase === 'steady-state')
  return [
    ...worstOfEach(outages),
    ...(steady ? [backFigure(steady.atMs, recovery)] : []),
    ...catchUpFigures(numbers.catchUp),
    ...lostWrites(rpo),
  ]
}

/** Until the pod was Ready, the time may be that of AWS or Kubernetes. */
function catchUpFigures(catchUp: CatchUp | undefined): Figure[] {
  if (!catchUp || catchUp.state === 'unknown') return []
  const { state, ms, readyMs = 0 } = catchUp
  const key = catchUp.isFromEffect ? 'catch-up-from-effect' : 'catch-up'
  return [{ ...time(key, 'caught up after', ms, state === 'caught-up'), waitedMs: readyMs }]
}

function backFigure(atMs: number, recovery: RecoveryTime | undefined): Figure {
  const figure = time('steady-state', 'pods and nodes back after', atMs)
  return {
    ...figure,
    ...(recovery?.databaseMs !== undefined && { ownMs: recovery.databaseMs }),
    ...(recovery && { waitedMs: Math.min(figure.value, waitedMs(recovery.waits)) }),
  }
}

/** A downtime includes a wait only if it lasted until the pods could start. Any other is all the database's. */
function withOwnPart(
  figure: Figure,
  zone: ZoneService,
  recovery: RecoveryTime | undefined,
): Figure {
  const { servedAgainMs = 0, rtoMs = 0 } = zone
  const { lastStartMs = Infinity, waits = [] } = recovery ?? {}
  const waited = waitedMs(waits, servedAgainMs - rtoMs, lastStartMs)
  const hasWaited = servedAgainMs >= lastStartMs && waited > 0 && figure.value >= waited
  return hasWaited ? { ...figure, ownMs: Math.round(figure.value - waited) } : figure
}

/** A client that was not measured has no figure, unless its records prove some downtime. */
function zoneFigures(zone: ZoneService, isHit: boolean, byStops: boolean): Figure[] {
  const { rtoMs, firstFailureMs, outages, proven, stillDown } = zone
  const [suffix, where] = isHit ? ['-in-zone', ' in the zone of the fault'] : ['', '']
  const hasEnded = rtoMs !== undefined || firstFailureMs === undefined
  if (byStops || !outages)
    return proven ? [] : [time(`outage${suffix}`, `downtime${where}`, rtoMs ?? 0, hasEnded)]
  return (['writes', 'reads'] as const).flatMap((kind) => {
    const downtime = downtimeOf([zone], kind)
    if (!downtime) return []
    const what = `downtime of ${kind}${where}`
    const isDown = stillDown?.includes(kind) ?? !hasEnded
    return time(kind + suffix, what, downtime.badMs, proven !== undefined || !isDown)
  })
}

/**
 * The ids under which a history has this figure. Before 0.5.0, a scenario's fault had one figure
 * for both downtimes.
 */
export function idsOf({ id }: Figure): string[] {
  return [id, id.replace(/^(fault-\d+)\/(?:writes|reads)(-in-zone)?$/, '$1/outage$2')]
}

export function isMeasuredAlike(one: Figure, other: Figure): boolean {
  return one.id === other.id && one.method === other.method && one.wasHeld === other.wasHeld
}

/** Turns the sentence about a figure that looks worse than one of another method into a note. */
export function otherMethodNote(worse: string): string {
  return `${worse}. That doesn't count as worse, because another release measured it in another way.`
}

function lostWrites(loss: { readonly lost: number } | undefined): Figure[] {
  return loss ? [{ id: 'lost', what: 'writes lost', unit: 'writes', value: loss.lost }] : []
}
