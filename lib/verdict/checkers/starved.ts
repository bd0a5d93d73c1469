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
