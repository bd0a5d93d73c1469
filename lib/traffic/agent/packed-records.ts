import { z } from 'zod'
import { InconclusiveError } from '../../base/model/errors.ts'
import {
  type FoundValue,
  foundValueSchema,
  type OperationRecord,
  operationRecordSchema,
} from '../../base/model/operation.ts'
import { type PackedRows, packRows } from './packed-rows.ts'

/** A value, or `[start, count]`: so many values of the read before, from this position on. */
const piece = z.union([z.tuple([z.int().min(0), z.int().min(1)]), foundValueSchema])
type Piece = z.infer<typeof piece>

/**
 * A record as it is sent and stored. Two reads of a set find nearly the same values. So a read may
 * have `foundDelta` in place of `found`, which refers to the last read before it with the same
 * kind and key.
 */
export const packedRecord = operationRecordSchema.extend({
  foundDelta: z.array(piece).exactOptional(),
})
export type PackedRecord = z.infer<typeof packedRecord>

/** Shorter reads stay as they are, because people read histories too. */
const MIN_PACKED = 16
/** A load reads ever new sets, so a packer forgets those that it has not seen for longest. */
const MOST_REMEMBERED = 512

/** The records of a chunk. Those of the background load become rows. */
export function packRecords(
  all: readonly OperationRecord[],
  pack: (record: OperationRecord) => PackedRecord,
): { records: PackedRecord[]; background?: PackedRows } {
  const records = all.filter(({ background }) => !background).map((record) => pack(record))
  if (records.length === all.length) return { records }
  return { records, background: packRows(all.filter(({ background }) => background)) }
}

/** Packs the records of one stream, in their order. A new packer may continue a stream. */
export function recordPacker(): (record: OperationRecord) => PackedRecord {
  const swap = lastReads(MOST_REMEMBERED)
  return (record) => {
    // The background load hardly ever reads a set twice.
    if (record.found === undefined || record.background) return record
    const { found, ...rest } = record
    const { before } = swap(record, () => found)
    return before.length < MIN_PACKED ? record : { ...rest, foundDelta: deltaOf(before, found) }
  }
}

/**
 * Unpacks the records of one stream, in their order. Reads share their equal values in memory, also
 * those that were not packed.
 *
 * @throws InconclusiveError if a read refers to values that the stream didn't have
 */
export function recordUnpacker(): (record: PackedRecord) => OperationRecord {
  const swap = lastReads()
  return (packed) => {
    if (packed.background || (packed.found ?? packed.foundDelta) === undefined) return packed
    const { foundDelta, found = [], ...rest } = packed
    const { now } = swap(rest, (before) => applyDelta(before, foundDelta ?? deltaOf(before, found)))
    return { ...rest, found: now }
  }
}

type Found = readonly FoundValue[]

/** Remembers the values of the last read of each kind and key. */
function lastReads(
  most = Infinity,
): (read: OperationRecord, next: (before: Found) => Found) => { before: Found; now: Found } {
  const last = new Map<string, Found>()
  return ({ kind, key }, next) => {
    const before = last.get(`${kind} ${key}`) ?? []
    const now = next(before)
    last.delete(`${kind} ${key}`)
    last.set(`${kind} ${key}`, now)
    if (last.size > most) last.delete(last.keys().next().value ?? '')
    return { before, now }
  }
}

function deltaOf(before: Found, now: Found): Piece[] {
  const pieces: Piece[] = []
  let positions: Map<string, number> | undefined
  let expected = 0
  for (const one of now) {
    let at = expected
    if (!isSame(one, before[at])) {
      positions ??= before.reduce(
        (all, { value }, i) => all.set(value, i),
        new Map<string, number>(),
      )
      at = positions.get(one.value) ?? before.length
      if (!isSame(one, before[at])) {
        pieces.push(one)
        continue
      }
    }
    const last = pieces.at(-1)
    if (at === expected && Array.isArray(last)) last[1] += 1
    else pieces.push([at, 1])
    expected = at + 1
  }
  return pieces
}

function isSame(a: FoundValue, b: FoundValue | undefined): boolean {
  return (
    a === b ||
    (a.value === b?.value &&
      a.writtenMicros === b.writtenMicros &&
      a.balance === b.balance &&
      a.booked === b.booked)
  )
}

function applyDelta(before: Found, pieces: readonly Piece[]): Found {
  const parts = pieces.map((one): Found => {
    if (!Array.isArray(one)) return [one]
    const [start, count] = one
    if (start + count > before.length) {
      throw new InconclusiveError(
        'The operation log has a gap: a read refers to one that is missing.',
      )
    }
    return count === before.length ? before : before.slice(start, start + count)
  })
  if (parts.length === 1 && parts[0]) return parts[0]
  const now: FoundValue[] = []
  for (const part of parts) for (const one of part) now.push(one)
  // A copy has no spare capacity.
  return now.slice()
}
