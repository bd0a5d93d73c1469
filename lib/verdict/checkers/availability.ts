import { isUnrecorded } from '../../base/model/operation.ts'
import type { Measure } from '../../base/model/scenario.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import type { Operation, Share } from '../judge/carried.ts'
import { type Case, casesOf, type LoadRecord, onceForEach } from '../judge/cases.ts'
import { compare, type Figure, type Finding, judgeLimit, type Range } from '../judge/limit.ts'
import { troubleText } from '../judge/own-trouble.ts'
import { lengthOf } from '../judge/span.ts'
import { brokenLimitsText, type CheckedLimit, phaseText } from './availability-text.ts'
import { judge, seconds } from './findings.ts'
import { holdsIf, TIMES_NOT_KNOWN } from './limits.ts'
import { needsProof, type Phase } from './phases.ts'
import { answeredShare, unservedShare } from './served-share.ts'
import { type Answers, answersIn, type ZoneAvailability } from './zone-answers.ts'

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
  /** The operations of a case that count; default: all. */
  readonly select?: (one: Case) => Pick<Case, 'logged' | 'background'>
}

export type AvailabilityEvidence = {
  readonly zones: readonly ZoneAvailability[]
  /** The values that have a limit. */
  readonly measures: readonly Measure[]
  readonly details: readonly string[]
}

/** One zone in one phase, in each case of a load. */
interface Place {
  readonly load: LoadRecord
  readonly phase: Phase
  readonly isHealed: boolean
  readonly when: string
  readonly operations: (one: Case) => Operation[]
  readonly answers: (one: Case) => Answers
}

type JudgedLimit = CheckedLimit & Pick<Finding, 'verdict'> & { readonly why: string }

/** `1 - 0.9` is less than `0.1`. */
const ROUNDING = 1e-12

/**
 * Whether the clients of a zone were served, phase by phase. Until a fault was seen to act, failures and gaps
 * count, but answers prove nothing. Nor do those that came after the heal. The verdict is unknown when too few
 * operations were acknowledged, or none was due.
 *
 * @throws RangeError on an expectation about a phase that doesn't exist
 */
export function checkAvailability(
  load: LoadRecord,
  options: AvailabilityOptions,
): Judgement<AvailabilityEvidence> {
  const { clockUncertaintyNs, phases, expectations, of: what = 'operations' } = options
  const select = onceForEach(options.select ?? ((one: Case) => one))
  const { seen } = casesOf(load)
  const rows = [...Map.groupBy(select(seen).logged, ({ zone }) => zone)].flatMap(([zone, own]) =>
    phases.map((phase) => answersIn(zone, own, phase, clockUncertaintyNs).all.row),
  )
  const limits: JudgedLimit[] = []
  const summaries: string[] = []
  const unproven: string[] = expectations.length === 0 ? ['Nothing is expected of any zone.'] : []
  for (const { expected, phase, mustProve } of expectations.flatMap((one) =>
    phasesFor(one, phases),
  )) {
    const { zone, maxRatio, minAcknowledged = maxRatio === undefined ? 1 : 0 } = expected
    const own = <One extends Operation>(all: readonly One[]): One[] =>
      all.filter((one) => one.zone === zone)
    const place: Place = {
      load,
      phase,
      isHealed: phase.name === 'during' && phase !== phases.at(-1),
      when: phaseText(phase, phases),
      operations: onceForEach((one) => [
        ...own(select(one).logged),
        ...own(select(one).background),
      ]),
      answers: onceForEach((one) =>
        answersIn(zone, own(select(one).logged), phase, clockUncertaintyNs, maxRatio !== undefined),
      ),
    }
    const answers = place.answers(seen)
    if (answers.all.row.due === 0) {
      if (mustProve) unproven.push(`The clients in ${zone} sent no ${what} ${place.when}.`)
      continue
    }
    summaries.push(answersText(answers, phase, place.when))
    limits.push(
      ...judgeShares(expected, place, what),
      ...judgeTimes(expected, place, (2 * clockUncertaintyNs) / 1e6),
    )
    const { row, late } = answers.proven
    const okCount = place.isHealed ? row.ok - late : row.ok
    if (mustProve && (okCount < minAcknowledged || row.due === 0)) {
      unproven.push(
        `Only ${okCount} of ${row.due} ${what} in ${zone} were acknowledged ${place.when}, and the check needs ${minAcknowledged || 'some'}.`,
      )
    }
  }
  const evidence = { zones: rows, measures: limits.map(({ measure }) => measure) }
  const broken = limits.filter(({ verdict }) => verdict === 'false')
  const doubts = limits.filter(({ verdict }) => verdict === 'unknown').map(({ why }) => why)
  if (broken.length === 0)
    return judge([], [...new Set([...doubts, ...unproven])], summaries.join(' '), evidence)
  const details = brokenLimitsText(broken, phases, what)
  return { verdict: 'false', summary: details.join(' '), evidence: { ...evidence, details } }
}

