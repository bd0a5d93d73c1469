import {
  type EvidentFailure,
  NO_REPLICATION,
  NO_REPLICATION_FIX,
  NotReplicatedError,
} from '../model/no-replication.ts'
import { bySeverity, isHighLossRisk, mayApplyTo, type Risk } from '../model/risk.ts'
import type { ScenarioInfo, ScenarioResult } from '../model/scenario.ts'
import type { ZoneLossAnswer } from '../model/summary.ts'
import type { ZoneTest, ZoneTrial } from '../model/zone-trial.ts'
import { lostFirst, trialName } from '../report/answer.ts'
import { longestOutagesText } from '../report/outage-text.ts'
import { firstSentence } from '../report/text.ts'
import { listOf } from '../std/list-of.ts'

type Verdict = Pick<ZoneLossAnswer, 'survives' | 'onlyZone'> & {
  readonly headline: string
  readonly why: string
}

interface Findings {
  readonly results: readonly ScenarioResult[]
  readonly rows: readonly ZoneTrial[]
  /** Why the run can't say "survives", even of one zone. */
  readonly doubts: readonly string[]
  /** Why it can't say so of all zones. */
  readonly gaps: readonly string[]
}

/**
 * The one answer for a database, from the trials of `eachZone()` and the user's own scenarios.
 *
 * @param asked the scenarios of one setup
 * @param onlyZone the value of `--zone`
 */
