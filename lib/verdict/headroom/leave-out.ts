import type { Search } from '../../base/model/headroom.ts'
import { isUnrecorded, type OperationRecord } from '../../base/model/operation.ts'
import type { LoadFacts } from '../../base/model/rate.ts'
import type { Checked } from '../checkers/limits.ts'
import { isLate } from '../judge/carried.ts'
import { isOf } from '../judge/operation-groups.ts'
import { bottleneckText } from '../judge/own-trouble.ts'
import { isIn, SECOND_NS, type Span, timeIn } from '../judge/span.ts'

/**
 * The one rule for deliberate overload: an operation that was due in a search becomes one of the background load.
 * So it counts in every check of the data, and in none of the service. One without a record stays a doubt.
 *
 * A second without operations is like the one before. So each kind is left out only once it has been served well.
 *
 * @param records in the order in which they were due
 */
export function asBackground(
  records: readonly OperationRecord[],
  searches: readonly Span[],
): readonly OperationRecord[] {
  if (searches.length === 0) return records
  const lastLateNs = new Map<string, number>()
  const served = new Set<string>()
  return records.map((one) => {
    if (one.background) return one
    const kind = `${one.zone} ${isOf(one, 'writes')} ${one.latest} ${one.pinned}`
    const isInSearch = isDuring(searches, one)
    if (isInSearch && served.has(kind))
      return isUnrecorded(one) ? one : { ...one, background: true }
    if (isLate(one)) lastLateNs.set(kind, one.dueNs)
    else if (isInSearch && one.dueNs - (lastLateNs.get(kind) ?? -Infinity) >= SECOND_NS)
      served.add(kind)
    return one
  })
}

/** The goal `rpo` is about what a fault loses, and allows nothing that overload may have lost. */
export function isLostInSearch(
  { firstAtMs, lastAtMs }: { readonly firstAtMs: number; readonly lastAtMs: number },
  { searches = [] }: Pick<LoadFacts, 'searches'> = {},
): boolean {
  return timeIn(searches)({ fromNs: firstAtMs * 1e6, untilNs: lastAtMs * 1e6 + 1 }) > 0
}

export const LOST_IN_SEARCH = 'No goal allows a loss during the search for headroom.'

/** A server that needs too long for the writes of a search may be quick enough without them. */
export function unlessOfBacklog(
  found: Checked,
  { searches = [] }: Pick<LoadFacts, 'searches'> = {},
): Checked {
  if (found.verdict !== 'false' || !searches.some(({ backlog }) => backlog)) return found
  const measures = found.measures.map(({ holds: _holds, ...rest }) => rest)
  const text = `${found.text} That was while ${bottleneckText('search')}`
  return { ...found, verdict: 'unknown', text, measures }
}

/**
 * The facts of a load without the times of these searches. Their steps have the figures of those. The backlog that
 * they leave is a trouble of ours, so it can make a limit unknown, but never met.
 */
export function withoutSearches(facts: LoadFacts, searches: readonly Search[]): LoadFacts {
  if (searches.length === 0) return facts
  const { background, busy, servers } = facts
  const inSearches = timeIn(searches)
  return {
    ...facts,
    background: background.filter((one) => !isDuring(searches, one)),
    busy: [
      ...busy.filter((span) => inSearches(span) < span.untilNs - span.fromNs),
      ...searches.flatMap(({ backlog }) => (backlog ? { of: 'search' as const, ...backlog } : [])),
    ],
    ...(servers && { servers: servers.filter((span) => inSearches(span) === 0) }),
    searches,
  }
}

export function isDuring(
  searches: readonly Span[],
  { dueNs }: { readonly dueNs: number },
): boolean {
  return searches.some((search) => isIn(dueNs, search))
}
