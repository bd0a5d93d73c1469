import type { Measure } from '../../base/model/scenario.ts'
import { type Verdict, worst } from '../../base/model/verdict.ts'
import { formatDuration } from '../../base/std/text.ts'
import { downtimeText, percent } from '../../base/wording/outage-text.ts'
import { kindsIn, lateShare, type LoadScope, p99, sampleOf, TELLING_NS } from '../judge/carried.ts'
import { casesOf, type LoadRecord } from '../judge/cases.ts'
import { type Downtime, downtime, type DowntimeScope } from '../judge/downtime.ts'
import { type Finding, judgeLimit } from '../judge/limit.ts'
import { MAY_BE_HIDDEN, troubleText } from '../judge/own-trouble.ts'
import { serversIn } from '../judge/server-use.ts'
import type { Span } from '../judge/span.ts'
import { untakenShare } from '../judge/untaken-share.ts'
import type { OperationGroup } from '../judge/operation-groups.ts'
import { whyMayHaveBorrowed } from './borrowed-cpu.ts'
import { BY_CHANCE, MIN_ACKNOWLEDGED } from './steady-service.ts'

/** A database carries a rate if no more than this share of the operations fails or takes over a second. */
export const MOST_LATE = 0.01

/** What the judge has found about a limit, in words. */
export interface Checked extends Pick<Finding, 'verdict' | 'doubt'> {
  /** Whole sentences, with the figure, the limit, and the reason for a doubt. */
  readonly text: string
  /** One without `holds` is unknown. */
  readonly measures: readonly Measure[]
}

/** What results call a scope. */
export interface Window {
  /** `during the fault` */
  readonly when: string
  /** The phase of its measures. */
  readonly phase?: string | undefined
}

/** Ends the text of a verdict that depends on the exact times of operations. */
export const TIMES_NOT_KNOWN =
  'The background load is counted by the second, so it is not known whether some of its operations were due just inside or outside that time.'

/** A measure's `holds`. */
export function holdsIf(verdict: Verdict): Pick<Measure, 'holds'> {
  return verdict === 'unknown' ? {} : { holds: verdict === 'true' }
}

/** The first of those with the worst verdict. */
export function worstOf<One extends Pick<Checked, 'verdict'>>(
  all: readonly One[],
): One | undefined {
  const verdict = worst(all.map((one) => one.verdict))
  return all.find((one) => one.verdict === verdict)
}

/**
 * Judges the downtime of one kind in each of these scopes, and tells of the worst.
 *
 * @param words `limit` follows the limit: ` from the heal`
 * @returns nothing for scopes in which none of this kind was due
 */
export function checkDowntime(
  load: LoadRecord,
  scopes: readonly DowntimeScope[],
  kind: OperationGroup,
  limitMs: number,
  words: { readonly limit?: string; readonly phase?: string | undefined } = {},
): Checked[] {
  const found = worstOf(
    scopes
      .map((scope) => ({ scope, ...judgeLimit(load, downtime(scope, kind), limitMs) }))
      .filter(({ seen }) => !seen.isEmpty)
      .toSorted((a, b) => b.recorded.best - a.recorded.best),
  )
  if (!found) return []
  const { scope, verdict, doubt, seen, recorded } = found
  const besides =
    recorded.heldMs > 0 ? `, besides the ${formatDuration(recorded.heldMs)} of the hold` : ''
  const limit = `${formatDuration(limitMs)}${words.limit ?? ''}${besides}`
  const zones = [...scope.zones, ...(scope.returned ?? []).map(({ zone }) => zone)]
  const { recorded: ofRecords } = casesOf(load)
  const ofZones = zones
    .map((zone) => ({ zone, ...downtime(onlyIn(scope, zone), kind)(ofRecords) }))
    .filter(({ isEmpty }) => !isEmpty)
  const isSum = ofZones.every(({ best }) => best < recorded.best)
  const measureOf = (of: string, figure: Downtime, holds: Verdict): Measure => ({
    of,
    what: `downtime of ${kind}`,
    ...(words.phase && { phase: words.phase }),
    value: downtimeValue(figure, doubt),
    limit: `at most ${limit}`,
    ...holdsIf(holds),
  })
  const measures = [
    ...ofZones.map((one) =>
      measureOf(one.zone, one, one.worst <= limitMs && !doubt ? 'true' : verdict),
    ),
    ...(isSum ? [measureOf('these zones together', recorded, verdict)] : []),
  ]
  const told = `The ${kind} ${downtimeVerb(recorded)}${isSum ? ' in these zones together' : ''} (limit: ${limit}).`
  const why = doubt ? troubleText(doubt, load, zones, scope) : seen.open[0]?.doubt
  const sentences = doubt === 'busy' || doubt === 'starved' ? [told, why] : [why ?? told]
  const text = verdict === 'unknown' ? sentences.join(' ') : told
  return [{ verdict, ...(doubt && { doubt }), text, measures }]
}

function onlyIn(scope: DowntimeScope, zone: string): DowntimeScope {
  return {
    ...scope,
    zones: scope.zones.filter((one) => one === zone),
    returned: (scope.returned ?? []).filter((one) => one.zone === zone),
  }
}

