import type { NumberedRead, NumberedSet } from '../../../base/model/numbered-set.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { foundIds, ROW, unpackRow, viewOf } from '../packed-rows.ts'
import type { ClockConverter } from './clock-map.ts'
import { type KnownShape, shapeAt } from './known-shape.ts'

/** A client's book has room for all receipts of a block. */
export const SETS_IN_A_BLOCK = 400

/** The rows of one set. */
export interface LoggedSet extends NumberedSet {
  readonly key: string
  /** Whether its records have more than these numbers show. See `Shape`. */
  readonly isSpecial: boolean
  /** On the run's clock. An insert without a record is among them if a read has named its id. */
  records(): OperationRecord[]
}

/** What the log knows besides the rows. */
export interface RowContext {
  readonly shapes: readonly KnownShape[]
  readonly startRunNs: number
  /** The id that has this number. */
  readonly valueOf: (id: number) => string
  /** The inserts of this id into this set that were due, but left no record. */
  readonly unrecorded: (key: string, value: string) => readonly OperationRecord[]
}

/** Where the operations of one set are. */
interface SetPlace {
  readonly key: string
  inserts: number
  /** Its part of the block's lists of inserts. */
  from: number
  until: number
  acknowledged: number
  /** The positions of their rows. */
  readonly reads: number[]
  isSpecial: boolean
}

type Inserts = Omit<NumberedSet, 'reads'>

/** Reads the rows of one block, set by set. */
export class BlockSets implements Iterable<LoggedSet> {
  readonly #bytes: Buffer
  readonly #view: DataView
  readonly #context: RowContext
  /** For the name of each load, by the position of a set in the block. */
  readonly #places = new Map<string, (SetPlace | undefined)[]>()
  /** These two are by the number of a shape. */
  readonly #placesOf: ((SetPlace | undefined)[] | undefined)[]
  readonly #clocks: (ClockConverter | undefined)[]

  constructor(bytes: Buffer, context: RowContext) {
    this.#bytes = bytes
    this.#view = viewOf(bytes)
    this.#context = context
    this.#placesOf = context.shapes.map(() => undefined)
    this.#clocks = context.shapes.map(() => undefined)
  }

  /** It goes through the rows in their order, because jumps from one row of a set to the next take far longer. */
  *[Symbol.iterator](): Generator<LoggedSet> {
    const places = this.#countRows()
    const { rows, ...all } = this.#sortInserts(places)
    for (const place of places) {
      const { key, from, until, isSpecial } = place
      const recorded = {
        ids: all.ids.subarray(from, until),
        possibleNs: all.possibleNs.subarray(from, until),
        acknowledgedNs: all.acknowledgedNs.subarray(from, until),
      }
      const reads = this.#readsOf(place)
      const { ids, possibleNs, acknowledgedNs } = this.#withUnrecorded(place, recorded, reads)
      const records = (): OperationRecord[] =>
        this.#recordsOf(key, [...rows.subarray(from, until), ...place.reads])
      yield { key, ids, possibleNs, acknowledgedNs, reads, isSpecial, records }
    }
  }

