import type { CarriedLoad, LoadFigures } from '../../base/model/carried-load.ts'
import type { Measure } from '../../base/model/scenario.ts'
import { formatDuration } from '../../base/std/text.ts'
import { percent } from '../../base/wording/outage-text.ts'
import { bottleneckText } from './starved.ts'

/** A database carries a rate if no more than this share of the operations fails or takes over a second. */
export const MOST_LATE = 0.01

const LATE = 'failed and slow operations before the heal'
const P99 = '99th percentile of the latency'

export interface LoadFinding {
  /** It has no `holds` if the limit was broken only in our own busy time, or if the figure is missing. */
  readonly measure: Measure
  /** The same as sentences. */
  readonly text: string
}

/** The limits on the load during a fault, for trials and scenarios: that a stated rate is carried, and the goal `p99`. */
export function judgeLoad(
  load: CarriedLoad | undefined,
  goalMs: number | undefined,
): LoadFinding[] {
  if (!load) return goalMs === undefined ? [] : [tooShort(P99, formatDuration(goalMs))]
  const { bottleneck, statedRate, p99Ms, hasNoP99, lateShare } = load
  const judged = (
    { what, value, limit, text }: Readonly<Record<'what' | 'value' | 'limit' | 'text', string>>,
    holds: (figures: LoadFigures) => boolean,
  ): LoadFinding => {
    const measure = { of: 'all zones', what, value, limit: `at most ${limit}` }
    const told = `${text} (limit: ${limit}).`
    if (holds(load) || !bottleneck || !holds(bottleneck))
      return { measure: { ...measure, holds: holds(load) }, text: told }
    const why = `only while ${bottleneckText(bottleneck.of)}`
    return {
      measure: { ...measure, value: `${value}, but ${why.slice(0, -1)}` },
      text: `${told} That was ${why}`,
    }
  }
  const findings: LoadFinding[] = []
  if (statedRate !== undefined && lateShare === undefined)
    findings.push(tooShort(LATE, percent(MOST_LATE)))
  else if (statedRate !== undefined) {
    const value = percent(lateShare ?? 0)
    const text = `The rate was not carried. Apart from any downtime, ${value} of the operations failed or took over a second before the heal`
    findings.push(
      judged(
        { what: LATE, value, limit: percent(MOST_LATE), text },
        (one) => (one.lateShare ?? 0) <= MOST_LATE,
      ),
    )
  }
  if (goalMs !== undefined && (hasNoP99 ?? p99Ms) !== undefined) {
    const value =
      p99Ms === undefined ? 'above any limit, because over 1 % failed' : formatDuration(p99Ms)
    const text = `During the fault, the 99th percentile of the latency was ${value}`
    findings.push(
      judged(
        { what: P99, value, limit: formatDuration(goalMs), text },
        (one) => !one.hasNoP99 && (one.p99Ms ?? 0) <= goalMs,
      ),
    )
  }
  return findings
}

function tooShort(what: string, limit: string): LoadFinding {
  const value = 'not measured, because the fault ended too soon'
  return {
    measure: { of: 'all zones', what, value, limit: `at most ${limit}` },
    text: `The fault ended too soon to measure the ${what}.`,
  }
}
