import type { OperationOutcome, OperationRecord } from '../../base/model/operation.ts'
import type { Measure } from '../../base/model/scenario.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { brokenLimitsText, type CheckedLimit, phaseText } from './availability-text.ts'
import { judge, type Quantiles, quantilesMs, seconds } from './findings.ts'
import { longestGap, type OperationTimes } from './longest-gap.ts'
import { SLOW_NS } from './outage.ts'
import { needsProof, type Phase } from './phases.ts'

/** What the measures of outages are called. Some say in brackets for which operations. */
export const LONGEST_OUTAGE = 'longest time without an answer'

/**
 * The expected availability for the clients of one zone in every phase of a name. Absent limits
 * are not checked.
 */
export interface AvailabilityExpectation {
  readonly zone: string
  readonly phase: string
  /**
   * With fewer acknowledged operations nothing is proven: the verdict is unknown, unless refuted.
   * Default 1, or 0 if `maxRatio` expects them to fail.
   */
  readonly minAcknowledged?: number
  /** The share of due operations that was acknowledged, 0 … 1. */
  readonly minRatio?: number
  readonly maxRatio?: number
  readonly maxGapMs?: number
  /** Until the first success of an operation that was sent in the phase. */
  readonly maxFirstSuccessMs?: number | undefined
  /** Further phases in which the limits hold, however few operations they have. */
  readonly alsoIn?: readonly Phase[]
}

export interface AvailabilityOptions {
  /** The largest difference between any client's clock and the clock that the phases use. */
  readonly clockUncertaintyNs: number
  readonly phases: readonly Phase[]
  readonly expectations: readonly AvailabilityExpectation[]
  /** What the sentences call the history's operations, if they are of one kind. */
  readonly of?: 'writes' | 'reads' | undefined
}

/** The observed availability for one zone in one phase. */
export type ZoneAvailability = {
  readonly zone: string
  readonly phase: string
  readonly due: number
  readonly ok: number
  readonly fail: number
  readonly info: number
  /** `ok / due`; absent when nothing was due. */
  readonly ratio?: number
  readonly longestGap: { readonly fromMs: number; readonly lengthMs: number }
  /**
   * From the phase's begin; absent when nothing succeeded. After a fault or a heal, this is the
   * RTO.
   */
  readonly firstSuccessMs?: number
  /** From the time when an acknowledged operation was due. */
  readonly latencyMs?: Quantiles
  /** Why operations were not acknowledged, and how many. */
  readonly errors: Readonly<Record<string, number>>
}

export type AvailabilityEvidence = {
  readonly zones: readonly ZoneAvailability[]
  /** The values that have a limit. */
  readonly measures: readonly Measure[]
  readonly details: readonly string[]
}

interface ZoneHistory extends OperationTimes {
  readonly records: readonly OperationRecord[]
}

/**
 * Whether the clients of a zone were served, phase by phase.
 * - An operation belongs to the phase in which it was due (open loop), if the clocks are exact
 *   enough to be sure. An operation that was due just before a fault and was hit by it counts as
 *   before. So if all operations of a phase are expected to succeed, end the phase earlier, by the
 *   longest time that an operation may take.
 * - A gap is time without an acknowledgement in the zone while an operation waits. It begins when
 *   the next operation was due. It is cut at the phase's ends, unless `gapsGoOn`, and ends with the
 *   load.
 * - The first success is the first acknowledgement of an operation that was sent in the phase.
 * - Until a fault was seen to act, failures and gaps count, but answers prove nothing: `countedFor`.
 *   Nor do those that came after the heal.
 *
 * The verdict is false when an expectation is not met. It is unknown when too few operations were
 * acknowledged, or none was due. Operations without a record count as `info`: see
 * `completeHistory`. n log n.
 *
 * @throws RangeError on an expectation about a phase that doesn't exist
 */
