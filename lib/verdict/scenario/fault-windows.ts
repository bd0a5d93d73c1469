import { declarationOf } from '../../base/model/built-in-faults.ts'
import { phaseText } from '../checkers/availability-text.ts'
import { byFault, downtimeScope, spanOf } from '../checkers/fault-scopes.ts'
import type { Window } from '../checkers/limits.ts'
import { GROUPS, type OperationGroup } from '../judge/operation-groups.ts'
import type { Phase } from '../checkers/phases.ts'
import { type LoadScope, zonesFor } from '../judge/carried.ts'
import type { DowntimeScope } from '../judge/downtime.ts'
import { isIn, SECOND_NS, type Span } from '../judge/span.ts'
import { zonesUnder } from './served-zones.ts'
import type { ScenarioLoad } from './record.ts'

/** The scopes in which the goals apply to one fault, or to faults that overlap. */
export interface FaultWindow extends Span {
  /** Each has the goal `rto` as its limit. */
  readonly downtime: Readonly<Record<OperationGroup, readonly DowntimeScope[]>>
  /** The zones that the fault has spared. */
  readonly spared: readonly string[]
  /** The downtime of each zone until a fault hits it, if no outage is expected. */
  readonly ofServed: DowntimeScope
  /** For the p99 and the rate. Operations that may be down until the heal have a scope from the heal. */
  readonly loads: readonly (LoadScope & Window)[]
  /** The whole load until the heal, for the figures that results print. */
  readonly untilHeal: LoadScope
  readonly takesServers: boolean
}

/**
 * The faults' records say which zones must be served. A scenario can only name operations that may be down
 * until the heal.
 *
 * @param failoverLimitMs the limit on downtime
 */
export function faultWindows(record: ScenarioLoad, failoverLimitMs: number): FaultWindow[] {
  const groups = byFault(record.phasesToReturn.filter(({ name }) => name !== 'before'))
  return groups.map((phases) => windowOf(record, phases, phases === groups.at(-1), failoverLimitMs))
}

function windowOf(
  record: ScenarioLoad,
  phases: readonly Phase[],
  atEnd: boolean,
  failoverLimitMs: number,
): FaultWindow {
  const { places, faults, phasesToReturn: all, held } = record
  const whole = spanOf(phases)
  const during = spanOf(phases.filter(({ name }) => name === 'during'))
  const backNs = spanOf(phases.filter(({ name }) => name !== 'after')).untilNs
  const begun = faults.filter(({ beganNs }) => beganNs < during.untilNs)
  const active = begun.filter(({ healNs }) => healNs > whole.fromNs)
  const { spared, served, sending, logging, returned } = zonesUnder(
    places,
    { begun, active },
    { ...during, backNs },
  )
  const firstHealNs = Math.min(...returned.map(({ healNs }) => healNs))
  const afterHeal = phases.filter(({ fromNs }) => fromNs > firstHealNs - SECOND_NS)
  const isHeld = active.some(({ canBeHeld }) => canBeHeld)
  const holds = (isHeld ? (held?.holds ?? []) : []).filter(({ fromNs }) => isIn(fromNs, during))
  const mayBeDown = (kind: OperationGroup): string[] =>
    expectedOutages(record)
      .filter(
        ({ of = kind, fault }) =>
          of === kind && (fault === undefined || phases.some((one) => one.faults?.includes(fault))),
      )
      .flatMap(({ zones }) => zones)
  const split = (zones: readonly string[], kind: OperationGroup, isDown: boolean): string[] =>
    zones.filter((zone) => mayBeDown(kind).includes(zone) === isDown)
  const scopeOf = (zones: readonly string[], beforeHeal: boolean): DowntimeScope => ({
    ...downtimeScope(phases, all, zones, { beforeHeal, atEnd, goesOn: true }),
    leaving: served.leaving,
  })
  const withThem = afterHeal[0]?.name === 'during' ? [] : spared
  const ofReturned = {
    ...downtimeScope(afterHeal, all, withThem, { beforeHeal: false, atEnd }),
    returned,
  }
  const downtimeOf = (kind: OperationGroup): DowntimeScope[] => [
    scopeOf(split(served.zones, kind, false), isHeld),
    { ...scopeOf(split(served.zones, kind, true), false), holds },
    ...(afterHeal.length > 0 ? [ofReturned] : []),
  ]
  const untilHeal = {
    ...(isHeld ? during : { fromNs: whole.fromNs, untilNs: backNs, mayLastUntilNs: whole.untilNs }),
    zones: zonesFor(sending.zones),
    leaving: sending.leaving,
    logging,
    failoverLimitMs,
  }
  const zonesThat = (isDown: boolean): LoadScope['zones'] => ({
    writes: split(sending.zones, 'writes', isDown),
    reads: split(sending.zones, 'reads', isDown),
  })
  const [first = { name: 'during', ...whole }] = phases
  const window = { when: phaseText(first, all), phase: 'during' }
  const fromHeal = { ...untilHeal, fromNs: during.untilNs, untilNs: whole.untilNs }
  const loads = isHeld
    ? [
        { ...untilHeal, ...window, zones: zonesThat(false) },
        { ...fromHeal, when: 'after the heal', phase: 'after', zones: zonesThat(true) },
      ]
    : [{ ...untilHeal, ...window }]
  return {
    ...whole,
    downtime: { writes: downtimeOf('writes'), reads: downtimeOf('reads') },
    spared,
    ofServed: scopeOf(served.zones, isHeld),
    loads: loads.filter(({ zones }) => GROUPS.some((kind) => zones[kind].length > 0)),
    untilHeal,
    takesServers: active.some(({ name }) => ['zone', 'nodes'].includes(declarationOf(name).breaks)),
  }
}

/** The operations that the scenario expects to be down until the heal. */
export function expectedOutages({
  places,
  claims,
  held,
}: Pick<ScenarioLoad, 'places' | 'claims'> & {
  readonly held?: Pick<NonNullable<ScenarioLoad['held']>, 'downUntilHeal'> | undefined
}): ScenarioLoad['claims'] {
  const zones = places.map(({ zone }) => zone)
  return [
    ...(held?.downUntilHeal ?? []).map((of) => ({ zones, of })),
    ...claims.filter(
      ({ fromHeal, maxRatio, phase }) => fromHeal ?? (maxRatio !== undefined && phase === 'during'),
    ),
  ]
}
