import type { FaultNumbers } from '../base/model/fault-numbers.ts'
import type { Headroom } from '../base/model/headroom.ts'
import type { ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary, ZoneLossAnswer } from '../base/model/summary.ts'
import { firstFew } from '../base/std/list-of.ts'
import { cellSeconds } from '../base/wording/outage-text.ts'
import { causesOf, openingViews, type TrialAnswer, trialAnswers } from './answer.ts'
import { adviceFor, openResults, overloadAdvice } from './explain.ts'
import { goalLines, type GoalTopic } from './goals.ts'
import { withoutLabRemark } from './heading.ts'
import { measuredFaults } from './measured-faults.ts'
import { type Opening, worstFault } from './opening.ts'
import { type Line, MOST_NAMED } from './overview-line.ts'
import { lossOf } from './overview-loss.ts'
import { downtimeLines, headroomLines, safeAgainLines, searchesOf } from './overview-service.ts'

/** The six answers with which the terminal, Markdown and HTML begin: for a database, or for the scenarios of a run. */
export interface Overview {
  /** Set if the run has several overviews. */
  readonly title: string | undefined
  readonly answers: readonly { readonly question: string; readonly lines: readonly Line[] }[]
  /** The command that ends the last answer. */
  readonly repeat: string | undefined
  /** What a page draws beside the answers. */
  readonly fault: FaultNumbers | undefined
  readonly headroom: Headroom | undefined
  /** The scenario whose reason and advice the answers tell. */
  readonly told?: ScenarioResult | undefined
}

/** What differs between the overview of a database and that of scenarios. */
interface Subject extends Pick<Overview, 'title' | 'repeat' | 'fault' | 'told'> {
  readonly results: readonly ScenarioResult[]
  readonly verdict: Line
  readonly next: readonly Line[]
}

/** Empty if the run has neither a fault nor a result that needs attention. */
export function overviews(summary: RunSummary): Overview[] {
  const answers = trialAnswers(summary)
  // Only a scenario declares faults. A trial doesn't.
  const isTrial = (result: ScenarioResult): boolean =>
    !result.faults?.length && answers.some(({ results }) => results.includes(result))
  const rest = summary.results.filter((result) => !isTrial(result))
  const hasScenarios = rest.flatMap(measuredFaults).length + openResults(rest).length > 0
  const subjects = [
    ...answers.map((one) => ofDatabase(one, one.results.filter(isTrial), summary)),
    ...(hasScenarios ? [ofScenarios(rest, summary)] : []),
  ]
  return subjects.map((subject) => ({
    ...overviewOf(subject, summary),
    title: subjects.length > 1 ? subject.title : undefined,
  }))
}

/** The openings of the failed and unknown scenarios, without what an overview has told. */
export function furtherOpenings(summary: RunSummary): Opening[] {
  const told = new Set(overviews(summary).map((overview) => overview.told))
  return openingViews(summary).map((opening) =>
    told.has(opening.result)
      ? { ...opening, headline: '', more: '', advice: [], repeat: undefined }
      : opening,
  )
}

function overviewOf(subject: Subject, summary: RunSummary): Omit<Overview, 'title'> {
  const { results, verdict, next, repeat, fault, told } = subject
  const faults = results.flatMap(measuredFaults)
  const loss = lossOf(results)
  const withGoals = (topic: GoalTopic, lines: readonly Line[]): Line[] => [
    ...lines,
    ...goalLines(results, topic),
  ]
  const steps = [...runSteps(summary), ...next]
  return {
    answers: [
      {
        question: 'Did it survive?',
        lines: [verdict, ...(verdict.mark === 'fail' ? wentWell(results, loss.isNone) : [])],
      },
      { question: 'What was lost?', lines: withGoals('loss', loss.lines) },
      { question: 'How long was it down?', lines: withGoals('downtime', downtimeLines(faults)) },
      {
        question: 'How much can two zones carry?',
        lines: withGoals('load', headroomLines(faults)),
      },
      { question: 'When was it safe again?', lines: withGoals('catch-up', safeAgainLines(faults)) },
      {
        question: 'What to do next?',
        lines: steps.length > 0 ? steps : [lastStep(verdict, summary)],
      },
    ],
    repeat,
    fault,
    headroom: searchesOf(faults)[0],
    told,
  }
}

function ofDatabase(
  { answer, headline, explained, fault, results: all }: TrialAnswer,
  results: readonly ScenarioResult[],
  summary: RunSummary,
): Subject {
  const verdict = databaseVerdict(answer, headline)
  // A trial's hint repeats its causes.
  const hints = explained
    .filter(({ zoneTest }) => !answer.causes && !zoneTest?.trial.causes.length)
    .flatMap((result) => adviceFor(result, summary))
  const overloads = explained.flatMap((result) => overloadAdvice(result, summary) ?? [])
  const hasOwnAdvice = (verdict.mark === 'pass' ? [] : openingViews(summary)).some(
    ({ result, advice }) => all.includes(result) && advice.length > 0,
  )
  const risks = (answer.risks ?? []).filter(
    ({ id, severity }) => severity === 'high' && !answer.accepted?.includes(id),
  )
  return {
    title: headline,
    results,
    verdict,
    next: [
      ...causesOf(answer),
      ...[...new Set([...overloads, ...hints])].map((text) => ({ text })),
      ...(hasOwnAdvice ? [{ text: 'Follow the advice of the results below.' }] : []),
      ...(verdict.mark === 'pass' ? riskSteps('Look at', risks) : []),
    ],
    repeat: explained.find(({ repeat }) => repeat)?.repeat,
    fault,
  }
}

