import type { OperationRecord } from '../../base/model/operation.ts'
import { missedBy, unsoughtBy } from './receipts.ts'

/** What some reads of the latest state say about acknowledged inserts. */
export interface MissingWrites {
  readonly missing: readonly OperationRecord[]
  /** The number of sets with acknowledged inserts that none of the reads has shown. */
  readonly unreadSets: number
  /** The writes of the other sets that were old enough, but whose receipts no reader knew. */
  readonly unsought: readonly OperationRecord[]
  /** The reads that an old primary answered without the writes of its successor. */
  readonly stale: readonly OperationRecord[]
  /** Whether one of them is a zone's last read of its set. */
  readonly endsStale: boolean
}

/** A server that has acknowledged nothing for longer, while another one did, is an old primary. */
const STILL_WRITES_NS = 5e9

/**
 * Finds the inserts that any zone's last read of their set did not show. A stale read doesn't
 * count: a proxy may keep its connections to an old primary, which can't say what is lost.
 *
 * @param inserts acknowledged ones
 * @param reads answered ones, of the latest state
 * @param graceNs a read must show the inserts that were acknowledged this long before it was sent
 * @param hasOneWriter if false, every server must show every insert, and no read is stale
 */
export function findMissingWrites(
  inserts: readonly OperationRecord[],
  reads: readonly OperationRecord[],
  graceNs: number,
  hasOneWriter: boolean = true,
): MissingWrites {
  const inOrder = reads.toSorted((a, b) => a.sentNs - b.sentNs)
  const readsBySet = Map.groupBy(inOrder, ({ key }) => key)
  const [primary, ...former] = hasOneWriter ? primariesOf(inserts, inOrder) : []
  const missing = new Set<OperationRecord>()
  const stale: OperationRecord[] = []
  const unsought: OperationRecord[] = []
  let [unreadSets, endsStale] = [0, false]
  for (const [key, ofSet] of Map.groupBy(inserts, (insert) => insert.key)) {
    const answered = readsBySet.get(key) ?? []
    const lasts = lastOfEachZone(answered)
    const lackedBy = (read: OperationRecord): OperationRecord[] => lacks(read, ofSet, graceNs)
    // A server that never took a write may be the primary itself, restarted under another name.
    const isOld = (server?: string): boolean =>
      server !== undefined &&
      server !== primary &&
      (former.includes(server) || lasts.some(({ coordinator }) => coordinator === primary))
    const isStale = (read: OperationRecord): boolean =>
      primary !== undefined &&
      isOld(read.coordinator) &&
      lackedBy(read).some(({ coordinator }) => coordinator === primary)
    const staleOfSet = new Set(answered.filter(isStale))
    const telling = lastOfEachZone(answered.filter((read) => !staleOfSet.has(read)))
    if (telling.length === 0) unreadSets += 1
    for (const insert of telling.flatMap(lackedBy)) missing.add(insert)
    const lastNs = Math.max(...telling.map(({ sentNs }) => sentNs))
    unsought.push(...unsoughtBy(telling, ofSet).filter(({ doneNs }) => doneNs + graceNs < lastNs))
    stale.push(...staleOfSet)
    endsStale ||= lasts.some((read) => staleOfSet.has(read))
  }
  return { missing: [...missing], unreadSets, unsought, stale, endsStale }
}

/** Those of a set's inserts that a read did not show, although they were `graceNs` old. */
export function lacks(
  read: OperationRecord,
  inserts: readonly OperationRecord[],
  graceNs: number,
): OperationRecord[] {
  const isMissed = missedBy(read)
  return inserts.filter(
    ({ doneNs, value = '' }) => doneNs + graceNs < read.sentNs && isMissed(value),
  )
}

export function lastOfEachZone(inOrder: readonly OperationRecord[]): OperationRecord[] {
  return [...new Map(inOrder.map((read) => [read.zone, read])).values()]
}

/**
 * The servers that had acknowledged the readers' writes by the last read, the current primary first.
 * If two of them still took writes, the one that began later is the current one.
 */
function primariesOf(
  inserts: readonly OperationRecord[],
  inOrder: readonly OperationRecord[],
): string[] {
  const zones = new Set(inOrder.map(({ zone }) => zone))
  const untilNs = inOrder.at(-1)?.sentNs ?? 0
  const seen = inserts
    .filter(({ zone, doneNs }) => zones.has(zone) && doneNs < untilNs)
    .toSorted((a, b) => a.doneNs - b.doneNs)
  const lastNs = new Map(
    seen.flatMap(({ coordinator, doneNs }) =>
      coordinator === undefined ? [] : [[coordinator, doneNs] as const],
    ),
  )
  const newestNs = Math.max(...lastNs.values())
  const hasStopped = (server: string): number =>
    Number(newestNs - (lastNs.get(server) ?? 0) > STILL_WRITES_NS)
  return [...lastNs.keys()].toReversed().toSorted((a, b) => hasStopped(a) - hasStopped(b))
}

/**
 * Makes a test whether a replica's answer is up to date: it has as many ids as had been
 * acknowledged `maxLagNs` earlier, or has missed no receipt of that age.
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
  return (read) => {
    const { key, found, missed, sentNs } = read
    if (missed) return lacks(read, bySet.get(key) ?? [], maxLagNs).length === 0
    const firstLacking = bySet.get(key)?.[found?.length ?? 0]
    return firstLacking === undefined || firstLacking.doneNs + maxLagNs > sentNs
  }
}
