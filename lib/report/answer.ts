import type { Cause, Risk } from '../base/model/risk.ts'
import type { ScenarioOutcome, ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary, ZoneLossAnswer } from '../base/model/summary.ts'
import {
  TRIAL_FAULTS,
  type ZoneTrial,
  lostFirst,
  besidesText,
  trialName,
} from '../base/model/zone-trial.ts'
import type { FaultNumbers } from '../base/model/fault-numbers.ts'
import { setupOfId } from '../base/model/run-time.ts'
import { listOf } from '../base/std/list-of.ts'
import { catchUpSentences, estimateSentences } from '../base/wording/catch-up-text.ts'
import { SIZE_EVIDENCE } from '../base/model/scenario.ts'
import { loadSentences } from './carried-load.ts'
import { dataSentences } from './data-sentences.ts'
import { openResults } from './explain.ts'
import { type ReceiptsView, receiptsView } from './missed-receipts.ts'
import { isUnfinished } from './missing-result.ts'
import { type Opening, openingsOf, worstFault } from './opening.ts'
import {
  cellSeconds as seconds,
  DOWNTIME_COLUMNS,
  inApplication,
  outageCell,
  serviceNotes,
  fillingVolumes,
} from '../base/wording/outage-text.ts'

/** A table of trials or faults and their findings, as the terminal, Markdown and HTML show them below the overview. */
export interface AnswerView {
  readonly text: string
  /** The word for a row that passed; default `survived`. */
  readonly passWord?: string
  readonly columns: readonly string[]
  /** A trial with an application has two rows. */
  readonly rows: readonly { readonly outcome: ScenarioOutcome; readonly cells: readonly string[] }[]
  /** The lost writes of a team's own load, for each result that no opening shows. */
  readonly receipts?: readonly ReceiptsView[]
  /** The fault that failed, or else the worst one. */
  readonly fault: FaultNumbers | undefined
  /** What else was found. */
  readonly findings: readonly AnswerSection[]
  /** What the answer assumes and leaves out. Pages fold it. */
  readonly background: readonly AnswerSection[]
}

export interface AnswerSection {
  readonly title: string
  readonly items: readonly AnswerItem[]
}

export interface AnswerItem {
  readonly text: string
  readonly fix?: string
  /** YAML or commands to paste. Their lines and indentation must stay. */
  readonly code?: string
  /** Set if a terminal shows `code` only with `--verbose`. */
  readonly isLesser?: true
}

const MEASURES = ['writes lost', ...DOWNTIME_COLUMNS] as const

/** The run's verdict, with each answer cut to its headline. `answerViews` has the rest. */
export function headingOf({ verdictText, zoneLoss = [] }: RunSummary): string {
  const clause = (sentence: string): string => sentence.replace(/\.$/, '')
  return zoneLoss.reduce(
    (heading, { text, headline = text }) => heading.replace(clause(text), () => clause(headline)),
    verdictText,
  )
}

/** Whether an answer has the fix for a cause or for a high risk. */
export function asksForFix(summary: RunSummary): boolean {
  return trialAnswers(summary)
    .flatMap(({ answer }) => [...causesOf(answer), ...(answer.risks ?? []).map(riskItem)])
    .some(({ fix, isLesser }) => fix && !isLesser)
}

/** The answer of the zone test for one database. */
export interface TrialAnswer {
  readonly answer: ZoneLossAnswer
  readonly headline: string
  /** All results of its setup. */
  readonly results: readonly ScenarioResult[]
  /** The failed and unknown ones whose reason it tells. */
  readonly explained: readonly ScenarioResult[]
  /** The fault that failed, or else the worst one. */
  readonly fault: FaultNumbers | undefined
}

/** Empty for a run without the zone test. */
export function trialAnswers(summary: RunSummary): TrialAnswer[] {
  return (summary.zoneLoss ?? []).flatMap((answer) => {
    const { headline } = answer
    if (headline === undefined) return []
    const results = summary.results.filter(
      ({ id }) => setupOfId(id) === (answer.setup ?? setupOfId(id)),
    )
    const explained = openResults(results).filter((result) => isExplained(result, answer))
    const failed = results.filter(({ outcome }) => outcome === 'fail')
    const drawn = [failed, explained].find((some) => some.length > 0) ?? results
    const fault = worstFault(drawn.flatMap(({ numbers = [] }) => numbers))
    return { answer, headline, results, explained, fault }
  })
}

