import {
  type EvidentFailure,
  NO_REPLICATION,
  NO_REPLICATION_FIX,
  NotReplicatedError,
} from '../../base/model/no-replication.ts'
import { bySeverity, type Risk } from '../../base/model/risk.ts'
import type { ScenarioInfo, ScenarioResult } from '../../base/model/scenario.ts'
import type { ZoneLossAnswer } from '../../base/model/summary.ts'
import {
  isPlainLoss,
  troubleOf,
  troublesText,
  type ZoneTrial,
  lostFirst,
  trialName,
} from '../../base/model/zone-trial.ts'
import { longestOutagesText, vanishedText } from '../../base/wording/outage-text.ts'
import { listOf } from '../../base/std/list-of.ts'
import { applicationDoubts, applicationFailure, applicationText } from './application-answer.ts'
import { type UntriedRisk, untriedRisks, risksRaisedBy } from './untried-risks.ts'
import { type AnswerOptions, coverageOf, hadOutage, reasonOf } from './zone-coverage.ts'

type Verdict = Pick<ZoneLossAnswer, 'survives' | 'onlyZone' | 'figures'> & {
  readonly headline: string
  readonly why: string
}

interface Findings {
  readonly results: readonly ScenarioResult[]
  readonly rows: readonly ZoneTrial[]
  /** Why the run can't say "survives". */
  readonly doubts: readonly string[]
  /** What a "survives" doesn't cover. */
  readonly limits: readonly string[]
  /** The ids of the risks that only the settings have cleared. */
  readonly accepted: readonly string[]
}

/**
 * The one answer for a database, from the trials of `eachZone()` and the user's own scenarios.
 *
 * @param asked the scenarios of one setup
 */
export function answerOfTrials(
  database: string,
  asked: readonly ScenarioInfo[],
  all: readonly ScenarioResult[],
  options: AnswerOptions = {},
): ZoneLossAnswer {
  const { zone: onlyZone, accept = [] } = options
  const resultOf = ({ id }: ScenarioInfo): ScenarioResult | undefined =>
    all.find((result) => result.id === id)
  const results = asked.flatMap((info) => resultOf(info) ?? [])
  const tests = results.flatMap(({ zoneTest }) => zoneTest ?? [])
  const rows = tests.map(({ trial }) => trial)
  const { reason } = results.find(({ errorClass }) => errorClass === NotReplicatedError.name) ?? {}
  if (reason !== undefined && rows.length === 0) {
    const cause = { id: NO_REPLICATION.id, reason, fix: NO_REPLICATION_FIX }
    return answerWithoutFault(database, { survives: false, cause })
  }
  const risks = mergeRisks([
    ...tests.map(risksRaisedBy),
    ...results.map((result) => result.zoneTest?.risks ?? result.risks ?? []),
  ])
  const { notTried, gaps, limits } = coverageOf(asked, results, options)
  const untried = untriedRisks(tests, onlyZone, options.hasShortTimers)
  const bySettings = untried.filter(({ id }) => accept.includes(id))
  const byConsent = risks.filter(({ isAccepted }) => isAccepted)
  const ids = [...new Set([...bySettings, ...byConsent].map(({ id }) => id))]
  const open = untried.filter(({ id }) => !ids.includes(id))
  // What the last review saw is the reason why a running database got no further trial.
  const leftBehind = open.filter(({ id }) => tests.at(-1)?.newRisks?.some((risk) => risk.id === id))
  const doubts = [
    ...(rows.every(({ survived }) => survived) ? leftBehind.map(riskDoubt) : []),
    ...asked.flatMap((info) => doubtAbout(info, resultOf(info)) ?? []),
    ...(hadOutage(rows, onlyZone) ? [] : [`No zone was taken away: ${reasonOf(results[0])}`]),
    ...(onlyZone === undefined ? gaps : []),
    ...applicationDoubts(rows),
    ...open.map(riskDoubt),
  ]
  const findings = { results, rows, doubts, limits, accepted: ids }
  const { why, ...verdict } = verdictOf(database, findings, onlyZone)
  const causes = new Set(rows.flatMap((row) => row.causes.map(({ id }) => id)))
  return {
    ...verdict,
    text: `${verdict.headline} ${why}`,
    rows,
    risks: risks.filter(({ id }) => !causes.has(id)),
    ...(tests[0] && { addresses: tests[0].addresses }),
    conditions: [...new Set(tests.flatMap(({ conditions }) => conditions))],
    ...(ids.length > 0 && { accepted: ids }),
    notTried,
  }
}

/** The answer for a database whose data has no second copy. */
export function answerWithoutFault(
  database: string,
  { survives, cause }: EvidentFailure,
): ZoneLossAnswer {
  const { why, ...verdict } = notSurvived(database, survives, cause.reason)
  return { ...verdict, text: `${verdict.headline} ${why}`, rows: [], risks: [], causes: [cause] }
}

function notSurvived(database: string, survives: false | null, why: string): Verdict {
  const headline =
    survives === null
      ? `The run could not find out whether your ${database} survives the loss of a zone.`
      : `Your ${database} does not survive the loss of a zone.`
  return { survives, headline, why }
}

