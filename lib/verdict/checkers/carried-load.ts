import type { CarriedLoad, LoadFigures } from '../../base/model/carried-load.ts'
import { isUnrecorded, type OperationRecord } from '../../base/model/operation.ts'
import type { Counted, LoadFacts } from '../../base/model/rate.ts'
import { tenths } from '../../base/std/tenths.ts'
import { type Countable, countOf, latencyMs } from './findings.ts'
import { MOST_LATE } from './load-limits.ts'
import { attemptsOf, findBadSeconds, SLOW_NS } from './outage.ts'
import { isPrompt, overloadUntil } from './served-rate.ts'
import { bottleneckIn, outsideBusyTime } from './starved.ts'
import { STEADY_NS } from './steady-service.ts'

const SECOND_NS = 1e9
/** The servers may have been slow all along. An overload that the fault has caused makes them so much slower. */
const SLOWER = 5
/**
 * At a stated rate, the clients send the newest operation first, and let the excess time out. The others then wait
 * only in the servers' own queues.
 */
const SHEDDING = { slower: 1.5, medianMs: 10 } as const
/** The end of a fault shows whether the servers keep up. A shorter fault may have had only its failover. */
export const TELLING_NS = 15e9

export type LoggedOperation = Omit<Counted, 'count'> &
  Pick<OperationRecord, 'key' | 'error' | 'pinned' | 'stale' | 'background'>
type Operation = Omit<Counted, 'count'> & Countable

interface Span {
  readonly fromNs: number
  readonly untilNs: number
}

/** A fault, from its injection until its heal. */
export interface FaultSpan extends Span {
  readonly takesServers: boolean
  /** Set if it had no heal, so that nobody could have let it last longer. */
  readonly endsByItself?: boolean
}

/**
 * How the database carried the load during a fault, for trials and scenarios. It leaves out the failover,
 * which is the first stretch of downtime, unless that lasts until the end.
 *
 * @returns undefined if the clients have hardly run then
 */
export function measureLoad(
  history: readonly LoggedOperation[],
  facts: LoadFacts,
  fault: FaultSpan,
): CarriedLoad | undefined {
  const recorded = history.filter((one) => !isUnrecorded(one) && !one.background)
  const taken = within(recorded, fault).filter(({ forZone }) => forZone !== undefined)
  const forZones = [...new Set(taken.flatMap(({ forZone }) => forZone ?? []))].toSorted()
  const isLeft = ({ zone }: Operation): boolean => !forZones.includes(zone)
  const logged = recorded.filter(isLeft)
  const span = [taken, within(logged, fault)].map(wholeSecondsOf).find((one) => lengthOf(one) > 0)
  if (!span) return undefined
  const all = [...logged, ...facts.background.filter(isLeft)]
  const isDown = downtimeIn(logged, span)
  const first = firstDowntimeIn(isDown, span)
  const failover = first.lasts ? undefined : first
  // Downtime that lasts is for other checks to judge, with the errors that lead up to it. Earlier errors count.
  const excusedFromNs = first.lasts ? first.fromNs - STEADY_NS : Infinity
  const due = within(all, span).filter(({ dueNs }) => !failover || !isIn(dueNs, failover))
  const lengthNs = lengthOf(span) - (failover ? lengthOf(failover) : 0)
  const figuresOf = (some: readonly Operation[]): LoadFigures => {
    const counted = some.filter((one) => isServed(one) || one.dueNs < excusedFromNs)
    const p99Ms = latencyMs(counted, 0.99)
    const last = within(some, { ...span, fromNs: span.untilNs - TELLING_NS })
    const steady = last.filter(({ dueNs }) => !isDown(dueNs))
    const late = countOf(steady.filter((one) => !isPrompt(one))) / Math.max(1, countOf(steady))
    // In a short time, the slow operations may still belong to the failover.
    const isTelling = lengthNs >= TELLING_NS || late <= MOST_LATE
    return {
      ...(p99Ms < Infinity && some.some(isServed) && { p99Ms: tenths(p99Ms) }),
      ...(p99Ms === Infinity && { hasNoP99: true }),
      ...(isTelling ? { lateShare: late } : fault.endsByItself && { lateShare: 0 }),
    }
  }
  const usual = all.filter((one) => one.doneNs < fault.fromNs && isServed(one))
  const overload =
    fault.takesServers && usual.length > 0 && lengthOf(span) >= TELLING_NS
      ? overloadOf(within(all, span), span.untilNs, latencyMs(usual, 0.5), facts)
      : undefined
  const bottleneck = bottleneckIn(facts.busy, span)
  const { statedRate, sharesCores } = facts
  const rateOf = (some: readonly Operation[]): number =>
    tenths((SECOND_NS * countOf(some)) / lengthNs)
  return {
    zones: [...new Set(logged.map(({ zone }) => zone))].toSorted(),
    forZones,
    offeredPerSecond: rateOf(due),
    servedPerSecond: rateOf(due.filter(isServed)),
    ...figuresOf(due),
    ...(usual.length > 0 && { p99BeforeMs: tenths(latencyMs(lastOf(usual, fault), 0.99)) }),
    ...(failover && lengthOf(failover) > 0 && { failoverMs: lengthOf(failover) / 1e6 }),
    ...(overload && { overload }),
    ...(bottleneck && {
      bottleneck: { of: bottleneck, ...figuresOf(outsideBusyTime(due, facts.busy)) },
    }),
    ...(statedRate !== undefined && { statedRate }),
    ...(sharesCores && { sharesCores }),
  }
}

