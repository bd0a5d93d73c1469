import { LONGEST_OUTAGE } from '../checkers/availability.ts'
import { productTitle } from '../recognition/products.ts'
import { databaseOf } from '../recognition/known-databases.ts'
import { MissedGoalError } from '../model/errors.ts'
import type { ExistingBySetup } from '../model/existing-database.ts'
import type { FaultNumbers, RecoveryPoint } from '../model/fault-numbers.ts'
import { FREEZE_EVIDENCE, wasFreeze } from '../model/freeze.ts'
import { setupOfId } from '../model/run-time.ts'
import type { Measure, ScenarioInfo, ScenarioResult } from '../model/scenario.ts'
import type { ZoneLossAnswer } from '../model/summary.ts'
import { brokenLimits, whatText } from '../report/explain.ts'
import { lastsUntilHeal } from '../report/fault-numbers.ts'
import { firstSentence } from '../report/text.ts'
import { type LabImages, substitutesFor, withSubstitutes } from '../project/substituted-images.ts'
import { answerOfTrials } from './zone-answer.ts'

interface AskedRun {
  readonly target: { readonly images: LabImages; readonly onlyDnsZone?: string }
  readonly options: {
    readonly asksZoneLoss?: true
    readonly existing?: ExistingBySetup
    readonly zone?: string
    readonly quick?: true
    readonly accept?: readonly string[]
    readonly manifestChanges?: Readonly<Record<string, readonly string[]>>
    readonly givenImages?: Readonly<Record<string, readonly string[]>>
  }
}

/** What a run says about the user's databases: whether they survive, and with whose images. */
export function answersOf(
  { target, options }: AskedRun,
  selected: readonly ScenarioInfo[],
  results: readonly ScenarioResult[],
): { zoneLoss?: ZoneLossAnswer[]; substitutedImages?: LabImages } {
  const substitutesIn = (scenarios: readonly ScenarioInfo[]): LabImages =>
    substitutesFor(
      scenarios.flatMap(({ id }) => options.givenImages?.[setupOfId(id)] ?? []),
      target.images,
    )
  const substitutedImages = substitutesIn(selected)
  const images = substitutedImages.length === 0 ? {} : { substitutedImages }
  if (!options.asksZoneLoss) return images
  const dns =
    target.onlyDnsZone === undefined
      ? ''
      : ` All pods of CoreDNS were in ${target.onlyDnsZone}. If this zone was lost, DNS may be the cause.`
  const setups = [...Map.groupBy(selected, ({ id }) => setupOfId(id))]
  const zoneLoss = setups.flatMap(([setup, asked]): ZoneLossAnswer[] => {
    const noted = (text: string): string => withSubstitutes(text, substitutesIn(asked))
    if (!asked.some((info) => info.options.eachZone)) {
      const worstFirst = [false, null, true]
      return answerZoneLoss(asked, results)
        .toSorted((a, b) => worstFirst.indexOf(a.survives) - worstFirst.indexOf(b.survives))
        .slice(0, 1)
        .map(({ survives, text }) => ({ survives, text: noted(survives ? text : text + dns) }))
    }
    const found = options.existing?.[setup]
    const title = found
      ? `${titleOf(setup, [found.workload.image ?? ''])} ${found.name}`
      : titleOf(setup, options.givenImages?.[setup])
    const isAmbiguous = setups.some(
      ([other]) => other !== setup && titleOf(other) === titleOf(setup),
    )
    const name = isAmbiguous ? `${title} (${setup})` : title
    const answer = answerOfTrials(name, asked, results, options)
    const froze = results.some((result) => setupOfId(result.id) === setup && wasFreeze(result))
    const text = noted(froze ? `${answer.text} ${FREEZE_EVIDENCE.summary}` : answer.text)
    const conditions = [...(answer.conditions ?? []), ...(options.manifestChanges?.[setup] ?? [])]
    return [{ ...answer, setup, text, conditions }]
  })
  return { zoneLoss, ...images }
}

/**
 * The answer of each of these scenarios with the option `zoneLoss`, for a setup without the zone test.
 */
export function answerZoneLoss(
  asked: readonly ScenarioInfo[],
  results: readonly ScenarioResult[],
): ZoneLossAnswer[] {
  return asked.flatMap(({ id }) => {
    const result = results.find((one) => one.id === id)
    const title = titleOf(setupOfId(id))
    if (!result) return []
    const { survives, text } = answerOf(title, result)
    return { survives, text: wasFreeze(result) ? `${text} ${FREEZE_EVIDENCE.summary}` : text }
  })
}

function answerOf(database: string, result: ScenarioResult): ZoneLossAnswer {
  const { outcome, errorClass, reason = 'no reason was given', numbers = [] } = result
  const broken = brokenLimits(result)
  const measuredLoss = numbers.flatMap((fault) => fault.rpo ?? [])
  const loss = measuredLoss.find(({ lost }) => lost > 0)
  const rpo = loss ?? measuredLoss.at(-1)
  if (outcome === 'pass') {
    return {
      survives: true,
      text: `Your ${database} survives the loss of a zone: clients in the other zones could still read and write, and ${lossOf(rpo)}.`,
    }
  }
  if (errorClass === MissedGoalError.name && !loss) {
    const missed = broken.map((measure) => `${measured(measure)} (goal: ${measure.limit})`)
    return {
      survives: true,
      text: `Your ${database} survives the loss of a zone, but misses a goal: ${missed.join('; ')}.`,
    }
  }
  // Goals are judged last. A missed goal must not hide the check that failed.
  const failed = result.evidence.filter(({ verdict }) => verdict === 'false').slice(0, 1)
  const [first] =
    errorClass !== MissedGoalError.name && failed[0]?.check === 'goals'
      ? []
      : brokenLimits({ evidence: failed })
  const problem =
    first === undefined
      ? firstSentence(reason)
      : untilZoneIsBack(first, numbers)
        ? `in ${first.of}, there was no answer${first.what.slice(LONGEST_OUTAGE.length)} until the lost zone was back.`
        : `${measured(first)} (limit: ${first.limit}).`
  const why = loss ? `${lostText(loss)}; ${problem}` : problem
  return outcome === 'fail'
    ? { survives: false, text: `Your ${database} does not survive the loss of a zone: ${why}` }
    : {
        survives: null,
        text: `The run could not find out whether your ${database} survives the loss of a zone: ${why}`,
      }
}

/** Whether clients of another zone waited for the lost one, however long that took. */
function untilZoneIsBack({ what, of }: Measure, numbers: readonly FaultNumbers[]): boolean {
  return (
    what.startsWith(LONGEST_OUTAGE) &&
    numbers.some((fault) =>
      fault.zones.some((zone) => zone.zone === of && lastsUntilHeal(fault, zone)),
    )
  )
}

function measured(measure: Measure): string {
  return `in ${measure.of}, the ${whatText(measure)} was ${measure.value}`
}

function lossOf(rpo: RecoveryPoint | undefined): string {
  if (rpo === undefined) return 'lost writes were not counted'
  return rpo.lost === 0
    ? `none of ${rpo.acknowledged.toLocaleString('en-US')} acknowledged writes was lost`
    : `only ${lostText(rpo)}, which your goal allows`
}

function lostText({ lost, acknowledged }: RecoveryPoint): string {
  return `${lost.toLocaleString('en-US')} of ${acknowledged.toLocaleString('en-US')} acknowledged writes were lost`
}

function titleOf(setup: string, images: readonly string[] = []): string {
  const facts = databaseOf(setup)
  return facts ? productTitle(facts, images) : 'database'
}