export function checkAvailability(
  history: Iterable<OperationRecord>,
  { clockUncertaintyNs, phases, expectations, of }: AvailabilityOptions,
): Judgement<AvailabilityEvidence> {
  const zones = zonesOf(history)
  const seen = [...zones].flatMap(([zone, ofZone]) =>
    phases.map((phase) => countedFor({ zone }, ofZone, phase, clockUncertaintyNs).all.row),
  )
  const what = of ?? 'operations'
  const broken: CheckedLimit[] = []
  const measures: Measure[] = []
  const summaries: string[] = []
  const unknown: string[] = expectations.length === 0 ? ['Nothing is expected of any zone.'] : []
  for (const { expected, phase, mustProve } of expectations.flatMap((one) =>
    casesOf(one, phases),
  )) {
    const ofZone = zones.get(expected.zone)
    const counted = ofZone && countedFor(expected, ofZone, phase, clockUncertaintyNs)
    if (counted === undefined || counted.all.row.due === 0) {
      if (!mustProve) continue
      unknown.push(`The clients in ${expected.zone} sent no ${what} ${phaseText(phase, phases)}.`)
      continue
    }
    summaries.push(told(counted, phase, phaseText(phase, phases)))
    const limits = limitsOf(expected, counted, (2 * clockUncertaintyNs) / 1e6)
    measures.push(...limits.map(({ measure }) => measure))
    broken.push(...limits.filter(({ measure }) => !measure.holds))
    const needed = expected.minAcknowledged ?? (expected.maxRatio === undefined ? 1 : 0)
    const { row, late } = counted.proven
    const isHealed = phase.name === 'during' && phase !== phases.at(-1)
    const [okCount, heldCount] = isHealed ? [row.ok - late.count, late.slow] : [row.ok, 0]
    const where = `${what} in ${expected.zone} were acknowledged`
    if (mustProve && (okCount < needed || row.due === 0)) {
      unknown.push(
        `Only ${okCount} of ${row.due} ${where} ${phaseText(phase, phases)}, and the check needs ${needed || 'some'}.`,
      )
    } else if ((row.ok - heldCount) / row.due < (expected.minRatio ?? 0)) {
      unknown.push(`${heldCount} of ${row.due} ${where} only after the heal, which proves nothing.`)
    }
  }
  if (broken.length === 0) return judge([], unknown, summaries.join(' '), { zones: seen, measures })
  const details = brokenLimitsText(broken, phases, what)
  return {
    verdict: 'false',
    summary: details.join(' '),
    evidence: { zones: seen, measures, details },
  }
}

function casesOf(
  expected: AvailabilityExpectation,
  phases: readonly Phase[],
): { expected: AvailabilityExpectation; phase: Phase; mustProve: boolean }[] {
  const named = phases.filter(({ name }) => name === expected.phase)
  if (named.length === 0) {
    throw new RangeError(
      `There is no phase ${expected.phase}; there are ${phases.map(({ name }) => name).join(', ')}.`,
    )
  }
  return [
    ...named.map((phase) => ({ expected, phase, mustProve: needsProof(phase, named) })),
    ...(expected.alsoIn ?? []).map((phase) => ({ expected, phase, mustProve: false })),
  ]
}

function zonesOf(history: Iterable<OperationRecord>): Map<string, ZoneHistory> {
  const zones = new Map<string, OperationRecord[]>()
  for (const record of history) {
    const records = zones.get(record.zone)
    if (records === undefined) zones.set(record.zone, [record])
    else records.push(record)
  }
  return new Map(
    [...zones].map(([zone, records]) => {
      const okNs = records.filter(({ outcome }) => outcome === 'ok').map(({ doneNs }) => doneNs)
      const dueNs = records.map((record) => record.dueNs)
      return [zone, { records, okNs: rising(okNs), dueNs: rising(dueNs) }]
    }),
  )
}

/** A part of a phase, and what a zone saw in it. */
interface Part {
  readonly phase: Phase
  readonly row: ZoneAvailability
  /** The acknowledgements that came after its end, and those of them that were already slow by then. */
  readonly late: { readonly count: number; readonly slow: number }
}

interface Counted {
  /** From the first sign of a fault, be it only a failed operation. Gaps are the whole phase's. */
  readonly all: Part
  /** From when the faults were seen to act. Only these answers were surely given under them. */
  readonly proven: Part
}

/** Of several faults, refusals are expected from the first, and service must outlast the last. */
function countedFor(
  { zone, maxRatio }: Pick<AvailabilityExpectation, 'zone' | 'maxRatio'>,
  ofZone: ZoneHistory,
  whole: Phase,
  uncertaintyNs: number,
): Counted {
  const from = (fromNs: number): Part => {
    const phase = { ...whole, fromNs: Math.max(whole.fromNs, fromNs) }
    return { phase, ...measure(zone, ofZone, phase, uncertaintyNs) }
  }
  const { seenNs = [] } = whole
  const proven = from(
    maxRatio === undefined ? Math.max(...seenNs) : (rising(seenNs)[0] ?? -Infinity),
  )
  if (seenNs.length === 0) return { all: proven, proven }
  const failed = ofZone.records.filter((one) => one.outcome !== 'ok' && one.dueNs >= whole.fromNs)
  const [failedNs = Infinity] = rising(failed.map(({ dueNs }) => dueNs - Math.ceil(uncertaintyNs)))
  const { phase, row, late } = from(Math.min(failedNs, ...seenNs))
  const { firstSuccessMs: _unproven, ...counts } = row
  const { firstSuccessMs } = proven.row
  // The wait for the first answer may have begun, and even ended, before the fault was seen.
  const untilNs = proven.phase.fromNs + (firstSuccessMs ?? 0) * 1e6
  const waitedMs = longestGap(ofZone, { fromNs: whole.fromNs, untilNs }).lengthMs
  const first =
    firstSuccessMs === undefined ? {} : { firstSuccessMs: Math.max(firstSuccessMs, waitedMs) }
  return {
    all: { phase, late, row: { ...counts, ...first, longestGap: longestGap(ofZone, whole) } },
    proven,
  }
}

