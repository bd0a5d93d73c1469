import type { OperationRecord } from '../../../base/model/operation.ts'
import { type BundledDatabase, linesInLoad } from '../../../traffic/agent/bundle.ts'
import type { ZoneHistory } from '../../../traffic/agent/remote/fleet.ts'
import { withoutReusedReceipts } from '../../../verdict/checkers/receipts.ts'

export function mapRecords(
  histories: readonly ZoneHistory[],
  change: (records: readonly OperationRecord[]) => readonly OperationRecord[],
): ZoneHistory[] {
  return histories.map((one) => Object.assign({}, one, { records: change(one.records) }))
}

/** See `withoutReusedReceipts`. */
export function withReusedReceiptsMissed(histories: readonly ZoneHistory[]): ZoneHistory[] {
  const corrected = withoutReusedReceipts(
    histories.flatMap(({ records }) => records),
    Math.max(...histories.map(({ uncertaintyNs }) => uncertaintyNs)),
  )
  return mapRecords(histories, (records) => records.map(corrected))
}

/** Adds the team's line to each error of its `find`, and drops the stack. */
export async function withLinesOfErrors(
  histories: readonly ZoneHistory[],
  bundled: BundledDatabase,
): Promise<readonly ZoneHistory[]> {
  if (!histories.some(({ records }) => records.some(({ stack }) => stack))) return histories
  const lineOf = await linesInLoad(bundled)
  const withLine = ({ stack = '', ...record }: OperationRecord): OperationRecord => {
    const line = lineOf(stack)
    return line === undefined ? record : { ...record, error: `${record.error} at ${line}` }
  }
  return mapRecords(histories, (records) => records.map(withLine))
}
