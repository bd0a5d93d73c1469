import type { OperationRecord } from '../../base/model/operation.ts'
import type { Counted } from '../../base/model/rate.ts'
import { countOf } from './counting.ts'
import { GROUPS, isOf, type OperationGroup } from './operation-groups.ts'
import { type Case, casesOf, type LoadRecord, onceForEach } from './cases.ts'
import { STEADY_NS } from './downtime.ts'
import { type Figure, NOT_MEASURED, type Range } from './limit.ts'
import { attemptsOf, badSpansOf, SLOW_NS } from './outage.ts'
import { placementsIn } from './placements.ts'
import {
  isBeforeLeaving,
  isIn,
  joined,
  type LeavingZone,
  lengthOf,
  SECOND_NS,
  type Span,
} from './span.ts'

/** A logged operation, or several of the background load. */
export type Operation = OperationRecord | Counted

/** The end of a fault shows whether the servers keep up. */
export const TELLING_NS = 15e9
/** A wait for steady service counts its seconds from another moment, so each end of its 5 s may be a second off. */
const OVER_AFTER_NS = STEADY_NS - 2 * SECOND_NS

/** Which operations a share or a latency is of. */
export interface LoadScope extends Span {
  /** The zones whose writes count, and those whose reads do. Reads of the primary go with the writes. */
  readonly zones: Readonly<Record<OperationGroup, readonly string[]>>
  readonly leaving?: readonly LeavingZone[]
  /** The same for the logged operations alone. */
  readonly logging?: readonly LeavingZone[]
  /** The limit on downtime that covers the failover. Only with it is the failover left out. */
  readonly failoverLimitMs?: number | undefined
  /** For a fault that nothing can prolong: the scope goes on until 15 s after the failover, but no longer than this. */
  readonly mayLastUntilNs?: number | undefined
}

/** The operations of a scope, in each case of a load. */
export interface Sample extends Span {
  /** The first stretch of downtime, if service became steady after it within the limit. */
  readonly failover: Span | undefined
  /** It has those of the seconds at the edges too. */
  readonly of: (one: Case) => Operation[]
  /** The same for the worst case, in which a stretch that only our own trouble has made is no failover. */
  readonly atWorst: (one: Case) => Operation[]
}

/** The same zones for writes and for reads, or for one of them. */
export function zonesFor(zones: readonly string[], of?: OperationGroup): LoadScope['zones'] {
  return { writes: of === 'reads' ? [] : zones, reads: of === 'writes' ? [] : zones }
}

/**
 * Every operation of a scope counts, but for those of the failover, which is the first stretch of downtime. It
 * is left out only if it has ended within the limit on downtime, because only then does that limit cover it. If
 * only its bad seconds fit into that limit, the good ones between them count.
 */
