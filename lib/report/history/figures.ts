import { currentId } from '../../base/model/older-formats/scenario-ids.ts'
import type { ScenarioOutcome, ScenarioResult } from '../../base/model/scenario.ts'
import { faultFigures, trialFigures } from './fault-figures.ts'
import { type Figure, worstOfEach } from './figure.ts'

/** What a run found out about one scenario, in a form that other runs can be compared with. */
export interface Observation {
  /** The scenario's id. The trials of `eachZone()` change their order, so they share their file's. */
  readonly subject: string
  readonly outcome: ScenarioOutcome
  readonly reason?: string
  readonly figures: readonly Figure[]
  /** Names the figures that are missing, because our own side had no CPU time to spare. */
  readonly leftOut?: readonly string[]
}

/** @param byStops measures outages as earlier releases did, to compare with one of their runs */
export function observe(
  result: ScenarioResult,
  all: readonly ScenarioResult[],
  byStops = false,
): Observation {
  const { outcome, reason, zoneTest, numbers = [], downtimeMethod: method } = result
  const id = currentId(result.id)
  const isTrial = all.some((other) => other.file === result.file && other.zoneTest)
  const faults = zoneTest
    ? [trialFigures(zoneTest.trial, numbers, byStops)]
    : numbers.map((fault, at) => faultFigures(fault, at, byStops))
  const leftOut = faults.flatMap(({ spoiled }) => spoiled).map(({ what }) => what)
  return {
    subject: isTrial ? id.slice(0, id.lastIndexOf('/')) : id,
    outcome,
    ...(reason !== undefined && outcome !== 'pass' && { reason }),
    figures: faults
      .flatMap(({ figures }) => figures)
      .map((figure) => (method === undefined ? figure : { ...figure, method })),
    ...(leftOut.length > 0 && { leftOut }),
  }
}

/** Whether some outages of these results were measured before there were bad seconds. */
export function lacksBadSeconds(results: readonly ScenarioResult[]): boolean {
  return results.some(({ zoneTest, numbers = [] }) =>
    zoneTest
      ? zoneTest.trial.writes && !zoneTest.trial.writes.outage
      : numbers.some(({ zones }) => zones.some(({ due, outages }) => due > 0 && !outages)),
  )
}

/** One observation for each subject of a run, with the worst verdict and the worst of each figure. */
export function bySubject<One extends Observation>(observations: readonly One[]): Map<string, One> {
  const weights = { skipped: 0, pass: 1, unknown: 2, fail: 3 }
  const groups = Map.groupBy(observations, ({ subject }) => subject)
  return new Map(
    [...groups].map(([subject, group]) => [
      subject,
      {
        ...group.reduce((a, b) => (weights[b.outcome] > weights[a.outcome] ? b : a)),
        figures: worstOfEach(group.flatMap(({ figures }) => figures)),
        leftOut: [...new Set(group.flatMap(({ leftOut = [] }) => leftOut))],
      },
    ]),
  )
}

const RANKS = { pass: 0, skipped: 1, unknown: 2, fail: 3 } as const

/** A sentence if the verdict got worse. */
export function worseVerdict(before: Observation, now: Observation): string[] {
  return RANKS[now.outcome] > RANKS[before.outcome]
    ? [`${now.outcome}, was ${before.outcome}: ${now.reason ?? 'no reason was given'}`]
    : []
}

/** A sentence if our own busy time has kept some figures from being compared. */
export function leftOutSentences({ leftOut = [] }: Observation): string[] {
  return leftOut.length === 0
    ? []
    : [
        `These figures were left out, because the clients or the lab's machine had no CPU time to spare: ${leftOut.join('; ')}.`,
      ]
}
