import type { OperationRecord } from '../../base/model/operation.ts'
import type { Counted } from '../../base/model/rate.ts'
import type { Measure } from '../../base/model/scenario.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { formatDuration } from '../../base/std/text.ts'
import { phaseText } from './availability-text.ts'
import type { AvailabilityEvidence } from './availability.ts'
import { countOf, latencyMs } from './findings.ts'
import { groupsIn, isOf, type OperationGroup } from './operation-groups.ts'
import type { Phase } from './phases.ts'
import { placementsIn, TIMES_NOT_KNOWN } from './placements.ts'

type Operation = OperationRecord | Counted

/** The 99th percentile of one zone's writes or reads in one phase. */
interface Latency {
  readonly zone: string
  readonly group: OperationGroup
  readonly phase: Phase
  readonly count: number
  readonly p99Ms: number
  /** Set if the operations at the edges of the phase decide whether it is over the limit. */
  readonly isInDoubt: boolean
}

/**
 * Compares the 99th percentile of the latency with a limit, for each zone's writes and reads. Latency
 * counts from when an operation was due, and one that failed is slower than any limit. Each fault is
 * judged together with its recovery, so that the quiet time after it can't dilute the figure.
 *
 * @param all phases, for the time before the first fault
 */
export function judgeLatency(
  history: readonly Operation[],
  covered: readonly Phase[],
  all: readonly Phase[],
  limitMs: number,
): Judgement<AvailabilityEvidence> {
  const limit = formatDuration(limitMs)
  const isOver = ({ p99Ms, isInDoubt }: Latency): boolean => p99Ms > limitMs && !isInDoubt
  const text = ({ zone, group, phase, count, p99Ms }: Latency): string =>
    p99Ms === Infinity
      ? `Over 1 % of the ${count} ${group} in ${zone} failed ${phaseText(phase, all)} (limit of the p99: ${limit}).`
      : `The p99 of the ${count} ${group} in ${zone} was ${formatDuration(p99Ms)} ${phaseText(phase, all)} (limit: ${limit}).`
  const found = withRecoveries(covered)
    .flatMap((phase) => latenciesIn(history, phase, limitMs))
    .toSorted((a, b) => b.p99Ms - a.p99Ms)
  const certain = found.filter(({ isInDoubt }) => !isInDoubt)
  const measures = certain.map((one): Measure => ({
    of: one.zone,
    what: `p99 of ${one.group}`,
    phase: one.phase.name,
    value: one.p99Ms === Infinity ? 'no answer' : formatDuration(one.p99Ms),
    limit: `at most ${limit}`,
    holds: !isOver(one),
  }))
  const over = found.filter(isOver)
  const evidence = { zones: [], measures, details: over.map(text) }
  const earlier = all
    .filter((phase) => phase.name === 'before' && !covered.includes(phase))
    .flatMap((phase) => latenciesIn(history, phase, limitMs))
    .filter(isOver)
  const caused = over.find(({ zone, group }) =>
    earlier.every((one) => one.zone !== zone || one.group !== group),
  )
  if (caused) return { verdict: 'false', summary: text(caused), evidence }
  const [slow] = over.length > 0 ? earlier : []
  if (slow) {
    return { verdict: 'unknown', summary: `The fault is not to blame. ${text(slow)}`, evidence }
  }
  const unsure = found.find(({ isInDoubt }) => isInDoubt)
  if (unsure) {
    const { group, zone, phase } = unsure
    const summary = `The p99 of the ${group} in ${zone} may have been over ${limit} ${phaseText(phase, all)}. ${TIMES_NOT_KNOWN}`
    return { verdict: 'unknown', summary, evidence }
  }
  const [slowest] = found
  return slowest
    ? { verdict: 'true', summary: text(slowest), evidence }
    : { verdict: 'unknown', summary: 'The clients sent nothing in that time.', evidence }
}

/** A recovery may be too short for a percentile of its own. */
function withRecoveries(phases: readonly Phase[]): Phase[] {
  return phases.flatMap((phase, at) => {
    if (phase.name === 'recovering' && phases[at - 1]?.name === 'during') return []
    const next = phases[at + 1]
    const isFollowed = phase.name === 'during' && next?.name === 'recovering'
    return isFollowed ? { ...phase, untilNs: next.untilNs } : phase
  })
}

function latenciesIn(history: readonly Operation[], phase: Phase, limitMs: number): Latency[] {
  const isOver = (some: readonly Operation[]): boolean => latencyMs(some, 0.99) > limitMs
  const due = history.filter(({ dueNs }) => dueNs >= phase.fromNs && dueNs < phase.untilNs)
  return [...Map.groupBy(due, ({ zone }) => zone)].flatMap(([zone, ofZone]) =>
    groupsIn(ofZone).map((group) => {
      const own = ofZone.filter((one) => isOf(one, group))
      const alike = history.filter((one) => one.zone === zone && isOf(one, group))
      const { best, worst } = placementsIn(alike, phase, (one) => isOver([one]))
      const isInDoubt = isOver(worst) && !isOver(best)
      return { zone, group, phase, count: countOf(own), p99Ms: latencyMs(own, 0.99), isInDoubt }
    }),
  )
}
