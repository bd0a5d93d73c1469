import { LONGEST_OUTAGE } from '../checkers/availability.ts'
import { databaseOf } from '../databases/registry/facts.ts'
import { MissedGoalError } from '../model/errors.ts'
import type { FaultNumbers, RecoveryPoint } from '../model/fault-numbers.ts'
import { FREEZE_EVIDENCE, wasFreeze } from '../model/freeze.ts'
import type { Measure, ScenarioInfo, ScenarioResult } from '../model/scenario.ts'
import type { ZoneLossAnswer } from '../model/summary.ts'
import { brokenLimits, whatText } from '../report/explain.ts'
import { lastsUntilHeal } from '../report/fault-numbers.ts'
import { firstSentence } from '../report/text.ts'
import { type LabImages, substitutesFor, withSubstitutes } from './substituted-images.ts'

interface AskedRun {
  readonly target: { readonly images: LabImages; readonly onlyDnsZone?: string }
  readonly options: {
    readonly asksZoneLoss?: true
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
      scenarios.flatMap(({ id }) => options.givenImages?.[id.slice(0, id.indexOf('/'))] ?? []),
      target.images,
    )
  const substitutedImages = substitutesIn(selected)
  const images = substitutedImages.length === 0 ? {} : { substitutedImages }
  if (!options.asksZoneLoss) return images
  const dns =
    target.onlyDnsZone === undefined
      ? ''
      : ` All pods of CoreDNS were in ${target.onlyDnsZone}. If this zone was lost, DNS may be the cause.`
  const zoneLoss = selected.flatMap((one) =>
    answerZoneLoss([one], results).map(({ survives, text }) => ({
      survives,
      text: withSubstitutes(survives === true ? text : text + dns, substitutesIn([one])),
    })),
  )
  return { zoneLoss, ...images }
}

/**
 * Says for each database whether it survives the loss of a zone, and why.
 *
 * @param asked the scenarios that test this, one for each database
 */
export function answerZoneLoss(
  asked: readonly ScenarioInfo[],
  results: readonly ScenarioResult[],
): ZoneLossAnswer[] {
  return asked.flatMap(({ id }) => {
    const result = results.find((one) => one.id === id)
    const title = databaseOf(id.slice(0, id.indexOf('/')))?.title ?? 'database'
    if (!result) return []
    const { survives, text } = answerOf(title, result)
    return { survives, text: wasFreeze(result) ? `${text} ${FREEZE_EVIDENCE.summary}` : text }
  })
}

function answerOf(database: string, result: ScenarioResult): ZoneLossAnswer {
  const { outcome, errorClass, reason = 'no reason was given', numbers = [] } = result
  const broken = brokenLimits(result)
  if (outcome === 'pass') {
    const rpo = numbers.findLast((fault) => fault.rpo !== undefined)?.rpo
    return {
      survives: true,
      text: `Your ${database} survives the loss of a zone: clients in the other zones could still read and write, and ${lossOf(rpo)}.`,
    }
  }
  if (errorClass === MissedGoalError.name) {
    const missed = broken.map((measure) => `${measured(measure)} (goal: ${measure.limit})`)
    return {
      survives: true,
      text: `Your ${database} survives the loss of a zone, but misses a goal: ${missed.join('; ')}.`,
    }
  }
  const [first] = broken
  const why =
    first === undefined
      ? firstSentence(reason)
      : untilZoneIsBack(first, numbers)
        ? `in ${first.of}, there was no answer${first.what.slice(LONGEST_OUTAGE.length)} until the lost zone was back.`
        : `${measured(first)} (limit: ${first.limit}).`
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
  if (rpo === undefined) return 'no acknowledged write was lost'
  const { acknowledged, lost } = rpo
  const writes = `of ${acknowledged.toLocaleString('en-US')} acknowledged writes`
  return lost === 0
    ? `none ${writes} was lost`
    : `only ${lost.toLocaleString('en-US')} ${writes} were lost, which your goal allows`
}
