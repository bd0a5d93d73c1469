import type { OperationRecord } from '../model/operation.ts'

/** What some reads of the latest state say about acknowledged inserts. */
export interface MissingWrites {
  readonly missing: readonly OperationRecord[]
  /** The number of sets with acknowledged inserts that none of the reads has shown. */
  readonly unreadSets: number
}

/**
 * Finds the inserts that any zone's last read of their set did not show.
 *
 * @param inserts acknowledged ones
 * @param reads answered ones, of the latest state
 * @param graceNs a read must show the inserts that were acknowledged this long before it was sent
 */
export function findMissingWrites(
  inserts: readonly OperationRecord[],
  reads: readonly OperationRecord[],
  graceNs: number,
): MissingWrites {
  const readsBySet = Map.groupBy(reads, ({ key }) => key)
  const missing = new Set<OperationRecord>()
  let unreadSets = 0
  for (const [key, ofSet] of Map.groupBy(inserts, (insert) => insert.key)) {
    const inOrder = (readsBySet.get(key) ?? []).toSorted((a, b) => a.sentNs - b.sentNs)
    if (inOrder.length === 0) unreadSets += 1
    for (const last of new Map(inOrder.map((read) => [read.zone, read])).values()) {
      const shown = new Set(last.found?.map(({ value }) => value))
      for (const insert of ofSet) {
        const isDue = insert.doneNs + graceNs < last.sentNs
        if (isDue && !shown.has(insert.value ?? '')) missing.add(insert)
      }
    }
  }
  return { missing: [...missing], unreadSets }
}

/**
 * Makes a test whether a replica's answer is up to date: it has as many ids as had been
 * acknowledged `maxLagNs` earlier.
 *
 * @param inserts acknowledged ones that are not lost
 */
export function isUpToDate(
  inserts: readonly OperationRecord[],
  maxLagNs: number,
): (read: OperationRecord) => boolean {
  const bySet = Map.groupBy(
    inserts.toSorted((a, b) => a.doneNs - b.doneNs),
    ({ key }) => key,
  )
  return ({ key, found, sentNs }) => {
    const firstLacking = bySet.get(key)?.[found?.length ?? 0]
    return firstLacking === undefined || firstLacking.doneNs + maxLagNs > sentNs
  }
}
