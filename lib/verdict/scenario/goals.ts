import { breaksLimit } from '../checkers/outage.ts'
import { InconclusiveError, MissedGoalError } from '../../base/model/errors.ts'
import type { FaultNumbers, ZoneService, RecoveryPoint } from '../../base/model/fault-numbers.ts'
import {
  type Evidence,
  type Measure,
  type ScenarioResult,
  zonesWithLimits,
} from '../../base/model/scenario.ts'
import { ERROR_RATE, percent } from '../../base/wording/outage-text.ts'
import { formatDuration } from '../../base/std/text.ts'

/** Limits that a user sets for every fault, in addition to the checks of the scenarios. */
export interface Goals {
  /** The most bad seconds that a zone's reads, or its writes, may have. */
  readonly rtoMs?: number
  /** Acknowledged writes from this time before the fault may be lost. 0: none. */
  readonly rpoMs?: number
}

/**
 * Compares the effects of a scenario's faults with the goals.
 *
 * If no check sets a limit for a zone, the fault itself took the zone away. Then the time starts
 * when the zone is back, because nobody could serve it before.
 *
 * @returns each measured value with its goal; undefined if there is no goal or no measured value
 */
export function judgeGoals(
  { rtoMs, rpoMs }: Goals,
  { evidence, numbers = [] }: Pick<ScenarioResult, 'evidence' | 'numbers'>,
): Evidence | undefined {
  const held = zonesWithLimits(evidence)
  const measures = numbers.flatMap((fault) => [
    ...(rtoMs === undefined ? [] : recoveries(fault, held, rtoMs)),
    ...(rpoMs === undefined ? [] : losses(fault, rpoMs)),
  ])
  if (measures.length === 0) return undefined
  const missed = measures.filter(({ holds }) => !holds)
  const told = (missed.length > 0 ? missed : measures).map(
    ({ of, what, value, limit }) => `${of}: ${what}: ${value} (goal: ${limit}).`,
  )
  return {
    check: 'goals',
    verdict: missed.length > 0 ? 'false' : 'true',
    summary: told.join(' '),
    measures,
  }
}

/** The result if the effects of the faults could not be measured; undefined without goals. */
export function unmeasuredGoals({ rtoMs, rpoMs }: Goals): Evidence | undefined {
  if (rtoMs === undefined && rpoMs === undefined) return undefined
  const summary = 'The goals could not be checked, because the effects of the faults are not known.'
  return { check: 'goals', verdict: 'unknown', summary }
}

/** The error of a scenario whose checks passed, but that isn't known to have met its goals. */
export function missedGoal({ summary, verdict }: Evidence): MissedGoalError | InconclusiveError {
  if (verdict === 'unknown') return new InconclusiveError(summary)
  return new MissedGoalError(summary, { hint: 'The goals are in zonefall.config.ts.' })
}

function recoveries(
  { zones, application = [] }: FaultNumbers,
  held: ReadonlySet<string>,
  rtoMs: number,
): Measure[] {
  return [...zones, ...application]
    .filter(({ due }) => due > 0)
    .map((zone) => ({
      of: zone.zone,
      what: application.includes(zone) ? 'total outage of the application' : 'total outage',
      ...recovery(zone, held.has(zone.zone), rtoMs),
      limit: `at most ${formatDuration(rtoMs)}`,
    }))
}

/** @param isHeld the zone had to be served during the fault too */
export function recovery(
  { outages, outagesAfterHeal = outages, firstFailureMs, servedAgainMs }: ZoneService,
  isHeld: boolean,
  rtoMs: number,
): Pick<Measure, 'value' | 'holds'> {
  const kinds = Object.values((isHeld ? outages : outagesAfterHeal) ?? {})
  if (kinds.length === 0) return { value: 'not measured', holds: false }
  const broken = kinds.filter((outage) => breaksLimit(outage, rtoMs))
  const isNeverServed = firstFailureMs !== undefined && servedAgainMs === undefined
  if (isNeverServed || broken.some(({ badMs }) => badMs <= rtoMs)) {
    return { value: 'until the end', holds: false }
  }
  const time = formatDuration(Math.max(...kinds.map(({ badMs }) => badMs)))
  const rate = Math.max(...kinds.map(({ errorRate }) => errorRate))
  const errors = rate < ERROR_RATE.high ? '' : `, and ${percent(rate)} of errors outside of it`
  return { value: `${time}${errors}`, holds: broken.length === 0 }
}

function losses({ rpo }: FaultNumbers, rpoMs: number): Measure[] {
  if (!rpo) return []
  const { acknowledged, lost, lostMs } = rpo
  const count = `${lost.toLocaleString('en-US')} of ${acknowledged.toLocaleString('en-US')}`
  return [
    {
      of: 'all zones',
      what: 'loss of acknowledged writes',
      value: lost === 0 ? count : `${count}, up to ${formatDuration(lostMs)} old`,
      limit: rpoMs === 0 ? 'none' : `only from the last ${formatDuration(rpoMs)}`,
      holds: meetsRpo(rpo, rpoMs),
    },
  ]
}

/** Whether the goal allows this loss. A goal of 0 allows none. */
export function meetsRpo(
  { lost, lostMs }: Omit<RecoveryPoint, 'acknowledged'>,
  rpoMs: number,
): boolean {
  return lost === 0 || (rpoMs > 0 && lostMs <= rpoMs)
}