  #countRows(): SetPlace[] {
    const [view, { length }, { shapes }] = [this.#view, this.#bytes, this.#context]
    this.#places.clear()
    this.#placesOf.fill(undefined)
    for (let row = 0; row < length; row += view.getUint32(row + ROW.bytes, true)) {
      const known = shapeAt(view, row, shapes)
      const place = this.#placeOf(row, known)
      if (known.isSpecial) place.isSpecial = true
      if (known.isInsert) place.inserts += 1
      else place.reads.push(row)
    }
    return [...this.#places.values()].flat().filter((place) => place !== undefined)
  }

  /** Lists the inserts of the block set by set, with the positions of their rows. */
  #sortInserts(places: readonly SetPlace[]): Inserts & { readonly rows: Uint32Array } {
    const [view, { length }, { shapes }] = [this.#view, this.#bytes, this.#context]
    let count = 0
    for (const place of places) {
      place.from = count
      place.until = count
      count += place.inserts
    }
    const rows = new Uint32Array(count)
    const ids = new Float64Array(count)
    const possibleNs = new Float64Array(count)
    const acknowledgedNs = new Float64Array(count)
    for (let row = 0; row < length; row += view.getUint32(row + ROW.bytes, true)) {
      const known = shapeAt(view, row, shapes)
      if (!known.isInsert) continue
      const place = this.#placeOf(row, known)
      const at = place.until++
      rows[at] = row
      ids[at] = known.idBase + view.getUint32(row + ROW.index, true)
      possibleNs[at] =
        known.outcome === 'fail' ? Infinity : this.#timeOf(row, known, ROW.sentMicros)
      acknowledgedNs[at] =
        known.outcome === 'ok' ? this.#timeOf(row, known, ROW.doneMicros) : Infinity
      if (known.outcome === 'ok') place.acknowledged += 1
    }
    return { rows, ids, possibleNs, acknowledgedNs }
  }

  #readsOf({ reads: rows }: SetPlace): NumberedRead[] {
    let found: number[] = []
    return rows.map((row, at) => {
      const known = shapeAt(this.#view, row, this.#context.shapes)
      if (at === 0 || !this.#haveSameIds(rows[at - 1] ?? 0, row)) {
        found = []
        foundIds(this.#bytes, row, known.foundBases, found)
      }
      return {
        isOk: known.outcome === 'ok',
        latest: known.shape.latest ?? false,
        dueNs: this.#clockOf(known).convert(this.#view.getFloat64(row + ROW.dueNs, true)),
        sentNs: this.#timeOf(row, known, ROW.sentMicros),
        doneNs: this.#timeOf(row, known, ROW.doneMicros),
        found,
      }
    })
  }

  /** A lost client takes its last records with it. If this misses such an insert, its set only gets a closer look. */
  #withUnrecorded(place: SetPlace, recorded: Inserts, reads: readonly NumberedRead[]): Inserts {
    const { valueOf, unrecorded } = this.#context
    const { found = [] } = reads.at(-1) ?? {}
    if (found.length <= place.acknowledged) return recorded
    const more = found
      .filter((id) => !recorded.ids.includes(id))
      .flatMap((id) => unrecorded(place.key, valueOf(id)).map(({ sentNs }) => ({ id, sentNs })))
    return {
      ids: joined(
        recorded.ids,
        more.map(({ id }) => id),
      ),
      possibleNs: joined(
        recorded.possibleNs,
        more.map(({ sentNs }) => sentNs),
      ),
      acknowledgedNs: joined(
        recorded.acknowledgedNs,
        more.map(() => Infinity),
      ),
    }
  }

  /** Most reads of a set come when it is full, so their rows end alike. */
  #haveSameIds(first: number, second: number): boolean {
    const [view, bytes, { shapes }] = [this.#view, this.#bytes, this.#context]
    const length = view.getUint32(first + ROW.bytes, true)
    if (length !== view.getUint32(second + ROW.bytes, true)) return false
    for (let at = ROW.ids; at < length; at += 1)
      if (bytes[first + at] !== bytes[second + at]) return false
    const own = shapeAt(view, first, shapes).foundBases
    const other = shapeAt(view, second, shapes).foundBases
    return own.length === other.length && own.every((base, at) => base === other[at])
  }

  #recordsOf(key: string, rows: readonly number[]): OperationRecord[] {
    const { shapes, unrecorded } = this.#context
    const records = rows.map((row) => {
      const known = shapeAt(this.#view, row, shapes)
      const [record, clock] = [unpackRow(this.#bytes, row, known.shape), this.#clockOf(known)]
      return Object.assign(record, {
        dueNs: clock.convert(record.dueNs),
        sentNs: clock.convert(record.sentNs),
        doneNs: clock.convert(record.doneNs),
      })
    })
    const named = new Set<string>()
    for (const { found = [] } of records) for (const { value } of found) named.add(value)
    for (const { value = '' } of records) named.delete(value)
    return [...records, ...[...named].flatMap((value) => unrecorded(key, value))]
  }

  #placeOf(row: number, { number, shape }: KnownShape): SetPlace {
    const places = (this.#placesOf[number] ??= this.#places.getOrInsertComputed(
      shape.name,
      noPlaces,
    ))
    const set = this.#view.getUint32(row + ROW.set, true)
    return (places[set % SETS_IN_A_BLOCK] ??= newPlace(`${shape.name}-${set}`))
  }

  /** @param wait the position of a time that counts from when the operation was due */
  #timeOf(row: number, known: KnownShape, wait: number): number {
    const dueNs = this.#view.getFloat64(row + ROW.dueNs, true)
    return this.#clockOf(known).convert(dueNs + 1e3 * this.#view.getUint32(row + wait, true))
  }

  #clockOf({ number, source }: KnownShape): ClockConverter {
    return (this.#clocks[number] ??= source.clocks.converterOf(source, this.#context.startRunNs))
  }
}

function noPlaces(): (SetPlace | undefined)[] {
  return Array.from({ length: SETS_IN_A_BLOCK }, () => undefined)
}

function newPlace(key: string): SetPlace {
  return { key, inserts: 0, from: 0, until: 0, acknowledged: 0, reads: [], isSpecial: false }
}

function joined(first: Float64Array, second: readonly number[]): Float64Array {
  const both = new Float64Array(first.length + second.length)
  both.set(first)
  both.set(second, first.length)
  return both
}
