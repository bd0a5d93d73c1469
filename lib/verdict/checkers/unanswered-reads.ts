import type { OperationRecord } from '../../base/model/operation.ts'
import { unsoughtBy } from './receipts.ts'

/**
 * Those of the last reads that no client has got an answer to, or whose set has a receipt that no client has
 * looked for.
 *
 * @param fromNs when the last reads began
 */
export function unansweredReads<Read extends Pick<OperationRecord, 'kind' | 'key'>>(
  reads: readonly Read[],
  history: readonly OperationRecord[],
  fromNs: number,
): Read[] {
  const bySet = Map.groupBy(history, ({ key }) => key)
  return reads.filter((read) => {
    const ofSet = bySet.get(read.key) ?? []
    const answered = ofSet.filter(
      ({ kind, outcome, dueNs }) => kind === read.kind && outcome === 'ok' && dueNs >= fromNs,
    )
    const given = ofSet.filter(({ receipt }) => receipt !== undefined)
    return answered.length === 0 || unsoughtBy(answered, given).length > 0
  })
}