function measure(
  zone: string,
  ofZone: ZoneHistory,
  phase: Phase,
  uncertaintyNs: number,
): Omit<Part, 'phase'> {
  const late = { count: 0, slow: 0 }
  const counts: Record<OperationOutcome, number> = { ok: 0, fail: 0, info: 0 }
  const errors = new Map<string, number>()
  const latenciesNs: number[] = []
  let firstOkNs = Number.POSITIVE_INFINITY
  for (const { dueNs, sentNs, doneNs, outcome, error = 'without a code' } of ofZone.records) {
    const inPhase = sentNs - uncertaintyNs > phase.fromNs && doneNs < phase.untilNs
    if (outcome === 'ok' && inPhase) firstOkNs = Math.min(firstOkNs, doneNs)
    if (dueNs - uncertaintyNs < phase.fromNs || dueNs + uncertaintyNs >= phase.untilNs) continue
    counts[outcome] += 1
    if (outcome === 'ok' && doneNs >= phase.untilNs) {
      late.count += 1
      if (phase.untilNs - dueNs > SLOW_NS) late.slow += 1
    }
    if (outcome === 'ok') latenciesNs.push(doneNs - dueNs)
    else errors.set(error, (errors.get(error) ?? 0) + 1)
  }
  const due = counts.ok + counts.fail + counts.info
  const latencyMs = quantilesMs(latenciesNs)
  const row = {
    zone,
    phase: phase.name,
    due,
    ...counts,
    ...(due === 0 ? {} : { ratio: counts.ok / due }),
    longestGap: longestGap(ofZone, phase),
    ...(firstOkNs === Number.POSITIVE_INFINITY
      ? {}
      : { firstSuccessMs: (firstOkNs - phase.fromNs) / 1e6 }),
    ...(counts.ok === 0 ? {} : { latencyMs }),
    errors: Object.fromEntries([...errors].toSorted(([, a], [, b]) => b - a)),
  }
  return { row, late }
}

function rising(numbers: readonly number[]): number[] {
  return numbers.toSorted((a, b) => a - b)
}

/** Compares a zone with each limit of an expectation. */
function limitsOf(
  expected: AvailabilityExpectation,
  { all, proven }: Counted,
  toleranceMs: number,
): CheckedLimit[] {
  const { zone, minRatio, maxRatio, maxGapMs, maxFirstSuccessMs } = expected
  const { row, phase } = all
  const { longestGap: gap, firstSuccessMs } = row
  const limits: CheckedLimit[] = []
  const add = (
    kind: CheckedLimit['kind'],
    part: Part,
    measure: Required<Omit<Measure, 'of' | 'phase'>>,
  ): void =>
    void limits.push({ kind, ...part, measure: { of: zone, phase: phase.name, ...measure } })
  const shareOf = (part: Part): Pick<Measure, 'what' | 'value'> => ({
    what: 'share of operations answered',
    value: percent(part.row.ratio ?? 0),
  })
  if (minRatio !== undefined) {
    const worse = (proven.row.ratio ?? 1) < (row.ratio ?? 0) ? proven : all
    const holds = (worse.row.ratio ?? 0) >= minRatio
    add('share', worse, { ...shareOf(worse), limit: `at least ${percent(minRatio)}`, holds })
  }
  if (maxRatio !== undefined) {
    const holds = (proven.row.ratio ?? 0) <= maxRatio
    add('share', proven, { ...shareOf(proven), limit: `at most ${percent(maxRatio)}`, holds })
  }
  if (maxGapMs !== undefined) {
    add('gap', all, {
      what: LONGEST_OUTAGE,
      value: tenths(gap.lengthMs),
      limit: `at most ${tenths(maxGapMs)}`,
      holds: gap.lengthMs <= maxGapMs + toleranceMs,
    })
  }
  if (maxFirstSuccessMs !== undefined) {
    const observedMs = (phase.untilNs - phase.fromNs) / 1e6
    add('first-success', all, {
      what: 'time to the first answer',
      value: firstSuccessMs === undefined ? 'none came' : tenths(firstSuccessMs),
      limit: `at most ${tenths(maxFirstSuccessMs)}`,
      holds: (firstSuccessMs ?? observedMs) <= maxFirstSuccessMs + toleranceMs,
    })
  }
  return limits
}

function told({ all: { row }, proven }: Counted, { fromNs, seenNs }: Phase, when: string): string {
  const gap = seconds(row.longestGap.lengthMs * 1e6)
  const delay = seenNs
    ? `; the fault was seen to act after ${seconds(proven.phase.fromNs - fromNs)}`
    : ''
  return `In ${row.zone} ${when}, ${row.ok} of ${row.due} were acknowledged, and the longest gap was ${gap}${delay}.`
}

/** For a table: `61.2 s`. */
function tenths(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}

function percent(ratio: number): string {
  return `${(ratio * 100).toFixed(2)} %`
}
