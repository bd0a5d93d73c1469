import { NO_RECORD, type OperationRecord, type Schedule } from '../../base/model/operation.ts'

/**
 * Completes a client's history, sorted by the index of the schedule. Every operation that was due
 * but left no record is added as `info`: a client that died may have sent it, and a write may have
 * happened.
 *
 * @param records the client's records, in any order
 * @param untilNs when the load was stopped: operations that were due later were never to be sent
 * @throws RangeError on a record that is not of this schedule, or two of one operation
 */
export function completeHistory(
  schedule: Schedule,
  records: readonly OperationRecord[],
  untilNs = Number.POSITIVE_INFINITY,
): OperationRecord[] {
  const { process, zone, operations } = schedule
  const byIndex = new Map<number, OperationRecord>()
  for (const record of records) {
    if (record.process !== process || byIndex.has(record.index)) {
      const what = `Record ${record.index} of ${record.process}`
      throw new RangeError(
        record.process === process
          ? `${what} is there twice: its chunks were put together wrongly.`
          : `${what} is not of the schedule of ${process}.`,
      )
    }
    byIndex.set(record.index, record)
  }
  const complete: OperationRecord[] = []
  for (const operation of operations) {
    const { index, dueNs } = operation
    // A wait calls this twice a second, and most of a schedule is never due.
    if (dueNs >= untilNs && byIndex.size === 0) break
    const record = byIndex.get(index)
    byIndex.delete(index)
    if (record !== undefined) complete.push(record)
    else if (dueNs < untilNs) {
      const times = { sentNs: dueNs, doneNs: dueNs }
      complete.push({ ...operation, process, zone, ...times, outcome: 'info', error: NO_RECORD })
    }
  }
  for (const index of byIndex.keys()) {
    throw new RangeError(`Record ${index} of ${process} is not of its schedule.`)
  }
  return complete
}
