import { z } from 'zod'
import { type OperationRecord, operationRecordSchema } from '../../base/model/operation.ts'
import { setNumberOf } from '../workloads/set.ts'

/** What many records of the background load have in common. */
const shapeSchema = operationRecordSchema
  .pick({
    process: true,
    zone: true,
    kind: true,
    outcome: true,
    forZone: true,
    latest: true,
    coordinator: true,
  })
  .extend({
    /** The key without its number. */
    name: z.string(),
    /** For a read: the processes whose ids it has found. */
    senders: z.array(z.string()).readonly().exactOptional(),
    /** Set if the row's JSON has more than an error or a warning, such as a receipt, or a value that is no id. */
    isSpecial: z.literal(true).exactOptional(),
  })
export type Shape = z.infer<typeof shapeSchema>

/**
 * Records of the background load as rows of bytes, in base64, so that the harness needn't parse them. A row
 * begins with the fields of `ROW`. Then come the ids that it has found, and then its other fields as JSON.
 */
export const packedRowsSchema = z.object({ shapes: z.array(shapeSchema), rows: z.string() })
export type PackedRows = z.infer<typeof packedRowsSchema>

/** The positions in a row. `dueNs` is a double, and the others have 32 bits. The two waits count from `dueNs`. */
export const ROW = {
  shape: 0,
  bytes: 4,
  set: 8,
  index: 12,
  dueNs: 16,
  sentMicros: 24,
  doneMicros: 28,
  ids: 32,
} as const

/** How many numbers the ids of one sender may take. */
export const ID_SPAN = 2 ** 32

const MOST_UINT = 2 ** 32 - 1
const NO_BYTES = Buffer.alloc(0)

/** It keeps the times to a microsecond. Of found values, it keeps neither the order nor the times of writing. */
export function packRows(records: readonly OperationRecord[]): PackedRows {
  const shapes: Shape[] = []
  const rows = records.map((record) => {
    const indexes = record.found && indexesBySender(record)
    const senders = indexes && [...indexes.keys()].toSorted()
    const special = specialOf(record, indexes !== undefined)
    const { error, warning } = record
    const ids = senders ? packIndexes(senders.map((one) => indexes.get(one) ?? [])) : NO_BYTES
    const hasMore = (special ?? error ?? warning) !== undefined
    const json = hasMore ? Buffer.from(JSON.stringify({ error, warning, ...special })) : NO_BYTES
    return { record, shape: positionIn(shapes, record, senders, special !== undefined), ids, json }
  })
  const size = rows.reduce((sum, { ids, json }) => sum + ROW.ids + ids.length + json.length, 0)
  const bytes = Buffer.allocUnsafe(size)
  const view = viewOf(bytes)
  let row = 0
  for (const { record, shape, ids, json } of rows) {
    const { key, index, dueNs, sentNs, doneNs } = record
    view.setUint32(row + ROW.shape, shape, true)
    view.setUint32(row + ROW.bytes, ROW.ids + ids.length + json.length, true)
    view.setUint32(row + ROW.set, setNumberOf(key), true)
    view.setUint32(row + ROW.index, index, true)
    view.setFloat64(row + ROW.dueNs, dueNs, true)
    view.setUint32(row + ROW.sentMicros, clamped(Math.floor((sentNs - dueNs) / 1e3)), true)
    view.setUint32(row + ROW.doneMicros, clamped(Math.ceil((doneNs - dueNs) / 1e3)), true)
    if (ids.length > 0) bytes.set(ids, row + ROW.ids)
    if (json.length > 0) bytes.set(json, row + ROW.ids + ids.length)
    row += ROW.ids + ids.length + json.length
  }
  return { shapes, rows: bytes.toString('base64') }
}

export function viewOf({ buffer, byteOffset, length }: Buffer): DataView {
  return new DataView(buffer, byteOffset, length)
}

/**
 * Adds the ids that a row has found to a list, each as its index plus the base of its sender.
 *
 * @param bases one for each sender in the row's shape
 * @returns the position of the row's JSON
 */
export function foundIds(
  bytes: Buffer,
  row: number,
  bases: readonly number[],
  ids: number[],
): number {
  let at = row + ROW.ids
  for (const base of bases) {
    // The first number says how many follow.
    for (let left = -1, id = base, gap = 0; left !== 0;) {
      let byte = bytes[at++] ?? 0
      let given = byte & 0x7f
      for (let weight = 0x80; byte >= 0x80; weight *= 0x80) {
        byte = bytes[at++] ?? 0
        given += (byte & 0x7f) * weight
      }
      if (left === -1) {
        left = given
        continue
      }
      if (given > 0) gap = given - 1
      id += gap
      ids.push(id)
      left -= 1
    }
  }
  return at
}

