import type { FaultNumbers } from '../base/model/fault-numbers.ts'
import {
  brokenLimits,
  type Evidence,
  type ScenarioResult,
  whatText,
} from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { trialName } from '../base/model/zone-trial.ts'
import { firstFew } from '../base/std/list-of.ts'
import { adviceFor, whenOf } from './explain.ts'
import { longerDowntimeMs } from './fault-numbers.ts'
import { faultsText } from './injected-faults.ts'
import { type ReceiptsView, receiptsView } from './missed-receipts.ts'

const MOST_NAMED = 3

export interface Table {
  readonly columns: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

/** What every report says first about a failed or unknown scenario, in this order. */
export interface Opening {
  readonly result: ScenarioResult
  /** What was broken, where, and what happened. */
  readonly headline: string
  /** The rest of the reason; may be empty. */
  readonly more: string
  readonly receipts: ReceiptsView | undefined
  /** The values that broke their limits. */
  readonly figures: Table
  readonly advice: readonly string[]
  readonly repeat: string | undefined
  /** The fault to draw. */
  readonly fault: FaultNumbers | undefined
}

/** Scenarios that have nothing but the same reason share an opening, such as those that never began. */
export function openingsOf(results: readonly ScenarioResult[], summary: RunSummary): Opening[] {
  const groups = Map.groupBy(results, (result) =>
    result.outcome === 'unknown' &&
    result.evidence.length === 0 &&
    !result.numbers?.length &&
    !result.details &&
    !result.repeat
      ? result.reason
      : result,
  )
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (!first) return []
    const opening = openingOf(first, summary)
    if (others.length === 0) return opening
    const same = `The same holds for ${firstFew(
      others.map(({ id }) => id),
      MOST_NAMED,
    )}.`
    return { ...opening, more: `${opening.more} ${same}`.trim() }
  })
}

export function openingOf(result: ScenarioResult, summary: RunSummary): Opening {
  const { reason = 'No reason was given.', outcome, isStopped, zoneTest, repeat } = result
  const check = result.evidence.find(({ summary: said }) => said === reason)
  const faults = (result.numbers ?? []).filter(
    ({ startedAtMs }) => startedAtMs <= (check?.atMs ?? Infinity),
  )
  const [, first = reason, more = ''] = /^(.{1,2000}?\.) (?=[A-Z\d])(.*)$/s.exec(reason) ?? []
  const broken = faults.map((fault) => faultsText(fault, { isPast: true })).filter(Boolean)
  // A doubt may be that the fault did not act, and a guard's reason must come first.
  const isPlain = outcome !== 'fail' || isStopped === true
  const note = isPlain && broken.length > 0 ? [`The fault: ${broken.join(', and later ')}.`] : []
  const headline = zoneTest
    ? `${trialName(zoneTest.trial)}: ${first}`
    : underFaults(first, { ...result, numbers: faults }, check)
  return {
    result,
    headline: isPlain ? `${result.foreign ? `${result.errorClass}: ` : ''}${first}` : headline,
    more: [more, ...note].join(' ').trim(),
    receipts: receiptsView(result, summary),
    figures: {
      columns: ['where', 'what', 'measured', 'limit'],
      rows: brokenLimits(result).map((one) => [
        one.of,
        whatText(one),
        one.value,
        one.limit ?? 'none',
      ]),
    },
    advice: adviceFor(result, summary),
    repeat,
    fault: worstFault(faults),
  }
}

/** Begins a failure's sentence with the faults that came before it. */
function underFaults(
  sentence: string,
  result: ScenarioResult,
  check: Evidence | undefined,
): string {
  const { numbers = [] } = result
  const broken = check?.measures?.filter(({ holds }) => holds === false) ?? []
  const [measure] = broken
  // No fault has caused that.
  if (measure && broken.every(({ phase }) => phase === 'before')) return sentence
  const isDuring =
    measure?.phase === undefined
      ? check && whenOf(result, check) === 'during the fault'
      : measure.phase === 'during'
  const isPast = !isDuring || numbers.length > 1
  const faults = numbers.map((fault) => faultsText(fault, { isPast })).filter(Boolean)
  if (faults.length === 0) return sentence
  const condition = `${isPast ? 'After' : 'With'} ${faults.join(', and later ')}`
  // Another sentence may begin with a name, which must keep its capital.
  return measure || /^\d/.test(sentence)
    ? `${condition}, ${sentence.replace(/^./, (letter) => letter.toLowerCase())}`
    : `${condition}: ${sentence}`
}

/** The fault that lost the most writes, or else that gave the other zones the longest downtime. */
export function worstFault(faults: readonly FaultNumbers[]): FaultNumbers | undefined {
  const stopMs = ({ zones, lostZones = [] }: FaultNumbers): number =>
    longerDowntimeMs(zones.filter(({ zone }) => !lostZones.includes(zone)))
  return faults
    .toSorted(
      (a, b) =>
        (a.rpo?.lost ?? 0) - (b.rpo?.lost ?? 0) ||
        stopMs(a) - stopMs(b) ||
        (a.picture?.untilMs ?? 0) - (b.picture?.untilMs ?? 0),
    )
    .at(-1)
}
