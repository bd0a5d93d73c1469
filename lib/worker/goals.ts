import { LONGEST_OUTAGE } from '../checkers/availability.ts'
import { InconclusiveError, MissedGoalError } from '../model/errors.ts'
import type { FaultNumbers, ZoneService } from '../model/fault-numbers.ts'
import type { Evidence, Measure, ScenarioResult } from '../model/scenario.ts'
import { zonesWithLimits } from '../report/explain.ts'
import { formatDuration } from '../report/text.ts'

/** Limits that a user sets for every fault, in addition to the checks of the scenarios. */
export interface Goals {
  /** The longest time that clients may get no answer. */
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
  { phases, zones }: FaultNumbers,
  held: ReadonlySet<string>,
  rtoMs: number,
): Measure[] {
  const healedMs = phases.find(({ phase }) => phase === 'heal-begun')?.atMs ?? 0
  return zones
    .filter(({ due }) => due > 0)
    .map((zone) => {
      const outMs = outageMs(zone, held.has(zone.zone) ? 0 : healedMs)
      return {
        of: zone.zone,
        what: LONGEST_OUTAGE,
        value: Number.isFinite(outMs) ? formatDuration(outMs) : 'until the end',
        limit: `at most ${formatDuration(rtoMs)}`,
        holds: outMs <= rtoMs,
      }
    })
}

/** @param fromMs since the injection; earlier times don't count */
function outageMs({ firstFailureMs, rtoMs, servedAgainMs }: ZoneService, fromMs: number): number {
  if (firstFailureMs === undefined) return 0
  if (rtoMs === undefined || servedAgainMs === undefined) return Number.POSITIVE_INFINITY
  return Math.max(0, Math.min(rtoMs, servedAgainMs - fromMs))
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
      holds: lost === 0 || (rpoMs > 0 && lostMs <= rpoMs),
    },
  ]
}