function databaseVerdict(answer: ZoneLossAnswer, headline: string): Line {
  const { survives, onlyZone, accepted, rows = [], figures = '' } = answer
  const why = withoutLabRemark(answer.text).slice(headline.length).trim()
  if (survives === false) return { mark: 'fail', text: `No. ${why}` }
  if (!survives && onlyZone === undefined)
    return { mark: 'unknown', text: `That is not known. ${why}` }
  const where = onlyZone === undefined ? '' : `, but only ${onlyZone} was tried`
  const but = accepted ? ', apart from the accepted risks' : ''
  // The answers on loss and downtime have the figures.
  const limits = why.replace(figures, '').trim()
  const passed = `Yes${but}${where}. It passed ${counted(rows.length, 'trial')}.`
  return { mark: 'pass', text: `${passed} ${limits}`.trim() }
}

function ofScenarios(results: readonly ScenarioResult[], summary: RunSummary): Subject {
  const first = openingViews(summary).find(({ result }) => results.includes(result))
  const subject = { title: 'The scenarios', results, repeat: first?.repeat, told: first?.result }
  if (first) {
    const next = first.advice.map((text) => ({ text }))
    return { ...subject, verdict: openVerdict(first, results), next, fault: first.fault }
  }
  const risks = results.flatMap(({ untestedRisks = [] }) => untestedRisks)
  return {
    ...subject,
    verdict: heldVerdict(results, summary),
    next: riskSteps('No scenario has tested', risks),
    fault: worstFault(results.flatMap(({ numbers = [] }) => numbers)),
  }
}

function openVerdict(
  { result, headline, more, fault }: Opening,
  results: readonly ScenarioResult[],
): Line {
  const others = openResults(results).length - 1
  const rest = others === 0 ? '' : `${counted(others, 'other scenario')} did not pass either.`
  const why = [`${result.id}: ${headline}`, more, rest].filter(Boolean).join(' ')
  if (result.outcome !== 'fail') return { mark: 'unknown', text: `That is not known. ${why}` }
  return { mark: 'fail', text: `${fault ? 'No.' : 'A check failed.'} ${why}` }
}

/** A scenario may expect an outage or a loss, so its pass is no "yes". */
function heldVerdict(results: readonly ScenarioResult[], summary: RunSummary): Line {
  const { zoneLoss = [], notSeenHealthy = [] } = summary
  const faults = counted(results.flatMap(measuredFaults).length, 'fault')
  const isOpen =
    openResults(results).length + notSeenHealthy.length > 0 ||
    zoneLoss.some(({ headline, survives }) => !headline && !survives)
  return isOpen
    ? { mark: 'unknown', text: 'The scenarios have not shown that. The heading says why.' }
    : { mark: 'pass', text: `All checks of the scenarios held, through ${faults}.` }
}

function wentWell(results: readonly ScenarioResult[], hasLostNothing: boolean): Line[] {
  const ran = results.filter(({ outcome }) => outcome !== 'skipped')
  const passed = ran.filter(({ outcome }) => outcome === 'pass').length
  const trials = results.filter(({ zoneTest }) => zoneTest).flatMap(measuredFaults)
  const stops = trials.filter(({ kind }) => !kind).map(({ database }) => database.writes)
  const stopMs = Math.max(...stops.map((stop) => stop?.badMs ?? 0))
  const hasResumed = stops.length > 0 && stops.every((stop) => stop?.recovered)
  const how = stopMs === 0 ? 'went on' : `came back after ${cellSeconds(stopMs)} of downtime`
  const sentences = [
    passed > 0 &&
      `${passed} of ${counted(ran.length, trials.length > 0 ? 'trial' : 'scenario')} passed.`,
    hasLostNothing && 'The clients lost no acknowledged write.',
    hasResumed && `With the zone still away, the database's writes ${how}.`,
  ].filter((sentence) => sentence !== false)
  return sentences.length === 0 ? [] : [{ text: `What went well: ${sentences.join(' ')}` }]
}

function riskSteps(lead: string, risks: readonly { readonly id: string }[]): Line[] {
  const ids = [...new Set(risks.map(({ id }) => id))]
  if (ids.length === 0) return []
  const named = `${ids.length === 1 ? 'risk' : 'risks'} ${firstFew(ids, MOST_NAMED)}`
  return [{ text: `${lead} the high ${named}. The details are below.` }]
}

/** What the run itself has left to do. It comes before any fix. */
function runSteps(summary: RunSummary): Line[] {
  const { undoErrors, leaks, harnessErrors, notSeenHealthy = [], interruptedBy } = summary
  return [
    notSeenHealthy.length > 0 && `Look after ${firstFew(notSeenHealthy, MOST_NAMED)} now.`,
    undoErrors.length + leaks.length > 0 && 'Put right what the run has not undone.',
    harnessErrors.length > 0 && 'Look at the errors of zonefall itself.',
    interruptedBy !== undefined && 'Let a run come to its end. This one was interrupted.',
  ].flatMap((text) => (text === false ? [] : { text }))
}

function lastStep({ mark }: Line, { exitCode }: RunSummary): Line {
  if (mark === 'pass' && exitCode !== 0)
    return { text: 'Look at the rest of this report, because the run did not pass.' }
  if (mark === 'pass') return { text: 'The run found nothing that must be fixed.' }
  if (mark === 'fail')
    return {
      text: 'zonefall knows no fix for this. The timeline in the report shows what happened.',
    }
  return { text: 'Remove the doubt that the first answer names, and run again.' }
}

function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}