export function sampleOf(load: LoadRecord, scope: LoadScope): Sample {
  const { fromNs, failoverLimitMs = -Infinity, mayLastUntilNs = scope.untilNs } = scope
  const isCounted = (one: Operation): boolean =>
    scope.zones[isOf(one, 'reads') ? 'reads' : 'writes'].includes(one.zone) &&
    isBeforeLeaving(one, scope.leaving) &&
    ('count' in one || isBeforeLeaving(one, scope.logging)) &&
    !('pinned' in one)
  const watched = { fromNs, untilNs: mayLastUntilNs, steadyNs: STEADY_NS }
  const badIn = onceForEach(({ logged }): Span[][] =>
    Object.values(attemptsOf(logged.filter(isCounted))).map((some) => badSpansOf(some, watched)),
  )
  const { seen } = casesOf(load)
  const isEarly = (span: Span): boolean =>
    span.fromNs < Math.max(scope.untilNs, fromNs + TELLING_NS)
  const stretches = joined(badIn(seen).flat(), STEADY_NS).filter(isEarly)
  const isOver = (bad: readonly Span[]): boolean =>
    watched.untilNs - (bad.at(-1)?.untilNs ?? -Infinity) >= OVER_AFTER_NS &&
    bad.reduce((sum, span) => sum + lengthOf(span), 0) <= failoverLimitMs * 1e6
  const covered = (stretch: Span, ofKinds: readonly Span[][]): Span[] => {
    const bad = ofKinds.map((all) => all.filter((span) => isIn(span.fromNs, stretch)))
    if (!bad.every(isOver)) return []
    return lengthOf(stretch) <= failoverLimitMs * 1e6 ? [stretch] : joined(bad.flat(), 1)
  }
  const failoverIn = onceForEach((one): Span[] => {
    const ofKinds = badIn(one)
    const [first] = joined(ofKinds.flat(), STEADY_NS).filter(isEarly)
    return first ? covered(first, ofKinds) : []
  })
  /** At best, a stretch that is no downtime in a case was a failover all the same, and so was the next one. */
  const atBestIn = (one: Case): Span[] => {
    const ofKinds = badIn(one)
    const at = stretches.findIndex((stretch) =>
      ofKinds.flat().some((span) => isIn(span.fromNs, stretch)),
    )
    const possible = at === -1 ? stretches : stretches.slice(0, at + 1)
    return [...possible.flatMap((stretch) => covered(stretch, ofKinds)), ...failoverIn(one)]
  }
  const toldNs = (stretches[0]?.untilNs ?? fromNs) + TELLING_NS
  const span = { fromNs, untilNs: Math.min(mayLastUntilNs, Math.max(scope.untilNs, toldNs)) }
  const around = wholeSeconds(span)
  const without = (one: Case, failovers: readonly Span[]): Operation[] => {
    const leftOut = failovers.map(waitingFor)
    const isKept = (operation: Operation): boolean =>
      isIn(operation.dueNs, around) &&
      isCounted(operation) &&
      !leftOut.some((failover) => isIn(operation.dueNs, failover))
    return [...one.logged.filter(isKept), ...one.background.filter(isKept)]
  }
  const of = onceForEach((one) => without(one, atBestIn(one)))
  return {
    ...span,
    failover: failoverIn(seen).length > 0 ? stretches[0] : undefined,
    of,
    atWorst: onceForEach((one) => (one === seen ? of(one) : without(one, failoverIn(one)))),
  }
}

/** The operations that were due in the second after a failover have still waited for its end. */
export function waitingFor({ fromNs, untilNs }: Span): Span {
  return wholeSeconds({ fromNs, untilNs: untilNs + SLOW_NS })
}

/** The background load is counted by whole seconds. */
function wholeSeconds({ fromNs, untilNs }: Span): Span {
  return {
    fromNs: Math.floor(fromNs / SECOND_NS) * SECOND_NS,
    untilNs: Math.ceil(untilNs / SECOND_NS) * SECOND_NS,
  }
}

/** The range is that of the share of bad operations, from 0 to 1. The counts go by the times that are known. */
export interface Share extends Range {
  readonly bad: number
  readonly due: number
}

/**
 * The one measure of a share.
 *
 * @param isBad whether an operation speaks against the claim
 * @param mayBeBad also true if that is not known
 */
export function shareIn(
  operations: readonly Operation[],
  span: Span,
  isBad: (one: Operation) => boolean,
  mayBeBad = isBad,
): Share {
  const shareOf = (some: readonly Operation[], test: typeof isBad): number =>
    countOf(some.filter(test)) / countOf(some)
  const due = operations.filter(({ dueNs }) => isIn(dueNs, span))
  const counts = { bad: countOf(due.filter(isBad)), due: countOf(due) }
  if (counts.due === 0) return { ...NOT_MEASURED, ...counts }
  const { best } = placementsIn(operations, span, isBad)
  const { worst } = placementsIn(operations, span, mayBeBad)
  return { best: shareOf(best, isBad), worst: shareOf(worst, mayBeBad), ...counts }
}

/** Whether it failed, or took over a second. */
export function isLate({ outcome, dueNs, doneNs }: Timed): boolean {
  return outcome !== 'ok' || doneNs - dueNs > SLOW_NS
}

/** Takes the worst case of a figure from the operations that are certainly outside the failover. */
function bounded<Value extends Range>(
  sample: Sample,
  figure: (operations: readonly Operation[]) => Value,
): Figure<Value> {
  return (one) => {
    const [kept, more] = [sample.of(one), sample.atWorst(one)]
    const value = figure(kept)
    const { worst } = kept.length === more.length ? value : figure(more)
    return { ...value, worst, canBeHidden: true }
  }
}

/** The share of failed and slow operations in the last 15 s of a sample. */
export function lateShare(sample: Sample): Figure<Share> {
  const { fromNs, untilNs } = sample
  const last = { fromNs: Math.max(fromNs, wholeSeconds(sample).untilNs - TELLING_NS), untilNs }
  return bounded(sample, (operations) => shareIn(operations, last, isLate))
}

