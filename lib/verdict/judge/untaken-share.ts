import { isLate, type LoadScope } from './carried.ts'
import { countOf } from './counting.ts'
import type { LoadRecord } from './cases.ts'
import { isBeforeLeaving, isIn, SECOND_NS } from './span.ts'

/** The edge of a second may cut off one operation of each load of each zone. */
const AT_EDGES = 6

/**
 * The share of a stated rate that nobody sent while some clients stood in for others. An operation of a lost zone or
 * pod that no client has taken over leaves no trace in a scope. It is the median of the seconds, because a takeover
 * needs a moment to begin and to end.
 */
export function untakenShare(
  { logged, background, statedRate }: LoadRecord,
  scope: LoadScope,
): number {
  if (statedRate === undefined) return 0
  const due = [...logged.filter((one) => !one.background), ...background].filter(({ dueNs }) =>
    isIn(dueNs, scope),
  )
  const zones = new Set([...scope.zones.writes, ...scope.zones.reads])
  const isAway = (zone: string, dueNs: number): boolean =>
    !zones.has(zone) || !isBeforeLeaving({ zone, dueNs }, scope.leaving)
  const seconds = Map.groupBy(due, ({ dueNs }) => Math.floor(dueNs / SECOND_NS)).values()
  const shares = [...seconds].flatMap((all) => {
    if (!all.some((one) => one.forZone !== undefined || 'isHit' in one)) return []
    const away = new Set(
      all.flatMap(({ forZone, dueNs }) => (forZone && isAway(forZone, dueNs) ? forZone : [])),
    )
    const left = all.filter(({ zone }) => !away.has(zone))
    const own = left.filter(({ zone, forZone = zone }) => !away.has(forZone))
    // All zones have equal shares.
    const { size: spared } = new Set(own.map(({ zone, forZone = zone }) => forZone))
    if (spared === 0) return []
    const whole = (countOf(own) / spared) * (spared + away.size)
    const sent = left.filter((one) => !('isHit' in one && isLate(one)))
    return Math.max(0, 1 - (countOf(sent) + AT_EDGES) / whole)
  })
  // With fewer seconds, their first or last one could be the median.
  return shares.length < 5 ? 0 : (shares.toSorted((a, b) => a - b)[shares.length >> 1] ?? 0)
}