export function answerViews(summary: RunSummary): AnswerView[] {
  return trialAnswers(summary).map(({ answer, headline, results, explained, fault }, _, all) => {
    const { rows = [] } = answer
    const hasApplication = rows.some(({ application }) => application)
    return {
      text: all.length > 1 ? headline : '',
      columns: ['zone', 'fault', ...(hasApplication ? ['clients of'] : []), ...MEASURES],
      rows: lostFirst(rows).flatMap((trial) => rowsOf(trial, hasApplication)),
      receipts: namedReceipts(
        results.filter(
          (one) => one.zoneTest && (one.outcome === 'pass' || explained.includes(one)),
        ),
        summary,
      ),
      fault,
      ...sectionsOf(answer, results),
    }
  })
}

/** Each cause once, with its fix. */
export function causesOf(answer: ZoneLossAnswer): AnswerItem[] {
  const all = [answer, ...lostFirst(answer.rows ?? [])].flatMap((one) => one.causes ?? [])
  const causes = new Map(all.map((cause) => [cause.reason, cause]))
  return [...causes.values()].map((cause) => withFix(cause.reason, cause))
}

/** The tables of lost writes, each with the name of its trial or scenario. */
export function namedReceipts(
  results: readonly ScenarioResult[],
  summary: RunSummary,
): ReceiptsView[] {
  return results.flatMap((result) => {
    const view = receiptsView(result, summary)
    const name = result.zoneTest ? trialName(result.zoneTest.trial) : result.id
    return view ? { ...view, title: `${name}: ${view.title}` } : []
  })
}

/** The openings of the results that no answer explains. A fault that an answer draws isn't drawn again. */
export function openingViews(summary: RunSummary): Opening[] {
  const drawn = new Set(trialAnswers(summary).map(({ fault }) => fault))
  return openingsOf(unexplainedResults(summary), summary).map((opening) =>
    drawn.has(opening.fault) ? { ...opening, fault: undefined } : opening,
  )
}

/** The failed and unknown results, except those that an answer explains. */
export function unexplainedResults({ results, zoneLoss = [] }: RunSummary): ScenarioResult[] {
  return openResults(results).filter(
    (result) => !zoneLoss.some((answer) => isExplained(result, answer)),
  )
}

/** Whether an answer shows all that a result's reason says. */
function isExplained(
  result: ScenarioResult,
  { setup, headline, text, causes = [] }: ZoneLossAnswer,
): boolean {
  const { id, reason = '', zoneTest, isStopped, details, outcome } = result
  if (causes.some((cause) => cause.reason === reason)) return true
  if (headline === undefined || setupOfId(id) !== (setup ?? setupOfId(id)) || isStopped)
    return false
  if (!zoneTest)
    return (
      outcome === 'unknown' &&
      !details &&
      reason !== '' &&
      text.includes(reason) &&
      !isUnfinished(result)
    )
  const { survived, problems } = zoneTest.trial
  return survived === false || problems.some((problem) => reason.startsWith(problem))
}

/** The line under which pages fold the background: `How it was tested (4) and not tried (2)`. */
export function backgroundText({ background }: AnswerView): string {
  return listOf(
    background.map(({ title, items }) => `${title.toLowerCase()} (${items.length})`),
  ).replace(/^./, (letter) => letter.toUpperCase())
}

/** @param isNamed whether the table says whose clients a row is about */
function rowsOf(trial: ZoneTrial, isNamed: boolean): AnswerView['rows'] {
  const { zone, fault, darkMs, application } = trial
  const towards = trial.towards === undefined ? '' : ` to ${trial.towards}`
  const first = [zone, `${TRIAL_FAULTS[fault]}${towards}${besidesText(trial)}, ${seconds(darkMs)}`]
  if (!application) return [rowOf(isNamed ? [...first, 'database'] : first, trial)]
  return [
    rowOf([...first, 'database'], { ...trial, survived: application.databaseSurvived }),
    rowOf([...first, 'application'], application),
  ]
}

function rowOf(
  first: readonly string[],
  { survived, loss, writes, reads }: Pick<ZoneTrial, 'survived' | 'loss' | 'writes' | 'reads'>,
): AnswerView['rows'][number] {
  return {
    outcome: survived === null ? 'unknown' : survived ? 'pass' : 'fail',
    cells: [
      ...first,
      loss
        ? `${loss.lost.toLocaleString('en-US')} of ${loss.acknowledged.toLocaleString('en-US')}`
        : 'not measured',
      outageCell(writes),
      outageCell(reads),
    ],
  }
}

