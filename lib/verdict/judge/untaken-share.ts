import { countOf } from './counting.ts'
import type { LoadRecord } from './cases.ts'
import { isIn, SECOND_NS, type Span } from './span.ts'

/** The edge of a second may cut off one operation of each load of each zone. */
const AT_EDGES = 6

/**
 * The share of a stated rate that nobody sent while some zones stood in for others. A lost zone's operation that no
 * client has taken over leaves no trace in the spared zones. It is the median of the seconds, because a takeover
 * needs a moment to begin and to end.
 */
export function untakenShare({ logged, background, statedRate }: LoadRecord, span: Span): number {
  if (statedRate === undefined) return 0
  const due = [...logged.filter((one) => !one.background), ...background].filter(({ dueNs }) =>
    isIn(dueNs, span),
  )
  const seconds = Map.groupBy(due, ({ dueNs }) => Math.floor(dueNs / SECOND_NS)).values()
  const shares = [...seconds].flatMap((all) => {
    const away = new Set(all.flatMap(({ forZone }) => forZone ?? []))
    const sent = all.filter(({ zone }) => !away.has(zone))
    const own = sent.filter(({ forZone }) => forZone === undefined)
    // All zones have equal shares.
    const { size: spared } = new Set(own.map(({ zone }) => zone))
    if (away.size === 0 || spared === 0) return []
    const whole = (countOf(own) / spared) * (spared + away.size)
    return Math.max(0, 1 - (countOf(sent) + AT_EDGES) / whole)
  })
  // With fewer seconds, their first or last one could be the median.
  return shares.length < 5 ? 0 : (shares.toSorted((a, b) => a - b)[shares.length >> 1] ?? 0)
}
