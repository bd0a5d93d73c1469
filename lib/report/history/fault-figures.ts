import { lastsUntilHealed } from '../../base/model/built-in-faults.ts'
import type { CarriedLoad } from '../../base/model/carried-load.ts'
import type { CatchUp } from '../../base/model/catch-up.ts'
import {
  type Downtime,
  downtimeOf,
  type FaultNumbers,
  type ZoneService,
} from '../../base/model/fault-numbers.ts'
import { type RecoveryTime, waitedMs } from '../../base/model/recovery-time.ts'
import { isSickZone, type ZoneTrial } from '../../base/model/zone-trial.ts'
import { outageOf } from '../../base/wording/outage-text.ts'
import { type Figure, kindOf, timeFigure, worstOfEach } from './figure.ts'
import { loadFigures } from './load-figures.ts'

/** The figures of one fault. */
export interface FaultFigures {
  readonly figures: readonly Figure[]
  /** Those that our own busy time has affected. They say nothing about the database. */
  readonly spoiled: readonly Figure[]
}

const KINDS = ['writes', 'reads'] as const

/** @param byStops see `observe` */
export function trialFigures(
  trial: ZoneTrial,
  numbers: readonly FaultNumbers[],
  byStops: boolean,
): FaultFigures {
  const place = trial.primary === undefined ? 'a zone' : "the primary's zone"
  const [fault, isLong] = [
    trial.isReturnKnown ? 'search' : (trial.secondFailure ?? trial.fault.replace('zone-', '')),
    'isLong' in trial,
  ]
  const kind = `${isLong ? 'long ' : ''}${fault} of ${place}`
  const scope = `${fault}${isLong ? '/long' : ''}${trial.primary === undefined ? '' : '/primary'}`
  const isSick = isSickZone(trial)
  const hadDowntime = KINDS.some((one) => trial[one] && outageOf(trial[one]).badMs > 0)
  const healed = numbers.findLast(({ catchUp }) => catchUp) ?? numbers.at(-1)
  const ofDatabase = [
    ...clientFigures(trial, isSick, byStops),
    ...loadFigures(trial.load, hadDowntime),
    // The whole time would include the dark, whose length follows from the downtime.
    ...(healed?.recovery?.databaseMs === undefined ? [] : backFigures(healed)),
    ...catchUpFigures(trial.catchUp, healed),
  ]
  const ofApplication = trial.application ? clientFigures(trial.application, isSick, byStops) : []
  const figures = [
    ...ofDatabase.map((figure) => within(scope, `${kind}: `, figure)),
    ...ofApplication.map((figure) =>
      within(`${scope}/application`, `${kind}, application: `, figure),
    ),
  ]
  return underLoad(figures, trial.load, !isSick)
}

/** @param at the fault's place in its scenario, from 0 */
export function faultFigures(numbers: FaultNumbers, at: number, byStops: boolean): FaultFigures {
  const { zones, load, wasHeld } = numbers
  const hadDowntime = zones.some(
    (zone) => load?.zones.includes(zone.zone) && wasDownBeforeHeal(zone),
  )
  const figures = [
    ...downtimeFigures('clients', numbers, byStops),
    ...loadFigures(load, hadDowntime),
    ...backFigures(numbers),
    ...catchUpFigures(numbers.catchUp, numbers),
    ...lostWrites(numbers.rpo),
    ...downtimeFigures('application', numbers, byStops).map((figure) =>
      within('application', 'application: ', figure),
    ),
  ].map((figure) =>
    within(`fault-${at + 1}`, at === 0 ? '' : `fault ${at + 1}: `, {
      ...figure,
      ...(wasHeld && { wasHeld }),
    }),
  )
  return underLoad(figures, load, zones.length > 0 && numbers.lostZones !== undefined)
}

/** Adds the load to each figure, and sorts out those that a busy machine has spoiled. */
function underLoad(
  figures: readonly Figure[],
  load: CarriedLoad | undefined,
  hasLostZone: boolean,
): FaultFigures {
  const hadTakeover = load ? load.forZones.length > 0 : hasLostZone
  const all = figures.map((figure): Figure => ({
    ...figure,
    ...(load && { rate: load.statedRate ?? load.offeredPerSecond }),
    ...(hadTakeover && { hadTakeover }),
  }))
  const isSpoiled = (figure: Figure): boolean =>
    load?.bottleneck !== undefined && ['latency', 'errors'].includes(kindOf(figure))
  return { figures: all.filter((one) => !isSpoiled(one)), spoiled: all.filter(isSpoiled) }
}

function within(scope: string, label: string, figure: Figure): Figure {
  return { ...figure, id: `${scope}/${figure.id}`, what: label + figure.what }
}

function ignoringHold(figure: Figure, ignoresHold: boolean): Figure {
  return ignoresHold ? { ...figure, ignoresHold } : figure
}

