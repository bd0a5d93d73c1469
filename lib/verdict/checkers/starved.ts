import type { OperationRecord } from '../../base/model/operation.ts'

const LATE_NS = 5e8

/** A client doesn't wait for answers before it sends, so only its own machine can make it late. */
export function wasSentLate({ dueNs, sentNs }: OperationRecord): boolean {
  return sentNs - dueNs > LATE_NS
}

/** The operations that were due or running while their own client stood still. */
export function starvedOperations(history: readonly OperationRecord[]): Set<OperationRecord> {
  const starved = [...Map.groupBy(history, ({ zone }) => zone).values()].flatMap((ofZone) => {
    const late = ofZone.filter(wasSentLate)
    return ofZone.filter(({ dueNs, doneNs }) =>
      late.some((stall) => dueNs <= stall.sentNs && doneNs >= stall.dueNs),
    )
  })
  return new Set(starved)
}

export interface Span {
  readonly fromNs: number
  readonly untilNs: number
}

/**
 * A history as if the machine had had CPU time to spare: an answer loses the part of its latency in which there was
 * none. A failed operation stays as it is.
 */
export function withoutBusyTime(
  history: readonly OperationRecord[],
  busy: readonly Span[],
): OperationRecord[] {
  return history.map((one) => {
    const { outcome, dueNs, doneNs } = one
    if (outcome !== 'ok') return one
    const lostNs = busy.reduce(
      (sum, { fromNs, untilNs }) =>
        sum + Math.max(0, Math.min(doneNs, untilNs) - Math.max(dueNs, fromNs)),
      0,
    )
    return { ...one, doneNs: doneNs - lostNs }
  })
}