/** The range is in milliseconds. */
export interface Latency extends Range {
  /** The zone with the highest figure, and its number of operations. Absent if no zone had any. */
  readonly slowest?: { readonly zone: string; readonly count: number; readonly ms: number }
}

/**
 * The 99th percentile of the writes, or of the reads, in the zone where it is highest. Reads of the primary
 * and of replicas are taken apart too, so that neither can hide the other.
 */
export function p99(sample: Sample, kind: OperationGroup): Figure<Latency> {
  return bounded(sample, (all) => {
    const own = all.filter((operation) => isOf(operation, 'writes') === (kind === 'writes'))
    const groups = Map.groupBy(own, ({ zone, latest }) => `${zone} ${latest}`).values()
    const zones = [...groups].flatMap((group) => {
      const operations = mergedByLatency(group, sample)
      const due = operations.filter(({ dueNs }) => isIn(dueNs, sample))
      const zone = due[0]?.zone
      if (zone === undefined) return []
      return {
        zone,
        count: countOf(due),
        ms: latencyMs(due, 0.99),
        ...p99Range(operations, sample),
      }
    })
    const [slowest] = zones.toSorted((a, b) => b.ms - a.ms)
    if (!slowest) return NOT_MEASURED
    const { zone, count, ms } = slowest
    return {
      best: Math.max(...zones.map(({ best }) => best)),
      worst: Math.max(...zones.map(({ worst }) => worst)),
      slowest: { zone, count, ms },
    }
  })
}

/** Counts operations with the same latency as one, unless a span begins or ends in their second. A long load has very many. */
function mergedByLatency(operations: readonly Operation[], span: Span): Operation[] {
  const inner = {
    fromNs: Math.ceil(span.fromNs / SECOND_NS) * SECOND_NS,
    untilNs: Math.floor(span.untilNs / SECOND_NS) * SECOND_NS,
  }
  const merged = new Map<number, Counted>()
  const others: Operation[] = []
  for (const one of operations) {
    if ('count' in one && isIn(one.dueNs, inner))
      merged.getOrInsertComputed(msOf(one), () => ({ ...one, count: 0 })).count += one.count
    else others.push(one)
  }
  return [...merged.values(), ...others]
}

/** A p99 is within a limit if at most 1 % are slower, so its range comes from the placements for each limit. */
function p99Range(operations: readonly Operation[], span: Span): Range {
  const limitsMs = [...new Set(operations.map(msOf))].toSorted((a, b) => a - b)
  const least = (side: 'best' | 'worst'): number => {
    let [low, high] = [0, limitsMs.length - 1]
    while (low < high) {
      const middle = (low + high) >>> 1
      const isOver = (one: Operation): boolean => msOf(one) > (limitsMs[middle] ?? 0)
      const placed = placementsIn(operations, span, isOver)[side]
      const count = countOf(placed)
      if (count - countOf(placed.filter(isOver)) >= rankOf(count, 0.99)) high = middle
      else low = middle + 1
    }
    return limitsMs[low] ?? 0
  }
  return { best: least('best'), worst: least('worst') }
}

type Timed = Pick<Operation, 'outcome' | 'dueNs' | 'doneNs'> & { readonly count?: number }

/** The one quantile of the latency, by nearest rank; 0 of none. */
export function latencyMs(operations: readonly Timed[], share: number): number {
  const sorted = operations.toSorted((a, b) => msOf(a) - msOf(b))
  let rank = rankOf(countOf(operations), share)
  for (const one of sorted) {
    rank -= one.count ?? 1
    if (rank <= 0) return msOf(one)
  }
  return 0
}

function rankOf(count: number, share: number): number {
  return Math.ceil(share * count)
}

/** Latency counts from when an operation was due. One that failed is slower than any limit. */
function msOf({ outcome, dueNs, doneNs }: Timed): number {
  return outcome === 'ok' ? (doneNs - dueNs) / 1e6 : Infinity
}

/** The kinds of operations that a scope asks for, and that its clients send at all. */
export function kindsIn({ logged }: LoadRecord, { zones, untilNs }: LoadScope): OperationGroup[] {
  return GROUPS.filter((kind) =>
    logged.some((one) => isOf(one, kind) && zones[kind].includes(one.zone) && one.dueNs < untilNs),
  )
}
