import { NO_RECORD, type OperationRecord } from '../../base/model/operation.ts'

const MOST_ERRORS = 3

/** A sentence with the most frequent errors of these operations; none if none has an error. */
export function commonErrorsIn(records: readonly OperationRecord[]): string[] {
  return commonErrorsText(
    records.flatMap(({ error = NO_RECORD }) => (error === NO_RECORD ? [] : [[error, 1] as const])),
  )
}

/** Says that reads were answered with old data, which no error shows; nothing if none was. */
export function staleReadsIn(records: readonly OperationRecord[]): string[] {
  const { length } = records.filter(({ stale }) => stale)
  if (length === 0) return []
  return [`${length} ${length === 1 ? 'read' : 'reads'} got old data, which counts as downtime.`]
}

/** As `commonErrorsIn`, for errors with their counts. An error may come several times. */
export function commonErrorsText(errors: readonly (readonly [string, number])[]): string[] {
  const counts = new Map<string, number>()
  for (const [error, count] of errors) counts.set(error, (counts.get(error) ?? 0) + count)
  const commonest = [...counts].toSorted(([, a], [, b]) => b - a).slice(0, MOST_ERRORS)
  const told = commonest.map(([error, count]) => `${count} × ${error}`).join(', ')
  return told === '' ? [] : [`The clients' most common errors: ${told}.`]
}
