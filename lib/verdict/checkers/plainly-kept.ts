import type { NumberedSet } from '../../base/model/numbered-set.ts'
import type { SiftOptions } from './sift-sets.ts'

/**
 * A quick test for the usual set, in which nothing has happened. It is stricter than `siftSets`, and finds no fault
 * itself. All of this must hold:
 * - No id was inserted twice.
 * - Each read has found only acknowledged ids, each once, and none before it was sent.
 * - No telling read lacks an id that was known before it began.
 * - There is a last read, and each one was answered, is telling, and has found all acknowledged ids.
 *
 * @returns the number of acknowledged inserts; undefined if the set needs a closer look
 */
export function plainlyKeptIn(
  { inserts, reads }: NumberedSet,
  { clockUncertaintyNs, readsMayLag, lastReadsNs }: SiftOptions,
): number | undefined {
  const table = tableOf(inserts)
  if (!table || !reads.some(({ dueNs }) => dueNs >= lastReadsNs)) return undefined
  const apartNs = 2 * clockUncertaintyNs
  const acknowledged = inserts.reduce((sum, { isOk }) => sum + Number(isOk), 0)
  const knownNs = inserts.map(({ isOk, doneNs }) => (isOk ? doneNs : Infinity))
  /** When the last telling read that lacks each id began. */
  const missedNs = inserts.map(() => -Infinity)
  const lastFoundIn = inserts.map(() => -1)
  for (const [turn, { isOk, latest, found, dueNs, sentNs, doneNs }] of reads.entries()) {
    const isTelling = latest || !readsMayLag
    const isWhole = found.length === acknowledged
    if (dueNs >= lastReadsNs && !(isOk && isTelling && isWhole)) return undefined
    if (!isOk) continue
    for (const id of found) {
      const at = (table[slotOf(table, inserts, id)] ?? 0) - 1
      const insert = inserts[at]
      if (!insert?.isOk || insert.sentNs > doneNs + apartNs || lastFoundIn[at] === turn)
        return undefined
      lastFoundIn[at] = turn
      if (isTelling && doneNs < insert.doneNs) knownNs[at] = Math.min(knownNs[at] ?? 0, doneNs)
    }
    if (!isTelling || isWhole) continue
    for (let at = 0; at < inserts.length; at += 1)
      if (lastFoundIn[at] !== turn) missedNs[at] = Math.max(missedNs[at] ?? 0, sentNs)
  }
  return missedNs.some((ns, at) => ns > (knownNs[at] ?? 0) + apartNs) ? undefined : acknowledged
}

/**
 * A hash table with the position of each insert, counted from 1. A `Map` would take most of a verdict's time.
 * Undefined if an id is there twice.
 */
function tableOf(inserts: NumberedSet['inserts']): number[] | undefined {
  const table = Array<number>(2 ** (33 - Math.clz32(inserts.length))).fill(0)
  for (const [at, { id }] of inserts.entries()) {
    const slot = slotOf(table, inserts, id)
    if (table[slot] !== 0) return undefined
    table[slot] = at + 1
  }
  return table
}

/** The slot that has this id, or else the empty one that would get it. */
function slotOf(table: readonly number[], inserts: NumberedSet['inserts'], id: number): number {
  const mask = table.length - 1
  for (let slot = (Math.imul(id, 0x9e_37_79_b1) >>> 16) & mask; ; slot = (slot + 1) & mask) {
    const entry = table[slot] ?? 0
    if (entry === 0 || inserts[entry - 1]?.id === id) return slot
  }
}
