import { DataLossError } from '../base/model/errors.ts'
import type { RecoveryPoint } from '../base/model/fault-numbers.ts'
import { FILL_EVIDENCE, type ScenarioResult } from '../base/model/scenario.ts'
import { firstSentence } from '../base/std/text.ts'
import { inApplication } from '../base/wording/outage-text.ts'
import type { Doubt, Problem } from '../verdict/trial/findings.ts'
import { nameOf } from './measured-faults.ts'
import { gapLines, type Line, MOST_NAMED, notMeasured } from './overview-line.ts'

/** The findings of a trial that its count of lost writes doesn't show. */
const BESIDE_THE_COUNT: ReadonlySet<string> = new Set<(Problem | Doubt)['kind']>([
  'lost-earlier-writes',
  'lost-filled-rows',
  'duplicated-writes',
  'refused-writes',
  'client-lost',
  'data-unavailable',
  'stale-reads',
  'unread-writes',
  'altered-writes',
  'loss-unbounded',
])

export interface Loss {
  readonly lines: readonly Line[]
  /** Whether the writes of every fault were counted, none was lost, and nothing else speaks against that. */
  readonly isNone: boolean
}

/** What was lost. */
export function lossOf(results: readonly ScenarioResult[]): Loss {
  const faulted = results.filter(({ zoneTest, numbers }) => zoneTest ?? numbers?.length)
  const each = faulted.map(countsOf).filter(({ length }) => length > 0)
  // The counts of one scenario may include one another, so only its largest one is added.
  const counts = each.flatMap((own) => own.toSorted(byLoss).slice(-1))
  const isLowerBound = each.some(({ length }) => length > 1)
  const ofApplication = faulted.flatMap(({ zoneTest }) => zoneTest?.trial.application?.loss ?? [])
  const others = results.flatMap(otherFindings).slice(0, MOST_NAMED)
  const gaps = gapLines(
    faulted.filter((result) => !isCounted(result)).map((result) => ({ name: nameOf(result) })),
  )
  if (counts.length === 0 && ofApplication.length === 0)
    return { lines: [...others, notMeasured('Lost writes were not counted.')], isNone: false }
  const hasApplication = faulted.some(({ zoneTest }) => zoneTest?.trial.application)
  const ofTheirs =
    ofApplication.length > 0
      ? { text: inApplication(countText(ofApplication, false)) }
      : notMeasured("The application's writes were not counted.")
  const isZero = [...counts, ...ofApplication].every(({ lost }) => lost === 0)
  const counted = [
    ...(counts.length > 0 ? [{ text: countText(counts, isLowerBound) }] : []),
    ...(hasApplication ? [ofTheirs] : []),
  ]
  return {
    // Beside another finding, a count of none would give false comfort.
    lines: [...others, ...(isZero && others.length > 0 ? [] : counted), ...gaps],
    isNone: isZero && others.length + gaps.length === 0,
  }
}

function isCounted({ zoneTest, numbers }: ScenarioResult): boolean {
  if (!zoneTest) return numbers?.at(-1)?.rpo !== undefined
  const { loss, application } = zoneTest.trial
  return loss !== undefined && (!application?.writes || application.loss !== undefined)
}

function byLoss(a: RecoveryPoint, b: RecoveryPoint): number {
  return a.lost - b.lost || a.acknowledged - b.acknowledged
}

function countsOf({ zoneTest, numbers = [] }: ScenarioResult): RecoveryPoint[] {
  return (zoneTest ? [zoneTest.trial.loss] : numbers.map(({ rpo }) => rpo)).filter(
    (count) => count !== undefined,
  )
}

function countText(counts: readonly RecoveryPoint[], isLowerBound: boolean): string {
  const sum = (of: 'lost' | 'acknowledged'): number =>
    counts.reduce((total, count) => total + count[of], 0)
  const [lost, all] = [sum('lost'), sum('acknowledged').toLocaleString('en-US')]
  if (lost === 0)
    return `None of the clients' ${all}${isLowerBound ? ' or more' : ''} acknowledged writes was lost.`
  return `${isLowerBound ? 'At least ' : ''}${lost.toLocaleString('en-US')} of ${all} acknowledged writes ${lost === 1 ? 'was' : 'were'} lost${counts.length > 1 ? ', in all faults together' : ''}.`
}

/** What a result has found about the data, apart from the count of its clients' writes. */
function otherFindings(result: ScenarioResult): Line[] {
  const { outcome, errorClass, evidence, zoneTest } = result
  const { problems = [], problemKinds = [], otherDoubts = [], application } = zoneTest?.trial ?? {}
  const isInCount = [...countsOf(result), application?.loss].some((count) => count?.lost)
  const texts = [
    ...problems.filter((_, at) => BESIDE_THE_COUNT.has(problemKinds[at] ?? '')),
    ...otherDoubts.flatMap(({ kind, text }) => (BESIDE_THE_COUNT.has(kind) ? text : [])),
    ...evidence.flatMap(({ check, verdict, summary }) =>
      check === FILL_EVIDENCE && verdict !== 'true' ? summary : [],
    ),
  ]
  if (errorClass === DataLossError.name && !isInCount && texts.length === 0)
    texts.push('A check found missing or wrong data.')
  const mark = outcome === 'fail' ? 'fail' : 'unknown'
  return [...new Set(texts.map((text) => firstSentence(text)))].map((text) => ({
    mark,
    text: `${nameOf(result)}: ${text}`,
  }))
}
