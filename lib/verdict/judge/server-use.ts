import { type ServerSpan, type ServerUse, UNKNOWN_ZONE } from '../../base/model/server-use.ts'
import type { LoadScope, Sample } from './carried.ts'
import type { LoadRecord } from './cases.ts'
import { lengthOf, type Span } from './span.ts'

/**
 * What each server in a scope's zones has used, from the end of the failover on. The CPU time is a mean, and the
 * memory is the highest. A server that was not measured in that time has only its allowance.
 */
export function serversIn(
  { servers = [] }: Pick<LoadRecord, 'servers'>,
  { zones }: Pick<LoadScope, 'zones'>,
  { failover, fromNs: beganNs, untilNs }: Span & Partial<Pick<Sample, 'failover'>>,
): ServerUse[] {
  const fromNs = failover?.untilNs ?? beganNs
  const own = servers.filter(
    (span) =>
      [...zones.writes, ...zones.reads, UNKNOWN_ZONE].includes(span.zone) &&
      span.untilNs > fromNs &&
      span.fromNs < untilNs,
  )
  const isWithin = (span: ServerSpan): boolean => span.fromNs >= fromNs && span.untilNs <= untilNs
  return [...Map.groupBy(own, ({ pod }) => pod).values()]
    .flatMap((spans) => {
      const [first] = spans
      return first ? withUse(first, spans.filter(isWithin)) : []
    })
    .toSorted((a, b) => a.pod.localeCompare(b.pod, 'en', { numeric: true }))
}

function withUse(
  { zone: _zone, fromNs: _from, untilNs: _until, used: _used, ...allowed }: ServerSpan,
  spans: readonly ServerSpan[],
): ServerUse {
  const all = spans.flatMap((span) => (span.used ? { ...span.used, ns: lengthOf(span) } : []))
  if (all.length === 0) return allowed
  const sumOf = (figure: (one: (typeof all)[number]) => number): number =>
    all.reduce((sum, one) => sum + figure(one), 0)
  const used = {
    cores: sumOf(({ cores, ns }) => cores * ns) / sumOf(({ ns }) => ns),
    periods: sumOf(({ periods }) => periods),
    throttled: sumOf(({ throttled }) => throttled),
    bytes: Math.max(...all.map(({ bytes }) => bytes)),
  }
  return { ...allowed, used }
}
