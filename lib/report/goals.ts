import { type Measure, type ScenarioResult, whatText } from '../base/model/scenario.ts'
import { firstFew } from '../base/std/list-of.ts'
import { GOALS_EVIDENCE } from '../verdict/goals.ts'
import { measuresOf } from './explain.ts'
import { hadDowntime } from './fault-numbers.ts'
import { nameOf } from './measured-faults.ts'
import { type Line, MOST_NAMED } from './overview-line.ts'

/** The answer of an overview that a goal stands beside. */
export type GoalTopic = 'loss' | 'downtime' | 'load' | 'catch-up'

const MARKS = { met: 'pass', missed: 'fail', unknown: 'unknown' } as const

/** Lists each goal as met, missed or unknown, with its figure. Zones are named if theirs differ. */
export function goalSentences({ evidence }: Pick<ScenarioResult, 'evidence'>): string[] {
  const goals = Map.groupBy(goalMeasures({ evidence }), (one) => `${whatText(one)} ${one.limit}`)
  return [...goals.values()].flatMap(([first, ...others]) => {
    if (first?.limit === undefined) return []
    const all = [first, ...others]
    const isSame = all.every(({ value }) => value === first.value)
    const figures = isSame
      ? first.value
      : all.map(({ of, value }) => `${value} in ${of}`).join(', ')
    return `Goal ${resultOf(all)}: ${whatText(first)}: ${figures} (limit: ${first.limit}).`
  })
}

/** Each goal of a topic once for all these results, with the figures that decide it. */
export function goalLines(results: readonly ScenarioResult[], topic: GoalTopic): Line[] {
  const measures = results
    .flatMap((result) => goalMeasures(result).map((one) => ({ ...one, name: nameOf(result) })))
    .filter((one) => one.limit !== undefined && topicOf(one) === topic)
  const isOfSeveral = new Set(measures.map(({ name }) => name)).size > 1
  const goals = Map.groupBy(measures, (one) => `${whatText(one)} ${one.limit}`)
  return [...goals.values()].flatMap(([first, ...others]) => {
    if (!first) return []
    const all = [first, ...others]
    const result = resultOf(all)
    const values = all
      .filter((one) => resultOf([one]) === result)
      .map(({ value, name }) => (isOfSeveral && result !== 'met' ? `${value} (${name})` : value))
    // The other answers give the worst figure themselves.
    const isTold = result === 'met' && topic !== 'load'
    const figures = isTold ? '' : `: ${firstFew([...new Set(values)], MOST_NAMED)}`
    const text = `Goal ${result}: ${whatText(first)}${figures} (limit: ${first.limit}).`
    return { mark: MARKS[result], text }
  })
}

function goalMeasures({ evidence }: Pick<ScenarioResult, 'evidence'>): Measure[] {
  return evidence.flatMap((one) => (one.check === GOALS_EVIDENCE && one.measures) || [])
}

function topicOf({ what }: Measure): GoalTopic {
  if (what.startsWith('loss')) return 'loss'
  if (what.startsWith('downtime')) return 'downtime'
  return what.startsWith('time to catch up') ? 'catch-up' : 'load'
}

function resultOf(measures: readonly Measure[]): keyof typeof MARKS {
  if (measures.some(({ holds }) => holds === false)) return 'missed'
  return measures.every(({ holds }) => holds) ? 'met' : 'unknown'
}

/** The checks' limits during the fault, for a scenario that passed although clients had downtime. */
export function limitsLine(result: ScenarioResult): string | undefined {
  const wasDown = (result.numbers ?? []).some(({ zones }) => zones.some(hadDowntime))
  const evidence = result.evidence.filter(({ check }) => check !== GOALS_EVIDENCE)
  const limited = measuresOf({ ...result, evidence }).filter(
    ({ phase, what }) => phase === 'during' || (!phase && what.startsWith('downtime')),
  )
  if (result.outcome !== 'pass' || !wasDown || limited.length === 0) return undefined
  const groups = Map.groupBy(limited, ({ what, limit = 'no limit' }) => `${what} ${limit}`)
  const byZones = Map.groupBy(groups, ([, group]) =>
    [...new Set(group.map(({ of }) => of))].join(', '),
  )
  const told = [...byZones].map(
    ([zones, limits]) => `${limits.map(([what]) => what).join(' and ')} in ${zones}`,
  )
  return `limits during the fault: ${told.join('; ')}`
}
