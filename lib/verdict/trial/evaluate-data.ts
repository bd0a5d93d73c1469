import { checkDurability, unjudgedSentences } from '../checkers/durability.ts'
import type { MissingWrites } from '../checkers/missing-writes.ts'
import { commonErrorsIn } from '../checkers/common-errors.ts'
import {
  alteredSentences,
  isQuotable,
  type MissedWrite,
  missedWrites,
} from '../checkers/missed-receipts.ts'
import { checkOnePrimary } from '../checkers/one-primary.ts'
import type { ZoneTrial } from '../../base/model/zone-trial.ts'
import { formatDuration } from '../../base/std/text.ts'
import { listOf } from '../../base/std/list-of.ts'
import { lossSpanMs, meetsRpo } from '../checkers/loss.ts'
import { isLostInSearch, LOST_IN_SEARCH } from '../headroom/leave-out.ts'
import type { Doubt, Problem, TrialFindings } from './findings.ts'
import type { ClientsFacts, EarlierWrites } from './record.ts'
import { type OperationRecord, receiptsIn } from '../../base/model/operation.ts'

/** The harness fetches a client's receipts every second. */
const REPORTED_WITHIN_NS = 5e9

/** What a trial did to the data. */
interface DataFindings extends TrialFindings, Pick<ZoneTrial, 'loss'> {
  readonly staleReads: number
  readonly vanishedWrites: number
}

interface LossFindings extends Pick<ZoneTrial, 'loss'> {
  readonly wrong: Problem[]
  readonly unknown: Doubt[]
  readonly summary: string
  /** As the durability checker reports it, for the reports' pictures. */
  readonly lostAcknowledged?: { count: number; firstAtMs: number; lastAtMs: number }
}

/** The two moments at which a trial looks for every write. */
interface Searches {
  /** The last steady stretch before the heal, in the other zones. */
  readonly inDark: MissingWrites
  readonly atEnd: MissingWrites
}

/** The verdict's conditions about data: nothing is lost or made up, and there is one primary. */
export function evaluateData(facts: ClientsFacts): DataFindings {
  const { plan, course, history, clockUncertaintyNs } = facts
  const { stoppedNs = Infinity } = course
  const { inDark, atEnd } = searchesOf(facts)
  const { wrong, unknown, summary, loss, lostAcknowledged } = evaluateLoss(facts, { inDark, atEnd })
  const earlier = evaluateEarlierWrites(facts.earlierWrites)
  wrong.push(...earlier.wrong)
  unknown.push(...earlier.unknown)
  if (course.rivalPrimaries) {
    // It comes first, because it explains the writes that are lost.
    wrong.unshift({
      kind: 'two-primaries',
      text: `After the heal, ${listOf(course.rivalPrimaries)} were each the primary of a separate cluster, and open for writes.`,
    })
  }
  if (inDark.endsStale) {
    unknown.push({
      kind: 'stale-reads',
      text: `An old primary still answered reads when ${plan.zone} came back.`,
    })
  }
  if (atEnd.endsStale) {
    unknown.push({
      kind: 'stale-reads',
      text: 'An old primary still answered reads at the end, so writes may yet be lost.',
    })
  }
  if (!Number.isFinite(clockUncertaintyNs))
    unknown.push({ kind: 'clock-unknown', text: 'The clock of a client is not known.' })
  const stale = new Set([...inDark.stale, ...atEnd.stale])
  const records = history.records.filter((record) => !stale.has(record))
  if (plan.hasOneWriter) {
    const { verdict, summary: text, evidence } = checkOnePrimary(records, { clockUncertaintyNs })
    if (verdict === 'false') wrong.push({ kind: 'two-primaries', text })
    if (evidence.terms.length === 0)
      unknown.push({
        kind: 'writer-unknown',
        text: 'It is not known which server took the writes.',
      })
  }
  const { readsMayLag } = history
  const { counts } = checkDurability(records, {
    clockUncertaintyNs,
    readsMayLag,
    lastReadsNs: stoppedNs,
    background: facts.background,
  }).evidence
  if (counts.duplicated > 0)
    wrong.push({
      kind: 'duplicated-writes',
      text: `${count(counts.duplicated)} writes showed up twice.`,
    })
  if (counts.unexpected > 0) {
    wrong.push({
      kind: 'refused-writes',
      text: `${count(counts.unexpected)} writes showed up although they had been refused.`,
    })
  }
  return {
    wrong,
    unknown,
    summary,
    staleReads: stale.size,
    vanishedWrites: history.vanished(stoppedNs, stale).length,
    ...(loss ? { loss, data: { counts, lostAcknowledged } } : {}),
  }
}

type Searched = Pick<ClientsFacts, 'plan' | 'course' | 'history'>

function searchesOf({ plan, course, history }: Searched): Searches {
  const { dark, settledNs, stoppedNs = Infinity } = course
  const found = history.missingInDark(plan.others, dark, settledNs)
  // Without a limit, the database need not answer before the heal. The last reads then decide.
  const inDark = plan.hasNoLimit
    ? { ...found, unreadSets: 0, unsought: [], endsStale: false }
    : found
  return { inDark, atEnd: history.missingAtEnd([plan.zone, ...plan.others], stoppedNs) }
}

/** The writes of a team's load that a trial counts as lost, and those that were altered. */
export function missedInTrial(facts: Searched): MissedWrite[] {
  const { inDark, atEnd } = searchesOf(facts)
  return missedWrites(facts.history.records, [...inDark.missing, ...atEnd.missing])
}