/** The id with this number, if the base of each of these senders is its position times `ID_SPAN`. */
export function idOf(number: number, senders: readonly string[]): string {
  return `${senders[Math.floor(number / ID_SPAN)]}-${number >>> 0}`
}

/** The record of the row at this position, on the clock of its agent. */
export function unpackRow(bytes: Buffer, row: number, shape: Shape): OperationRecord {
  const { name, senders, isSpecial: _isSpecial, ...common } = shape
  const ids: number[] = []
  const from = foundIds(bytes, row, senders?.map((_, at) => at * ID_SPAN) ?? [], ids)
  const json = bytes.toString('utf8', from, row + bytes.readUInt32LE(row + ROW.bytes))
  const [index, dueNs] = [bytes.readUInt32LE(row + ROW.index), bytes.readDoubleLE(row + ROW.dueNs)]
  return {
    index,
    key: `${name}-${bytes.readUInt32LE(row + ROW.set)}`,
    background: true,
    dueNs,
    sentNs: dueNs + 1e3 * bytes.readUInt32LE(row + ROW.sentMicros),
    doneNs: dueNs + 1e3 * bytes.readUInt32LE(row + ROW.doneMicros),
    ...common,
    ...(shape.kind === 'insert' && { value: `${shape.process}-${index}` }),
    ...(senders && { found: ids.map((id) => ({ value: idOf(id, senders) })) }),
    ...(json !== '' && JSON.parse(json)),
  }
}

/** The two parts of an id of the workload `set`. Undefined for any other text. */
export function splitId(value: string): [sender: string, index: number] | undefined {
  const at = value.lastIndexOf('-')
  const digits = value.slice(at + 1)
  const index = Number(digits) >>> 0
  return at > 0 && String(index) === digits ? [value.slice(0, at), index] : undefined
}

/** The position of a record's shape. It is added if it is new. */
function positionIn(
  shapes: Shape[],
  { process, zone, kind, outcome, forZone, latest, coordinator, key }: OperationRecord,
  senders: readonly string[] | undefined,
  isSpecial: boolean,
): number {
  const name = key.slice(0, key.lastIndexOf('-'))
  const at = shapes.findIndex(
    (one) =>
      one.kind === kind &&
      one.forZone === forZone &&
      one.coordinator === coordinator &&
      one.outcome === outcome &&
      one.latest === latest &&
      one.process === process &&
      one.name === name &&
      (one.isSpecial ?? false) === isSpecial &&
      one.senders?.length === senders?.length &&
      (senders?.every((sender, turn) => one.senders?.[turn] === sender) ?? true),
  )
  if (at !== -1) return at
  shapes.push({
    process,
    zone,
    kind,
    outcome,
    name,
    ...(forZone !== undefined && { forZone }),
    ...(latest && { latest }),
    ...(coordinator !== undefined && { coordinator }),
    ...(senders && { senders }),
    ...(isSpecial && { isSpecial }),
  })
  return shapes.length - 1
}

function indexesBySender({ found = [] }: OperationRecord): Map<string, number[]> | undefined {
  const indexes = new Map<string, number[]>()
  for (const { value } of found) {
    const id = splitId(value)
    if (!id) return undefined
    indexes.getOrInsert(id[0], []).push(id[1])
  }
  return indexes
}

function specialOf(
  { found, missed, otherRows, receipt, stack }: OperationRecord,
  hasOnlyIds: boolean,
): object | undefined {
  const values = hasOnlyIds ? undefined : found
  if ((values ?? missed ?? otherRows ?? receipt ?? stack) === undefined) return undefined
  return { found: values, missed, otherRows, receipt, stack }
}

/**
 * Each list is its length and its gaps, in groups of seven bits. A client's ids in a set are evenly spaced, so
 * 0 stands for the same gap as before.
 */
function packIndexes(lists: readonly (readonly number[])[]): readonly number[] {
  const bytes: number[] = []
  const put = (value: number): void => {
    let rest = value
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80)
    bytes.push(rest)
  }
  for (const list of lists) {
    put(list.length)
    let [last, lastGap] = [0, 0]
    for (const index of list.toSorted((a, b) => a - b)) {
      put(index - last === lastGap ? 0 : index - last + 1)
      lastGap = index - last
      last = index
    }
  }
  return bytes
}

function clamped(micros: number): number {
  return Math.min(Math.max(micros, 0), MOST_UINT)
}