/** The first seconds of a load are slow, because servers and clients warm up. */
function lastOf(before: readonly Operation[], { fromNs }: Span): readonly Operation[] {
  const last = before.filter(({ dueNs }) => dueNs >= fromNs - 2 * STEADY_NS)
  return last.length > 0 ? last : before
}

/** Makes a test whether a moment lies in a bad second of the writes or the reads. */
function downtimeIn(logged: readonly LoggedOperation[], span: Span): (ns: number) => boolean {
  const window = { ...span, steadyNs: STEADY_NS }
  const groups = Object.values(attemptsOf(logged, (one) => !isServed(one)))
  const bad = groups.map((attempts) => findBadSeconds(attempts, window).bad)
  return (ns) => bad.some((seconds) => seconds.has(Math.floor((ns - span.fromNs) / SECOND_NS)))
}

/** @returns an empty span without any downtime. It `lasts` if service doesn't become steady. */
function firstDowntimeIn(isDown: (ns: number) => boolean, span: Span): Span & { lasts?: true } {
  let failover: Span | undefined
  for (let ns = span.fromNs; ns < span.untilNs; ns += SECOND_NS) {
    if (isDown(ns)) failover = { fromNs: failover?.fromNs ?? ns, untilNs: ns + SECOND_NS }
    else if (failover && ns + SECOND_NS - failover.untilNs >= STEADY_NS) return failover
  }
  return failover ? { ...failover, lasts: true } : { fromNs: span.fromNs, untilNs: span.fromNs }
}

function overloadOf(
  due: readonly Operation[],
  untilNs: number,
  usualMs: number,
  { statedRate }: LoadFacts,
): CarriedLoad['overload'] {
  const failed = due.filter((one) => !isServed(one) && one.dueNs >= untilNs - TELLING_NS)
  const timedOut = failed.filter(({ dueNs, doneNs }) => doneNs - dueNs > SLOW_NS)
  const sheds = statedRate !== undefined && 2 * countOf(timedOut) > countOf(failed)
  const { promptPerSecond = 0, medianMs = 0 } =
    overloadUntil(due, untilNs, sheds ? SHEDDING.medianMs : undefined) ?? {}
  if (medianMs <= (sheds ? SHEDDING.slower : SLOWER) * usualMs) return undefined
  return { promptPerSecond, medianMs: tenths(medianMs), medianBeforeMs: tenths(usualMs) }
}

/**
 * The background load is counted by whole seconds. The last reads are no part of the load, so it ends with its
 * last write, if it has any.
 */
function wholeSecondsOf(operations: readonly Operation[]): Span {
  const writes = operations.filter(({ kind }) => !kind.startsWith('read'))
  const seconds = (writes.length > 0 ? writes : operations).map(({ dueNs }) => dueNs / SECOND_NS)
  return {
    fromNs: Math.ceil(seconds.reduce((a, b) => Math.min(a, b), Infinity)) * SECOND_NS,
    untilNs: Math.floor(seconds.reduce((a, b) => Math.max(a, b), -Infinity)) * SECOND_NS,
  }
}

function within<One extends Operation>(operations: readonly One[], span: Span): One[] {
  return operations.filter(({ dueNs }) => isIn(dueNs, span))
}

function isIn(ns: number, { fromNs, untilNs }: Span): boolean {
  return ns >= fromNs && ns < untilNs
}

function lengthOf({ fromNs, untilNs }: Span): number {
  return untilNs - fromNs
}

function isServed({ outcome }: Operation): boolean {
  return outcome === 'ok'
}
