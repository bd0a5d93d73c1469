import type { OperationRecord } from '../../base/model/operation.ts'
import type { Measure } from '../../base/model/scenario.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { formatDuration } from '../../base/std/text.ts'
import type { AvailabilityEvidence } from './availability.ts'
import { attemptsOf, measureOutage } from './outage.ts'
import type { Phase, PhaseName } from './phases.ts'

type Window = { fromNs: number; untilNs: number }

/**
 * Compares the downtime of writes and of reads with a limit, for each fault. A second counts if it is
 * bad in any of the history's zones.
 *
 * @param name of all the phases, if they have one
 */
export function judgeDowntime(
  history: readonly OperationRecord[],
  phases: readonly Phase[],
  limitMs: number,
  name?: PhaseName,
  fromHeal = false,
): Judgement<AvailabilityEvidence> {
  const windows = windowsOf(phases)
  const limit = `${formatDuration(limitMs)}${fromHeal ? ' from the heal' : ''}`
  const whole = downtimes(history, windows)
  const over = whole.filter(({ ms }) => ms > limitMs)
  const byZone = [...Map.groupBy(history, ({ zone }) => zone)].map(
    ([zone, ofZone]) => [zone, downtimes(ofZone, windows)] as const,
  )
  const measures = byZone.flatMap(([zone, ofZone]) =>
    ofZone.map(({ group, ms }): Measure => ({
      of: zone,
      what: `downtime of ${group}`,
      ...(name && { phase: name }),
      value: ms === 0 ? 'none' : formatDuration(ms),
      limit: `at most ${limit}`,
      holds: ms <= limitMs,
    })),
  )
  // Within the limit, the figure is that of the worst zone, as in the reports.
  const worstMs = (group: string): number => {
    const own = byZone.flatMap(([, ofZone]) => ofZone).filter((one) => one.group === group)
    return Math.max(...own.map(({ ms }) => ms))
  }
  const worst = whole.map(({ group }) => ({ group, ms: worstMs(group) }))
  const told = (over.length > 0 ? over : worst).map(({ group, ms }) => {
    const where = ms > worstMs(group) ? ' in these zones together' : ''
    return `The ${group} had ${ms === 0 ? 'no downtime' : `a downtime of ${formatDuration(ms)}`}${where} (limit: ${limit}).`
  })
  return {
    verdict: over.length > 0 ? 'false' : 'true',
    summary: told.join(' '),
    evidence: { zones: [], measures, details: over.length > 0 ? told : [] },
  }
}

/**
 * Phases that touch count as one, so that the heal of one of two faults doesn't halve a downtime. A
 * fault that comes after a heal begins anew.
 */
function windowsOf(phases: readonly Phase[]): Window[] {
  const windows: Window[] = []
  for (const [at, { name, fromNs, untilNs }] of phases.entries()) {
    const last = windows.at(-1)
    const isNewFault = name === 'during' && phases[at - 1]?.name !== 'during'
    if (last?.untilNs === fromNs && !isNewFault) last.untilNs = untilNs
    else windows.push({ fromNs, untilNs })
  }
  return windows
}

/** Of several windows, the longest downtime counts. */
function downtimes(
  history: readonly OperationRecord[],
  windows: readonly Window[],
): { readonly group: string; readonly ms: number }[] {
  const due = history.filter(({ dueNs }) =>
    windows.some(({ fromNs, untilNs }) => dueNs >= fromNs && dueNs < untilNs),
  )
  return Object.entries(attemptsOf(due, ({ outcome }) => outcome !== 'ok'))
    .filter(([, attempts]) => attempts.length > 0)
    .map(([group, attempts]) => ({
      group,
      ms: Math.max(...windows.map((one) => measureOutage(attempts, { ...one, steadyNs: 0 }).badMs)),
    }))
}
