import type { Search } from '../../base/model/headroom.ts'
import { isUnrecorded, type OperationRecord } from '../../base/model/operation.ts'
import type { LoadFacts } from '../../base/model/rate.ts'
import { isIn, type Span, timeIn } from '../judge/span.ts'

/**
 * The one rule for deliberate overload: an operation that was due in a search becomes one of the background load.
 * So it counts in every check of the data, and in none of the service. One without a record stays a doubt.
 */
export function asBackground(
  records: readonly OperationRecord[],
  searches: readonly Span[],
): readonly OperationRecord[] {
  if (searches.length === 0) return records
  return records.map((one) =>
    isDuring(searches, one) && !isUnrecorded(one) ? { ...one, background: true } : one,
  )
}

/** The facts of a load without the times of these searches. Their steps have the figures of those. */
export function withoutSearches(facts: LoadFacts, searches: readonly Search[]): LoadFacts {
  if (searches.length === 0) return facts
  const { background, busy, servers } = facts
  const inSearches = timeIn(searches)
  return {
    ...facts,
    background: background.filter((one) => !isDuring(searches, one)),
    busy: busy.filter((span) => inSearches(span) < span.untilNs - span.fromNs),
    ...(servers && { servers: servers.filter((span) => inSearches(span) === 0) }),
    searches,
  }
}

function isDuring(searches: readonly Span[], { dueNs }: { readonly dueNs: number }): boolean {
  return searches.some((search) => isIn(dueNs, search))
}