function downtimeValue({ outage }: Downtime, doubt: Finding['doubt']): string {
  if (doubt !== 'unrecorded') return downtimeText(outage)
  return downtimeText(outage.badMs > 0 ? { ...outage, recovered: false } : undefined)
}

function downtimeVerb({ outage: { badMs, recovered }, best }: Downtime): string {
  if (best > badMs)
    return `were unreliable for at least ${formatDuration(best)}, and never became steady`
  if (badMs === 0) return 'had no downtime'
  return `had a downtime of ${recovered ? '' : 'at least '}${formatDuration(badMs)}`
}

/** Judges the 99th percentile of the writes, and that of the reads. */
export function checkP99(
  load: LoadRecord,
  scope: LoadScope,
  limitMs: number,
  { when, phase }: Window,
): (Checked & { readonly isEmpty: boolean })[] {
  const sample = sampleOf(load, scope)
  const window = sample.failover ? `${when}, outside the failover` : when
  const limit = formatDuration(limitMs)
  return kindsIn(load, scope).map((kind) => {
    const finding = judgeLimit(load, p99(sample, kind), limitMs)
    const { slowest } = finding.recorded
    const { zone = 'all zones', count, ms } = slowest ?? {}
    const what = `${count?.toLocaleString('en-US')} ${kind} in ${zone}`
    const [value, told] =
      ms === undefined
        ? ['not measured', `No ${kind} were due ${window}, so they have no p99.`]
        : ms === Infinity
          ? [
              'over 1 % failed',
              `Over 1 % of the ${what} failed ${window} (limit of the p99: ${limit}).`,
            ]
          : [
              formatDuration(ms),
              `The p99 of the ${what} was ${formatDuration(ms)} ${window} (limit: ${limit}).`,
            ]
    const measure = {
      of: zone,
      what: `p99 of ${kind}`,
      ...(phase && { phase }),
      value,
      limit: `at most ${limit}`,
    }
    const isEmpty = !slowest
    const isAtEdge = finding.verdict === 'unknown' && !finding.doubt && !isEmpty
    const text = isAtEdge ? `The p99 of the ${kind} may have been over ${limit} ${window}.` : told
    return {
      isEmpty,
      ...worded(load, { ...sample, zones: scope.zones[kind] }, finding, measure, text, isEmpty),
    }
  })
}

/** Judges whether the load was carried in the last 15 s of a scope. Without a stated rate, two operations may be chance. */
export function checkRate(load: LoadRecord, scope: LoadScope, { when, phase }: Window): Checked {
  const sample = sampleOf(load, scope)
  const { bad, due } = lateShare(sample)(casesOf(load).recorded)
  const byChance = load.statedRate === undefined && due > MIN_ACKNOWLEDGED ? BY_CHANCE / due : 0
  const most = Math.max(MOST_LATE, byChance)
  const finding = judgeLimit(load, lateShare(sample), most)
  const [value, limit] = [due === 0 ? 'not measured' : percent(bad / due), percent(most)]
  const window = `in the last 15 s ${when}${sample.failover ? ', outside the failover' : ''}`
  const lead = finding.verdict === 'false' ? 'The load was not carried. ' : ''
  const told =
    due === 0
      ? `No operation was due ${window}, so it is not known whether the load was carried.`
      : `${lead}${value} of the operations failed or took over a second ${window} (limit: ${limit}).`
  const what = 'failed and slow operations in the last 15 s'
  const measure = {
    of: 'all zones',
    what,
    ...(phase && { phase }),
    value,
    limit: `at most ${limit}`,
  }
  const borrowed = load.sharesCores && whyMayHaveBorrowed(serversIn(load, scope, sample))
  if (borrowed && finding.verdict === 'true')
    return { verdict: 'unknown', doubt: 'busy', text: borrowed, measures: [measure] }
  const last = {
    fromNs: Math.max(sample.fromNs, sample.untilNs - TELLING_NS),
    untilNs: sample.untilNs,
  }
  const untaken = finding.verdict === 'true' ? untakenShare(load, { ...scope, ...last }) : 0
  if (untaken > most) {
    const text = `Our clients left ${percent(untaken)} of the rate unsent ${when}, because some did not take over their share of a lost zone.`
    return { verdict: 'unknown', doubt: 'unrecorded', text, measures: [measure] }
  }
  const zones = [...scope.zones.writes, ...scope.zones.reads]
  return worded(load, { ...sample, zones }, finding, measure, told, due === 0)
}

/** Adds the verdict to a figure's measure, and the reason for a doubt to its sentence. */
function worded(
  load: LoadRecord,
  where: Span & { readonly zones: readonly string[] },
  { verdict, doubt, hidden }: Finding,
  measure: Measure,
  told: string,
  isEmpty: boolean,
): Checked {
  const measures = [{ ...measure, ...holdsIf(verdict) }]
  if (verdict !== 'unknown' || isEmpty) return { verdict, text: told, measures }
  const ours = hidden ? MAY_BE_HIDDEN : doubt && troubleText(doubt, load, where.zones, where)
  const why = ours ?? TIMES_NOT_KNOWN
  return { verdict, ...(doubt && { doubt }), text: `${told} ${why}`, measures }
}