export function answerOfTrials(
  database: string,
  asked: readonly ScenarioInfo[],
  all: readonly ScenarioResult[],
  onlyZone?: string,
): ZoneLossAnswer {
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
  const risks = mergeRisks(tests.map((test) => test.risks))
  const zonesLeft = [...new Set(tests.flatMap(({ zones }) => zones))].filter(
    (zone) => !hadOutage(rows, zone),
  )
  const noOutage = zonesLeft.length === 0 ? [] : [`${listOf(zonesLeft)} had no outage.`]
  const partitions = asked
    .filter(({ options }) => options.eachZone && options.faults?.includes('zone-partition'))
    .flatMap((info) => resultOf(info) ?? [])
    .filter(({ zoneTest }) => zoneTest === undefined)
  const noPartition = partitions.map(
    (result) => `The primary's zone was not cut off from the network: ${reasonOf(result)}`,
  )
  // Only a target that can't cut a zone off excuses the partition, and only if nothing hints at loss.
  const isExcused =
    partitions.every((result) => result.skip?.kind === 'unmet-need') ||
    rows.every(({ primary }) => primary === undefined)
  const untested = tests.flatMap((test) => test.risks).find(({ effect }) => effect === 'data-loss')
  const gaps = [
    ...noOutage,
    ...(untested
      ? partitions.map(() => `The test for lost writes did not run. ${untested.reason}`)
      : []),
    ...(isExcused ? [] : noPartition),
    ...lossesNotTried(tests),
    ...placedAnew(tests),
    ...operatorNotTried(tests),
    ...tests
      .flatMap((test) => test.risks.filter(({ needsLuck }) => needsLuck))
      .map(({ reason }) => `The trials may have passed by luck. ${reason}`),
  ]
  const doubts = [
    ...asked.flatMap((info) => doubtAbout(info, resultOf(info)) ?? []),
    ...(hadOutage(rows, onlyZone) ? [] : [`No zone was taken away: ${reasonOf(results[0])}`]),
    ...(onlyZone === undefined ? [] : lossesNotTried(tests, onlyZone)),
  ]
  const { why, ...verdict } = verdictOf(database, { results, rows, doubts, gaps }, onlyZone)
  const causes = new Set(rows.flatMap((row) => row.causes.map(({ id }) => id)))
  return {
    ...verdict,
    text: `${verdict.headline} ${why}`,
    rows,
    risks: risks.filter(({ id }) => !causes.has(id)),
    ...(tests[0] && { addresses: tests[0].addresses }),
    conditions: [...new Set(tests.flatMap(({ conditions }) => conditions))],
    notTried: [...noOutage, ...noPartition],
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

/**
 * A power cut rarely shows a loss of writes. But the test may have no partition, or a failover may
 * have moved the primary to a zone without the risk.
 *
 * @param zone undefined for the risks of all zones
 */
function lossesNotTried(tests: readonly ZoneTest[], zone?: string): string[] {
  const lossesOf = ({ risks }: ZoneTest): Risk[] => risks.filter((risk) => isHighLossRisk(risk))
  const tried = tests
    .filter(({ trial }) => trial.fault === 'zone-partition')
    .flatMap((test) => lossesOf(test).filter((risk) => mayApplyTo(risk, test.trial.zone)))
  return tests
    .flatMap((test) => lossesOf(test))
    .filter((risk) => zone === undefined || mayApplyTo(risk, zone))
    .filter(({ id }) => !tried.some((risk) => risk.id === id))
    .map(({ reason }) => `No partition tried a risk of lost writes. ${reason}`)
}

/**
 * The loss of the operator's only zone does no harm until the primary is there. Only the first trial
 * shows how the operator was deployed: later, a second pod may still be starting.
 */
function operatorNotTried(tests: readonly ZoneTest[]): string[] {
  const lone = (test?: ZoneTest): Risk | undefined =>
    test?.risks.find(({ id, severity }) => id === 'operator-in-one-zone' && severity !== 'low')
  const risk = lone(tests[0])
  if (!risk || tests.some((test) => lone(test)?.zones?.includes(test.trial.zone))) return []
  return [`No trial took away the primary together with its operator. ${risk.reason}`]
}

/** After a pod didn't rejoin, a new deployment may depend on a zone that has had its turn. */
function placedAnew(tests: readonly ZoneTest[]): string[] {
  const first = tests.findLastIndex((_, at) => tests[at - 1]?.trial.notRejoined !== undefined)
  const rows = tests.slice(first).map(({ trial }) => trial)
  return (tests[first]?.risks ?? [])
    .filter(
      ({ effect, zones }) => effect === 'outage' && zones?.some((zone) => !hadOutage(rows, zone)),
    )
    .map(({ reason }) => `A second deployment had a risk that no outage tried. ${reason}`)
}

function verdictOf(database: string, findings: Findings, onlyZone?: string): Verdict {
  const { rows, doubts, gaps } = findings
  const failure = failureOf(findings)
  if (failure !== undefined) return notSurvived(database, false, failure)
  const [doubt] = onlyZone === undefined ? [...doubts, ...gaps] : doubts
  if (doubt !== undefined) return notSurvived(database, null, doubt)
  const but = rows.some(({ notRejoined }) => notRejoined !== undefined)
    ? ', but it was not whole again afterwards'
    : ''
  const why = measuredText(rows)
  if (onlyZone === undefined) {
    return { survives: true, headline: `Your ${database} survives the loss of a zone${but}.`, why }
  }
  const headline = `Your ${database} survived the loss of ${onlyZone}${but}. Only this zone was tried.`
  return { survives: null, onlyZone, headline, why }
}

function failureOf({ results, rows }: Findings): string | undefined {
  const row = lostFirst(rows).find(({ survived }) => survived === false)
  if (row) return `${trialName(row)}: ${row.problems[0] ?? 'It failed.'}`
  const failed = results.find(({ outcome, zoneTest }) => outcome === 'fail' && !zoneTest)
  return failed && `${failed.id}: ${reasonOf(failed)}`
}

function doubtAbout({ id, options }: ScenarioInfo, result?: ScenarioResult): string | undefined {
  if (!result) return `${id} has no result.`
  const trial = result.zoneTest?.trial
  if (trial) {
    if (trial.survived === true && result.outcome === 'pass') return undefined
    return `${trialName(trial)}: ${trial.problems[0] ?? reasonOf(result)}`
  }
  // A skipped turn matters only if it leaves a zone untried.
  const isHarmless = result.outcome === (options.eachZone ? 'skipped' : 'pass')
  return isHarmless ? undefined : `${id}: ${reasonOf(result)}`
}

/** @param zone undefined for any zone */
function hadOutage(rows: readonly ZoneTrial[], zone?: string): boolean {
  return rows.some((row) => row.fault === 'zone-outage' && row.zone === (zone ?? row.zone))
}

function measuredText(rows: readonly ZoneTrial[]): string {
  const sum = (of: 'lost' | 'acknowledged'): string =>
    rows.reduce((total, { loss }) => total + (loss?.[of] ?? 0), 0).toLocaleString('en-US')
  const writes = `of ${sum('acknowledged')} acknowledged writes`
  return [
    sum('lost') === '0'
      ? `None ${writes} was lost.`
      : `It lost ${sum('lost')} ${writes}, which your goal allows.`,
    longestOutagesText(rows),
  ].join(' ')
}

/** The first trial saw the database as it was deployed. Later trials add only new ids. */
function mergeRisks(ofTrials: readonly (readonly Risk[])[]): Risk[] {
  const merged: Risk[] = []
  for (const risks of ofTrials) {
    merged.push(...risks.filter(({ id }) => !merged.some((risk) => risk.id === id)))
  }
  return merged.toSorted(bySeverity)
}

function reasonOf(result: ScenarioResult | undefined): string {
  const reason = result?.reason ?? 'no reason was given'
  return result?.skip?.kind === 'unmet-need' ? `it ${reason}.` : firstSentence(reason)
}
