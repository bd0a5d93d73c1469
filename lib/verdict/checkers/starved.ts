import type { OperationRecord } from '../../base/model/operation.ts'
import type { BusySpan, LoadFacts } from '../../base/model/rate.ts'
import { firstAbove } from './findings.ts'

const LATE_NS = 5e8

/** A client doesn't wait for answers before it sends, so only its own machine can make it late. */
export function wasSentLate({ dueNs, sentNs }: OperationRecord): boolean {
  return sentNs - dueNs > LATE_NS
}

/** Makes a test whether an operation was due or running while its own client stood still, by this history. */
export function starvedIn(
  history: readonly OperationRecord[],
): (one: Pick<OperationRecord, 'zone' | 'dueNs' | 'doneNs'>) => boolean {
  const late = Map.groupBy(history.filter(wasSentLate), ({ zone }) => zone)
  return ({ zone, dueNs, doneNs }) =>
    (late.get(zone) ?? []).some((stall) => dueNs <= stall.sentNs && doneNs >= stall.dueNs)
}

type Timed = Pick<OperationRecord, 'outcome' | 'dueNs' | 'doneNs'>

/**
 * A history as if our own side had had CPU time to spare: an answer loses the part of its latency in which there
 * was none. Only a stated rate explains failures too, so only then are those of that time left out.
 */
export function withoutBusyTime<One extends Timed>(
  history: readonly One[],
  { busy, statedRate }: Pick<LoadFacts, 'busy' | 'statedRate'>,
): One[] {
  const busyUntil = busyClock(busy)
  const isExplained = statedRate !== undefined && answersSome(history)
  return history.flatMap((one) => {
    const { outcome, dueNs, doneNs } = one
    const lostNs = busyUntil(doneNs) - busyUntil(dueNs)
    if (lostNs === 0) return one
    if (outcome === 'ok') return { ...one, doneNs: doneNs - lostNs }
    return isExplained ? [] : one
  })
}

/** The operations that ran while our own side had CPU time to spare. */
export function outsideBusyTime<One extends Timed>(
  history: readonly One[],
  busy: readonly BusySpan[],
): One[] {
  const busyUntil = busyClock(busy)
  return history.filter(({ dueNs, doneNs }) => busyUntil(doneNs) === busyUntil(dueNs))
}

/** With a smaller share of answers, the service has stopped. Even a starved client gets some from a database that works. */
export const HARDLY_ANY = 0.02

function answersSome(history: readonly Timed[]): boolean {
  return history.filter(({ outcome }) => outcome === 'ok').length > HARDLY_ANY * history.length
}

/** Makes a function that adds up the busy time before a moment. Spans that overlap count once. */
function busyClock(busy: readonly BusySpan[]): (ns: number) => number {
  const spans: { fromNs: number; lengthNs: number; earlierNs: number }[] = []
  let [endNs, earlierNs] = [-Infinity, 0]
  for (const span of busy.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const fromNs = Math.max(endNs, span.fromNs)
    endNs = Math.max(fromNs, span.untilNs)
    spans.push({ fromNs, lengthNs: endNs - fromNs, earlierNs })
    earlierNs += endNs - fromNs
  }
  const starts = spans.map(({ fromNs }) => fromNs)
  return (ns) => {
    const span = spans[firstAbove(starts, ns) - 1]
    return span ? span.earlierNs + Math.min(ns - span.fromNs, span.lengthNs) : 0
  }
}

/** Which of our own limits was reached in this time. A busy host slows the clients too. */
export function bottleneckIn(
  busy: readonly BusySpan[],
  { fromNs, untilNs }: Pick<BusySpan, 'fromNs' | 'untilNs'>,
): BusySpan['of'] | undefined {
  const within = busy.filter((span) => span.untilNs > fromNs && span.fromNs < untilNs)
  return (within.find(({ of }) => of === 'host') ?? within[0])?.of
}

/** Completes "while …", and gives advice. */
export function bottleneckText(of: BusySpan['of']): string {
  return of === 'host'
    ? "the lab's machine had no CPU time to spare. Lower the rate, or use more cores."
    : 'our own clients had no CPU time to spare. Lower the rate, or give their nodes more CPU.'
}
