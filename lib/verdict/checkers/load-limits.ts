import type { CarriedLoad, LoadFigures } from '../../base/model/carried-load.ts'
import type { Measure } from '../../base/model/scenario.ts'
import { formatDuration } from '../../base/std/text.ts'
import { percent } from '../../base/wording/outage-text.ts'
import { bottleneckText } from './starved.ts'

/** A database carries a rate if no more than this share of the operations fails or takes over a second. */
export const MOST_LATE = 0.01

/**
 * The limits on the load during a fault, for trials and scenarios: the goal `p99`, and that a stated rate is
 * carried. A limit that was broken only in our own busy time has no `holds`.
 */
export function judgeLoad(load: CarriedLoad | undefined, goalMs: number | undefined): Measure[] {
  if (!load) return []
  const { bottleneck, statedRate, p99Ms, hasNoP99, lateShare = 0 } = load
  const judged = (
    measure: Pick<Measure, 'what' | 'value' | 'limit'>,
    holds: (figures: LoadFigures) => boolean,
  ): Measure => {
    const of = 'the load'
    if (holds(load) || !bottleneck || !holds(bottleneck))
      return { of, ...measure, holds: holds(load) }
    const why = bottleneckText(bottleneck.of).replace(/\.$/, '')
    return { of, ...measure, value: `${measure.value}, but only while ${why}` }
  }
  const measures: Measure[] = []
  if (statedRate !== undefined) {
    const what = 'operations that failed or took over a second, at the end of the fault'
    const measure = { what, value: percent(lateShare), limit: `at most ${percent(MOST_LATE)}` }
    measures.push(judged(measure, (figures) => (figures.lateShare ?? 0) <= MOST_LATE))
  }
  if (goalMs !== undefined && (hasNoP99 ?? p99Ms) !== undefined) {
    const value = p99Ms === undefined ? 'over 1 % got no answer' : formatDuration(p99Ms)
    const measure = {
      what: '99th percentile of the latency',
      value,
      limit: `at most ${formatDuration(goalMs)}`,
    }
    measures.push(judged(measure, (figures) => !figures.hasNoP99 && (figures.p99Ms ?? 0) <= goalMs))
  }
  return measures
}