function verdictOf(database: string, findings: Findings, onlyZone?: string): Verdict {
  const { rows, doubts, limits, accepted } = findings
  const failure = failureOf(findings)
  if (failure !== undefined) {
    const ofApplication = applicationFailure(database, rows, failure)
    if (ofApplication) return ofApplication
    const verdict = notSurvived(database, false, failure)
    const failed = rows.filter(({ survived }) => survived === false)
    // A loss of writes may be the outage's own doing, so it keeps the plain headline.
    if (failed.length > 0 && failed.every(({ secondPods, loss }) => secondPods && !loss?.lost)) {
      return { ...verdict, headline: `Your ${database} does not survive a second failure.` }
    }
    const trouble = troublesText(failed)
    return trouble
      ? { ...verdict, headline: `Your ${database} does not survive ${trouble}.` }
      : verdict
  }
  const hasApplication = rows.some(({ application }) => application)
  const tested = hasApplication ? `${database} and your application` : database
  const survive = hasApplication ? 'survive' : 'survives'
  const [doubt] = doubts
  if (doubt !== undefined) {
    const headline = `The run could not find out whether your ${tested} ${survive} the loss of a zone.`
    return { survives: null, headline, why: doubt }
  }
  const risks = `${accepted.length === 1 ? 'risk' : 'risks'} ${listOf(accepted)}`
  const but = accepted.length > 0 ? `, apart from the accepted ${risks}` : ''
  const figures = [measuredText(rows), ...applicationText(rows)].join(' ')
  const told = { figures, why: [figures, ...vanishedText(rows), ...limits].join(' ') }
  if (onlyZone === undefined) {
    const headline = `Your ${tested} ${survive} the loss of a zone${but}.`
    return { survives: true, headline, ...told }
  }
  const headline = `Your ${tested} survived the loss of ${onlyZone}${but}. Only this zone was tried.`
  return { survives: null, onlyZone, headline, ...told }
}

function failureOf({ results, rows }: Findings): string | undefined {
  const row = lostFirst(rows).find(({ survived }) => survived === false)
  if (row)
    return `${trialName(row)}: ${row.problems[0] ?? 'It failed.'}${afterLongOutage(row, rows)}`
  const failed = results.find(({ outcome, zoneTest }) => outcome === 'fail' && !zoneTest)
  return failed && `${failed.id}: ${reasonOf(failed)}`
}

/** The database may fail only in the state in which the long outage left it. */
function afterLongOutage(failed: ZoneTrial, rows: readonly ZoneTrial[]): string {
  const earlier = rows.slice(0, rows.indexOf(failed))
  // After a trial that did not end well, the next one gets a new deployment.
  const isUnbroken = earlier.every(({ survived, notRejoined }) => survived && !notRejoined)
  const long = earlier.findLast(({ isLong }) => isLong)
  return long && isUnbroken && isPlainLoss(failed)
    ? ` The database passed every trial up to the long outage of ${long.zone}, so the evictions of that outage may have weakened it. A run with --quick shows whether it fails without them.`
    : ''
}

function riskDoubt({ id, text }: UntriedRisk): string {
  return `${text} To accept this risk, set accept: ['${id}'].`
}

function doubtAbout({ id, options }: ScenarioInfo, result?: ScenarioResult): string | undefined {
  if (!result) return `${id} has no result.`
  const trial = result.zoneTest?.trial
  if (trial) {
    if (trial.survived === true && result.outcome === 'pass') return undefined
    return `${trialName(trial)}: ${trial.problems[0] ?? reasonOf(result)}`
  }
  // A skipped turn matters only if it leaves a zone untried, but nothing else makes the search.
  const isTurn = options.eachZone && !options.forHeadroom
  const isHarmless = result.outcome === (isTurn ? 'skipped' : 'pass')
  return isHarmless ? undefined : `${id}: ${reasonOf(result)}`
}

function measuredText(rows: readonly ZoneTrial[]): string {
  const sum = (of: 'lost' | 'acknowledged'): string =>
    rows.reduce((total, { loss }) => total + (loss?.[of] ?? 0), 0).toLocaleString('en-US')
  const sick = rows.filter((row) => troubleOf(row) === 'sick zone')
  const shifted = rows.filter((row) => troubleOf(row) === 'zonal shift')
  const second = rows.filter(({ secondFailure }) => secondFailure)
  const writes = `of ${sum('acknowledged')} acknowledged writes`
  return [
    sum('lost') === '0'
      ? `None ${writes} was lost.`
      : `It lost ${sum('lost')} ${writes}, which your goal allows.`,
    longestOutagesText(rows.filter((row) => isPlainLoss(row))),
    ...(second.length === 0 ? [] : [`With a second failure: ${longestOutagesText(second)}`]),
    ...(shifted.length === 0 ? [] : [`In a zonal shift: ${longestOutagesText(shifted)}`]),
    ...(sick.length === 0 ? [] : [`In a sick zone: ${longestOutagesText(sick)}`]),
    ...(sick.some(({ hasNoLimit }) => hasNoLimit) ? ['Only the goal rto limits that.'] : []),
  ].join(' ')
}

/** Later lists add only new ids. */
function mergeRisks(ofTrials: readonly (readonly Risk[])[]): Risk[] {
  const merged: Risk[] = []
  for (const risks of ofTrials) {
    merged.push(...risks.filter(({ id }) => !merged.some((risk) => risk.id === id)))
  }
  return merged.toSorted(bySeverity)
}
