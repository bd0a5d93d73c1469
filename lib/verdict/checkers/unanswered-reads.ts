import type { OperationRecord } from '../../base/model/operation.ts'
import { unsoughtBy } from './receipts.ts'

/**
 * The last reads that must be repeated: one for each set, ledger or bank that no client has read, or that
 * has a receipt which no client has looked for.
 *
 * @param fromNs when the last reads began
 */
export function unansweredReads(
  history: readonly OperationRecord[],
  fromNs: number,
): Pick<OperationRecord, 'kind' | 'key'>[] {
  const given = Map.groupBy(
    history.filter(({ receipt }) => receipt !== undefined),
    ({ key }) => key,
  )
  const last = history.filter(({ dueNs }) => dueNs >= fromNs)
  return [...Map.groupBy(last, ({ kind, key }) => `${kind} ${key}`).values()].flatMap((tries) => {
    const answered = tries.filter(({ outcome }) => outcome === 'ok')
    const due = tries.slice(0, 1).map(({ kind, key }) => ({ kind, key }))
    return due.filter(
      ({ key }) => answered.length === 0 || unsoughtBy(answered, given.get(key) ?? []).length > 0,
    )
  })
}