/** A sick zone can cause bad seconds for as long as it lasts. A lost one causes them until the failover. */
function clientFigures(
  trial: Pick<ZoneTrial, 'writes' | 'reads' | 'loss'>,
  isSick: boolean,
  byStops: boolean,
): Figure[] {
  const stops = KINDS.flatMap((kind): Figure[] => {
    const measured = trial[kind]
    if (!measured) return []
    const what = `downtime of ${kind}`
    if (byStops) return [timeFigure(kind, what, measured.stoppedMs, measured.resumed)]
    const { badMs, recovered } = outageOf(measured)
    const { outage, afterHeal } = measured
    const figures = [ignoringHold(timeFigure(kind, what, badMs, recovered), !isSick)]
    if (afterHeal) {
      const id = `${kind}-after-heal`
      figures.push(timeFigure(id, `${what} after the heal`, afterHeal.badMs, afterHeal.recovered))
    }
    if (outage) {
      figures.push({
        id: `error-rate-${kind}`,
        what: `failed or slow ${kind} outside the downtime`,
        unit: 'percent',
        value: Math.round(outage.errorRate * 1000) / 10,
      })
    }
    return figures
  })
  return [...stops, ...lostWrites(trial.loss)]
}

function downtimeFigures(
  of: 'clients' | 'application',
  numbers: FaultNumbers,
  byStops: boolean,
): Figure[] {
  const { picture, recovery, injected, phases, judgedDowntime } = numbers
  const zones = of === 'clients' ? numbers.zones : (numbers.application ?? [])
  const hit = new Set(picture?.lanes.filter(({ fault }) => fault).map(({ zone }) => zone))
  const canLast = injected?.some(({ name }) => lastsUntilHealed(name)) ?? true
  const healMs = phases.find(({ phase }) => phase === 'heal-begun')?.atMs ?? 0
  const longest = worstOfEach(
    zones.flatMap((zone) => {
      const { servedAgainMs = 0, heldMs } = zone
      const followsFault = canLast && (heldMs !== undefined || servedAgainMs > healMs)
      return zoneFigures(zone, hit.has(zone.zone), byStops).map((figure) =>
        ignoringHold(withOwnPart(figure, zone, recovery), !followsFault),
      )
    }),
  )
  return longest.map((figure) => {
    const kind = KINDS.find((one) => one === figure.id)
    return together(figure, kind && judgedDowntime?.[of][kind])
  })
}

/** Zones that were down at different times add up, as they do for the goal `rto`. */
function together(longest: Figure, judged: Downtime | undefined): Figure {
  const { value, ownMs } = longest
  const moreMs = Math.max(0, Math.round(judged?.badMs ?? 0) - value)
  return {
    ...longest,
    value: value + moreMs,
    ...(ownMs !== undefined && { ownMs: ownMs + moreMs }),
  }
}

function wasDownBeforeHeal({ outages, outagesAfterHeal }: ZoneService): boolean {
  return KINDS.some((kind) => (outages?.[kind].badMs ?? 0) > (outagesAfterHeal?.[kind].badMs ?? 0))
}

/** A pod may be Ready only once it has caught up, so the time until then is no wait. */
function catchUpFigures(catchUp: CatchUp | undefined, numbers: FaultNumbers | undefined): Figure[] {
  if (!catchUp || catchUp.state === 'unknown') return []
  const { state, ms, isFromEffect = false, longestOutage } = catchUp
  const id = isFromEffect ? 'catch-up-from-fault' : 'catch-up'
  const figure = timeFigure(id, 'time to catch up', ms, state === 'caught-up')
  const fromMs = numbers && catchUpBeganMs(catchUp, numbers)
  const waits = numbers?.recovery?.waits ?? []
  const waited = fromMs === undefined ? 0 : Math.floor(waitedMs(waits, fromMs, fromMs + ms))
  return [
    ignoringHold({ ...figure, waitedMs: waited }, isFromEffect),
    ...(longestOutage?.ms === undefined
      ? []
      : [timeFigure('longest-outage', 'longest outage to catch up from', longestOutage.ms)]),
  ]
}

/** The moment from which a catch-up counts, since the injection. Undefined if the report doesn't show it. */
function catchUpBeganMs(
  { isFromEffect, readyMs }: CatchUp,
  { phases }: FaultNumbers,
): number | undefined {
  const name = isFromEffect ? 'pod-ready' : 'heal-begun'
  const found = phases.find(({ phase }) => phase === name)
  const atMs = found?.lastMs ?? found?.atMs
  if (!isFromEffect) return atMs
  return atMs === undefined || readyMs === undefined ? undefined : Math.max(0, atMs - readyMs)
}

function backFigures({ phases, recovery }: FaultNumbers): Figure[] {
  const steady = phases.find(({ phase }) => phase === 'steady-state')
  if (!steady) return []
  const figure = timeFigure('steady-state', 'pods and nodes back after', steady.atMs)
  return [
    {
      ...figure,
      ...(recovery?.databaseMs !== undefined && { ownMs: recovery.databaseMs }),
      ...(recovery && { waitedMs: Math.min(figure.value, waitedMs(recovery.waits)) }),
    },
  ]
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
    return proven ? [] : [timeFigure(`outage${suffix}`, `downtime${where}`, rtoMs ?? 0, hasEnded)]
  return KINDS.flatMap((kind) => {
    const downtime = downtimeOf([zone], kind)
    if (!downtime) return []
    const what = `downtime of ${kind}${where}`
    const isDown = stillDown?.includes(kind) ?? !hasEnded
    return timeFigure(kind + suffix, what, downtime.badMs, proven !== undefined || !isDown)
  })
}

function lostWrites(loss: { readonly lost: number } | undefined): Figure[] {
  return loss ? [{ id: 'lost', what: 'writes lost', unit: 'writes', value: loss.lost }] : []
}