function phasesFor(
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

function judgeShares(
  { zone, minRatio, maxRatio }: AvailabilityExpectation,
  place: Place,
  what: string,
): JudgedLimit[] {
  const { load, phase, isHealed, when, operations } = place
  const { seen } = casesOf(load)
  const { row } = place.answers(seen).all
  const judged = (
    finding: Pick<Finding<Share>, 'verdict' | 'doubt' | 'seen'>,
    ok: number,
    limit: string,
    why: string,
  ): JudgedLimit => {
    const { due } = finding.seen
    const value = percent(ok / Math.max(1, due))
    const measure = { what: 'share of operations answered', value, limit }
    return limitOf('share', zone, place, finding, { row: { ...row, ok, due }, measure, why })
  }
  const atEdges = `The share of the ${what} in ${zone} that were acknowledged ${when} may have broken its limit. ${TIMES_NOT_KNOWN}`
  const limits: JudgedLimit[] = []
  if (minRatio !== undefined) {
    const figure = unservedShare(operations, phase, isHealed, load.searches)
    const finding = judgeLimit(load, figure, 1 - minRatio + ROUNDING)
    const { bad, due, held } = finding.seen
    const afterHeal = `${held} of ${due} ${what} in ${zone} were acknowledged only after the heal, which proves nothing.`
    if (due > 0)
      limits.push(
        judged(finding, due - bad, `at least ${percent(minRatio)}`, held > 0 ? afterHeal : atEdges),
      )
  }
  if (maxRatio !== undefined) {
    // No trouble of ours can be the reason for an answer.
    const share = answeredShare(operations, phase)(seen)
    const isSilent = operations(seen).some((one) => 'error' in one && isUnrecorded(one))
    const finding = {
      verdict: compare(share, maxRatio),
      seen: share,
      ...(isSilent && { doubt: 'unrecorded' as const }),
    }
    if (share.due > 0)
      limits.push(judged(finding, share.bad, `at most ${percent(maxRatio)}`, atEdges))
  }
  return limits
}

/** @param toleranceMs covers the difference between the clocks */
function judgeTimes(
  { zone, maxGapMs, maxFirstSuccessMs }: AvailabilityExpectation,
  place: Place,
  toleranceMs: number,
): JudgedLimit[] {
  const { row } = place.answers(casesOf(place.load).seen).all
  const judged = (
    kind: CheckedLimit['kind'],
    [what, value]: readonly [string, string],
    limitMs: number,
    msOf: (all: Answers['all']) => number,
  ): JudgedLimit => {
    const figure: Figure = (one) => exactly(msOf(place.answers(one).all))
    const finding = judgeLimit(place.load, figure, limitMs + toleranceMs)
    const measure = { what, value, limit: `at most ${tenths(limitMs)}` }
    return limitOf(kind, zone, place, finding, { row, measure, why: '' })
  }
  const limits: JudgedLimit[] = []
  if (maxGapMs !== undefined) {
    const gap = [LONGEST_OUTAGE, tenths(row.longestGap.lengthMs)] as const
    limits.push(judged('gap', gap, maxGapMs, (all) => all.row.longestGap.lengthMs))
  }
  if (maxFirstSuccessMs !== undefined) {
    const value = row.firstSuccessMs === undefined ? 'none came' : tenths(row.firstSuccessMs)
    const first = ['time to the first answer', value] as const
    limits.push(
      judged(
        'first-success',
        first,
        maxFirstSuccessMs,
        (all) => all.row.firstSuccessMs ?? lengthOf(all.phase) / 1e6,
      ),
    )
  }
  return limits
}

function exactly(value: number): Range {
  return { best: value, worst: value }
}

/** @param told `why` is the reason for a doubt that no trouble of ours has caused */
function limitOf(
  kind: CheckedLimit['kind'],
  zone: string,
  { load, phase }: Place,
  { verdict, doubt }: Pick<Finding, 'verdict' | 'doubt'>,
  told: Pick<JudgedLimit, 'row' | 'why'> & {
    readonly measure: Record<'what' | 'value' | 'limit', string>
  },
): JudgedLimit {
  const measure = { of: zone, phase: phase.name, ...told.measure, ...holdsIf(verdict) }
  const why = doubt ? troubleText(doubt, load, [zone], phase) : told.why
  return { kind, phase, row: told.row, verdict, why, measure }
}

function answersText(
  { all: { row }, proven }: Answers,
  { fromNs, seenNs }: Phase,
  when: string,
): string {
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