function sectionsOf(
  answer: ZoneLossAnswer,
  results: readonly ScenarioResult[],
): Pick<AnswerView, 'findings' | 'background'> {
  const { risks = [], conditions = [], notTried = [] } = answer
  const rows = lostFirst(answer.rows ?? [])
  const seen = rows.flatMap((row) => seenIn(row).map((text) => `${trialName(row)}: ${text}`))
  seen.push(...fillingVolumes(rows))
  const plain = (texts: readonly string[]): AnswerItem[] => texts.map((text) => ({ text }))
  const filled = (sections: readonly AnswerSection[]): AnswerSection[] =>
    sections.filter(({ items }) => items.length > 0)
  return {
    findings: filled([
      { title: 'Also seen', items: plain(seen.filter((text) => !answer.text.includes(text))) },
      {
        title: 'Load',
        items: plain([...new Set(results.flatMap(loadInTrial).toReversed())].toReversed()),
      },
      { title: 'Data', items: plain(dataInTrials(results)) },
      {
        title: 'Catching up',
        items: plain([
          // The overview tells a single one.
          ...(rows.length > 1 ? rows : []).flatMap((trial) =>
            catchUpSentences(trial.catchUp).map((text) => `${trialName(trial)}: ${text}`),
          ),
          ...estimateSentences(rows.flatMap(({ catchUp }) => catchUp ?? [])),
        ]),
      },
      { title: 'Risks', items: risks.map((risk) => riskItem(risk)) },
    ]),
    background: filled([
      { title: 'How it was tested', items: plain([...testedText(answer), ...conditions]) },
      { title: 'Stand-ins', items: plain(answer.standIns ?? []) },
      { title: 'Not tried', items: plain(notTried) },
    ]),
  }
}

/** The size before the first trial, and what each has found of the filled rows. */
function dataInTrials(results: readonly ScenarioResult[]): string[] {
  const trials = results.filter(({ zoneTest }) => zoneTest)
  const texts = trials.flatMap(({ evidence }, at) =>
    dataSentences({
      evidence: evidence.filter(({ check }) => at === 0 || check !== SIZE_EVIDENCE),
    }),
  )
  return [...new Set(texts)]
}

function loadInTrial({ zoneTest, numbers = [] }: ScenarioResult): string[] {
  if (!zoneTest) return []
  const moved = numbers.flatMap(({ load }) =>
    load?.forZones.length || load?.statedRate ? loadSentences(load) : [],
  )
  // The sentences after the first are the same for all trials.
  return moved.map((text, at) => (at === 0 ? `${trialName(zoneTest.trial)}: ${text}` : text))
}

function seenIn(trial: ZoneTrial): string[] {
  const { problems, staleReads, lostServices, notRejoined, restarts = [] } = trial
  const reads = `${staleReads?.toLocaleString('en-US')} ${staleReads === 1 ? 'read' : 'reads'}`
  const stale = `An old primary answered ${reads} with stale data. A proxy may have kept its connections to that server.`
  return [
    ...problems,
    ...serviceNotes(trial),
    ...(trial.application ? serviceNotes({ ...trial.application, zone: trial.zone }) : []).map(
      inApplication,
    ),
    ...(staleReads === undefined ? [] : [stale]),
    ...(trial.causes.some(({ id }) => id === 'restarts-without-zone') ? [] : restarts).map(
      ({ pod, container, count, byProbe }) =>
        `Container ${container} of ${pod} restarted ${count === 1 ? 'once' : `${count} times`}${byProbe ? ', because its liveness probe failed' : ''}.`,
    ),
    ...lostServices.map((name) => `The Service ${name} lost all its endpoints.`),
    ...(notRejoined === undefined ? [] : [`Not healthy again after the heal. ${notRejoined}`]),
  ]
}

function testedText({ addresses, rows: [first] = [] }: ZoneLossAnswer): string[] {
  if (!addresses || !first) return []
  const { writes, reads } = addresses
  const used =
    writes === reads
      ? `wrote and read through ${writes}`
      : `wrote to ${writes} and read from ${reads}`
  return [`Clients ${used}. They had to be served again within ${seconds(first.limitMs)}.`]
}

function riskItem(risk: Risk): AnswerItem {
  const { reason, severity, id } = risk
  const item = withFix(`${reason} (${severity}, ${id})`, risk)
  return severity === 'high' ? item : { ...item, isLesser: true }
}

function withFix(text: string, cause: Cause): AnswerItem {
  const [fix = '', ...code] = cause.fix.trim().split('\n')
  return { text, fix, ...(code.length === 0 ? {} : { code: code.join('\n') }) }
}
