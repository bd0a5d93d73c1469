import type { NumberedRead, NumberedSet } from '../../base/model/numbered-set.ts'
import type { SiftOptions } from './sift-sets.ts'

/** A set of the background load has under 100. */
const MOST_INSERTS = 255
const SLOT_BITS = 9

// Each call fills these anew. With a `Map` or new lists for each set, a verdict would take minutes.
/** A hash table with the position of each insert, counted from 1. */
const table = new Uint8Array(2 ** SLOT_BITS)
/** For each insert: when it was known, when the last telling read that lacks it began, and the last read that has it. */
const knownNs = new Float64Array(MOST_INSERTS)
const missedNs = new Float64Array(MOST_INSERTS)
const lastFoundIn = new Int32Array(MOST_INSERTS)

/**
 * A quick test for the usual set, in which nothing is wrong. It is stricter than `siftSets`, and finds no fault
 * itself. All of this must hold:
 * - No id was inserted twice.
 * - Each read has found only ids whose inserts were possible by then, and each once.
 * - No telling read lacks an id that was known before it began.
 * - There is a last read, and each one was answered, is telling, and has all ids that were acknowledged or found.
 *
 * @returns the number of acknowledged inserts; undefined if the set needs a closer look
 */
export function plainlyKeptIn(set: NumberedSet, options: SiftOptions): number | undefined {
  const { ids, acknowledgedNs, reads } = set
  const { clockUncertaintyNs, readsMayLag, lastReadsNs } = options
  const apartNs = 2 * clockUncertaintyNs
  if (!noteInserts(set) || !noteReads(set, apartNs, readsMayLag)) return undefined
  let [acknowledged, present] = [0, 0]
  for (let at = 0; at < ids.length; at += 1) {
    if ((missedNs[at] ?? 0) > (knownNs[at] ?? 0) + apartNs) return undefined
    if (acknowledgedNs[at] !== Infinity) acknowledged += 1
    if (acknowledgedNs[at] !== Infinity || lastFoundIn[at] !== -1) present += 1
  }
  const lasts = reads.filter(({ dueNs }) => dueNs >= lastReadsNs)
  const areWhole = lasts.every(
    ({ isOk, latest, found }) => isOk && (latest || !readsMayLag) && found.length === present,
  )
  return lasts.length > 0 && areWhole ? acknowledged : undefined
}

/** @returns false if an id is there twice, or if there are too many */
function noteInserts({ ids, acknowledgedNs }: NumberedSet): boolean {
  if (ids.length > MOST_INSERTS) return false
  table.fill(0)
  for (let at = 0; at < ids.length; at += 1) {
    const slot = slotOf(ids, ids[at] ?? 0)
    if (table[slot] !== 0) return false
    table[slot] = at + 1
    knownNs[at] = acknowledgedNs[at] ?? 0
    missedNs[at] = -Infinity
    lastFoundIn[at] = -1
  }
  return true
}

/** @returns false if a read has found an id twice, or one that could not be there */
function noteReads(set: NumberedSet, apartNs: number, readsMayLag: boolean | undefined): boolean {
  const { ids, possibleNs, reads } = set
  const tells = ({ latest }: NumberedRead): boolean => latest || !readsMayLag
  let noted: NumberedRead | undefined
  let turn = -1
  for (const read of reads) {
    const { isOk, found, sentNs, doneNs } = read
    if (!isOk) continue
    const isTelling = tells(read)
    // The ids show nothing new if the read before has found the same, has ended earlier, and tells as much.
    if (noted?.found !== found || noted.doneNs > doneNs || (isTelling && !tells(noted))) {
      noted = read
      turn += 1
      for (const id of found) {
        const at = (table[slotOf(ids, id)] ?? 0) - 1
        if (at === -1 || lastFoundIn[at] === turn) return false
        // With an endless uncertainty of the clocks, a plain comparison would let a failed insert pass.
        if (!((possibleNs[at] ?? 0) - apartNs <= doneNs)) return false
        lastFoundIn[at] = turn
        if (isTelling && doneNs < (knownNs[at] ?? 0)) knownNs[at] = doneNs
      }
    }
    if (!isTelling || found.length === ids.length) continue
    for (let at = 0; at < ids.length; at += 1)
      if (lastFoundIn[at] !== turn && sentNs > (missedNs[at] ?? 0)) missedNs[at] = sentNs
  }
  return true
}

/** The slot that has this id, or else the empty one that would get it. */
function slotOf(ids: Float64Array, id: number): number {
  const mask = (1 << SLOT_BITS) - 1
  for (let slot = Math.imul(id, 0x9e_37_79_b1) >>> (32 - SLOT_BITS); ; slot = (slot + 1) & mask) {
    const entry = table[slot] ?? 0
    if (entry === 0 || ids[entry - 1] === id) return slot
  }
}