/** A write that only the zone's return brings back is lost too: a zone may never come back. */
function evaluateLoss(
  {
    plan: { zone, rpoMs },
    course: { dark, stoppedNs = Infinity },
    history,
    background,
    load,
  }: ClientsFacts,
  { inDark, atEnd }: Searches,
): LossFindings {
  const missing = new Set([...inDark.missing, ...atEnd.missing])
  const times = [...missing].map(({ doneNs }) => doneNs / 1e6).toSorted((a, b) => a - b)
  const { kept = 0, unjudged = 0 } = background ?? {}
  const acknowledged = history.acknowledged.length + kept + unjudged
  const all = `${count(acknowledged)} acknowledged writes`
  const unsought = inDark.unsought.filter((write) => !missing.has(write) && !write.background)
  const isReadAtEnd = atEnd.unreadSets + atEnd.unsought.length === 0
  const unknown = [
    ...(inDark.unreadSets > 0 || !areOfOneMoment(unsought)
      ? [`Not all writes could be looked for without ${zone}.`]
      : []),
    ...(isReadAtEnd ? [] : [unreadAtEnd(history.records, stoppedNs)]),
    ...unjudgedSentences(background),
  ].map((text): Doubt => ({ kind: 'unread-writes', text }))
  for (const text of alteredSentences(missedWrites(history.records, missing)))
    unknown.push({ kind: 'altered-writes', text })
  const [firstAtMs] = times
  if (firstAtMs === undefined) {
    const loss = isReadAtEnd && unjudged === 0 ? { loss: { acknowledged, lost: 0, lostMs: 0 } } : {}
    return { wrong: [], unknown, summary: `None of ${all} was lost.`, ...loss }
  }
  const lastAtMs = times.at(-1) ?? firstAtMs
  const lostMs = lossSpanMs({ firstAtMs, lastAtMs }, dark.fromNs / 1e6)
  const cameBack = isReadAtEnd && atEnd.missing.length === 0
  const how = cameBack ? `missing until ${zone} was back` : 'lost'
  const goal =
    rpoMs === 0 ? '' : `, from a span of ${formatDuration(lostMs)} (goal: ${formatDuration(rpoMs)})`
  const summary = `${unjudged > 0 ? 'At least ' : ''}${count(times.length)} of ${all} ${times.length === 1 ? 'was' : 'were'} ${how}${goal}.`
  if (history.acknowledged.every(({ doneNs }) => doneNs / 1e6 >= firstAtMs)) {
    unknown.push({
      kind: 'loss-unbounded',
      text: `${summary} The first write is among them, so the loss may reach further back.`,
    })
  }
  if (inDark.missing.some(({ doneNs }) => doneNs >= dark.untilNs - dark.steadyNs)) {
    unknown.push({
      kind: 'loss-unbounded',
      text: `${summary} The loss was still growing when ${zone} came back. To see where it ends, add --hold with a longer time than the goal.`,
    })
  }
  const isAllowed = meetsRpo({ lost: times.length, lostMs }, rpoMs)
  const isInSearch = isAllowed && isLostInSearch({ firstAtMs, lastAtMs }, load)
  const text = `${summary}${receiptsText([...missing])}${isInSearch ? ` ${LOST_IN_SEARCH}` : ''}`
  return {
    wrong: isAllowed && !isInSearch ? [] : [{ kind: 'lost-writes', text }],
    unknown,
    summary,
    loss: { acknowledged, lost: times.length, lostMs },
    lostAcknowledged: { count: times.length, firstAtMs, lastAtMs },
  }
}

function unreadAtEnd(records: readonly OperationRecord[], stoppedNs: number): string {
  const last = records.filter(({ dueNs }) => dueNs >= stoppedNs)
  return ['Not all writes could be looked for after the heal.', ...commonErrorsIn(last)].join(' ')
}

/**
 * A client falls silent before it has reported its last receipts, so only the last reads can look for
 * those. If it went on writing, the trial has not seen what its zone alone had.
 */
function areOfOneMoment(unsought: readonly OperationRecord[]): boolean {
  const timesNs = unsought.map(({ doneNs }) => doneNs).toSorted((a, b) => a - b)
  return (timesNs.at(-1) ?? 0) - (timesNs[0] ?? 0) <= REPORTED_WITHIN_NS
}

function receiptsText(lost: readonly OperationRecord[]): string {
  const first = receiptsIn(lost.toSorted((a, b) => a.doneNs - b.doneNs).slice(0, 3))
  if (first.length === 0 || !first.every(({ receipt }) => isQuotable(receipt))) return ''
  return ` The receipts begin with ${listOf(first.map(({ receipt }) => receipt))}.`
}

function count(value: number): string {
  return value.toLocaleString('en-US')
}

/** No goal `rpo` allows this loss: the writes had outlasted a fault, and the database was whole again. */
export function evaluateEarlierWrites(
  earlier: EarlierWrites | undefined,
  unit: 'trial' | 'load' = 'trial',
): Pick<TrialFindings, 'wrong' | 'unknown'> {
  if (!earlier) return { wrong: [], unknown: [] }
  const { lost, unread } = earlier
  const share = (part: number): string =>
    `${count(part)} of ${count(earlier.count)} acknowledged writes of earlier ${unit}s`
  const [was, it] = lost === 1 ? ['was', 'It was'] : ['were', 'They were']
  return {
    wrong:
      lost === 0
        ? []
        : [
            {
              kind: 'lost-earlier-writes',
              text: `${share(lost)} ${was} lost. ${it} still there when the last ${unit} ended.`,
            },
          ],
    unknown:
      unread === 0
        ? []
        : [{ kind: 'unread-writes', text: `${share(unread)} could not be looked for.` }],
  }
}
