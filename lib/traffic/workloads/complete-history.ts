import { NO_RECORD, type OperationRecord } from '../../base/model/operation.ts'
import { type Agenda, firstDueAt, type Takeover } from './agenda.ts'

/**
 * Completes a client's history, sorted by the index of its agenda. Every operation that was due
 * but left no record is added as `info`: a client that died may have sent it, and a write may have
 * happened.
 *
 * @param records the client's records, in any order. Those of its other agendas are left out.
 * @param untilNs when the load was stopped: operations that were due later were never to be sent
 * @throws RangeError on two records of one operation
 */
export function completeHistory(
  agenda: Agenda,
  records: readonly OperationRecord[],
  untilNs = Number.POSITIVE_INFINITY,
  takeovers: readonly Takeover[] = [],
): OperationRecord[] {
  const { process, firstIndex, endIndex } = agenda
  const byIndex = new Map<number, OperationRecord>()
  for (const record of records) {
    const { index } = record
    if (record.process !== process || index < firstIndex || index >= endIndex) continue
    if (byIndex.has(index)) {
      throw new RangeError(
        `Record ${index} of ${process} is there twice: its chunks were put together wrongly.`,
      )
    }
    byIndex.set(index, record)
  }
  const complete: OperationRecord[] = []
  const dueEnd = firstDueAt(agenda, untilNs)
  for (let index = firstIndex; index < dueEnd || byIndex.size > 0; index += 1) {
    const record = byIndex.get(index)
    byIndex.delete(index)
    if (record !== undefined) complete.push(record)
    else if (index < dueEnd && agenda.has(index, takeovers))
      complete.push(withoutRecord(agenda, index))
  }
  return complete
}

/** An operation that was due, but left no record. */
export function withoutRecord(agenda: Agenda, index: number): OperationRecord {
  const { process, zone } = agenda
  const operation = agenda.operation(index)
  const times = { sentNs: operation.dueNs, doneNs: operation.dueNs }
  return { ...operation, process, zone, ...times, outcome: 'info', error: NO_RECORD }
}
