import type { NumberedSet } from '../../../base/model/numbered-set.ts'
import {
  type GivenReceipt,
  type OperationRecord,
  receiptsIn,
} from '../../../base/model/operation.ts'
import { type Agenda, firstDueAt, type Takeover } from '../../workloads/agenda.ts'
import { withoutRecord } from '../../workloads/complete-history.ts'
import {
  forEachId,
  type PackedRows,
  ROW,
  type Shape,
  splitId,
  unpackRow,
  viewOf,
} from '../packed-rows.ts'
import { Bits } from './bits.ts'
import { BlockFile } from './block-file.ts'
import type { ClockMap } from './clock-map.ts'
import { type Counter, OperationTally } from './operation-tally.ts'
import { ReceiptHashes } from './receipt-hashes.ts'

/** The process that has written some rows down. */
export interface RowSource {
  readonly pod: string
  readonly clocks: ClockMap
  readonly incarnation: number
  readonly startClockNs: number
}

/** A shape of one source, with all that its rows need. */
interface KnownShape {
  readonly number: number
  readonly shape: Shape
  readonly source: RowSource
  readonly count: Counter
  readonly countAsHit: Counter
  readonly recorded: Bits
  readonly written: Bits
  /** An id's number is that of its sender plus its index. */
  readonly idBase: number
  readonly foundBases: readonly number[]
}

/** The rows of one set. */
export interface LoggedSet extends NumberedSet {
  readonly key: string
  /** Whether its records have more than these numbers show. See `Shape`. */
  readonly isSpecial: boolean
  /** On the run's clock. An insert without a record is among them if a read has named its id. */
  records(): OperationRecord[]
}

interface GrowingSet {
  readonly inserts: (NumberedSet['inserts'][number] & { readonly row: number })[]
  readonly reads: (NumberedSet['reads'][number] & { readonly row: number })[]
  isSpecial: boolean
}

/** A client's book has room for all receipts of a block. */
export const SETS_IN_A_BLOCK = 400

/**
 * The background load of a fleet. It has many millions of operations, so the log counts them, and keeps their
 * rows in a file, in blocks of sets with adjacent numbers.
 */
export class BackgroundLog implements Disposable {
  readonly tally = new OperationTally()
  readonly receipts = new ReceiptHashes()
  /** From when the operations of a pod count as `isHit`. */
  hitFromNs: (pod: string) => number = () => Infinity
  readonly #file = new BlockFile()
  readonly #shapes: KnownShape[] = []
  readonly #shapesByText = new Map<string, KnownShape>()
  readonly #idBases = new Map<string, number>()
  /** For each process, the indexes that have a record. */
  readonly #recorded = new Map<string, Bits>()
  /** For the name of each load, the sets that may have got an id. */
  readonly #written = new Map<string, Bits>()
  /** For each process, a function for each of its agendas that gives an operation which was due. */
  readonly #due = new Map<string, ((index: number) => OperationRecord | undefined)[]>()
  /** The blocks that have inserts without a record. They may have no rows. */
  readonly #unrecordedBlocks = new Set<number>()
  #hasEnded = false

  /** @returns when the last of these operations ended, on its agent's clock */
  add({ shapes, rows }: PackedRows, source: RowSource): number {
    const known = shapes.map((shape) => this.#know(shape, source))
    const bytes = Buffer.from(rows, 'base64')
    const view = viewOf(bytes)
    const hitNs = this.hitFromNs(source.pod)
    let [from, block, doneNs] = [0, 0, 0]
    for (let row = 0; row < bytes.length; row += view.getUint32(row + ROW.bytes, true)) {
      const { number, shape, count, countAsHit, recorded, written } = shapeAt(view, row, known)
      const set = view.getUint32(row + ROW.set, true)
      const dueNs = view.getFloat64(row + ROW.dueNs, true)
      doneNs = dueNs + 1e3 * view.getUint32(row + ROW.doneMicros, true)
      view.setUint32(row + ROW.shape, number, true)
      if (!this.#hasEnded) {
        if (dueNs < hitNs) count(dueNs, doneNs)
        else countAsHit(dueNs, doneNs)
        recorded.add(view.getUint32(row + ROW.index, true))
      }
      if (shape.kind === 'insert') written.add(set)
      const { receipt } =
        shape.kind === 'insert' && shape.isSpecial ? unpackRow(bytes, row, shape) : {}
      if (receipt !== undefined) this.receipts.add(receipt)
      if (blockOf(set) === block) continue
      if (row > from) this.#file.append(block, bytes, from, row)
      from = row
      block = blockOf(set)
    }
    this.#file.append(block, bytes, from, bytes.length)
    return doneNs
  }

  /**
   * Notes the operations that were due but left no record. Their sets are read too, and their ids may show.
   *
   * @param isCounted whether the tally gets them, unless another zone has sent them in this one's place
   */
  complete(
    pod: string,
    agenda: Agenda,
    untilNs: number,
    takeovers: readonly Takeover[],
    isCounted: boolean,
  ): void {
    const { process, firstIndex } = agenda
    const end = firstDueAt(agenda, untilNs)
    const hitNs = this.hitFromNs(pod)
    const own = this.#recordedBy(process)
    const peers = agenda.peers.map((peer) => this.#recordedBy(peer))
    const isMissing = (index: number): boolean => !own.has(index) && agenda.has(index, takeovers)
    this.#due
      .getOrInsert(process, [])
      .push((index) =>
        index >= firstIndex && index < end && isMissing(index)
          ? withoutRecord(agenda, index)
          : undefined,
      )
    for (let index = firstIndex; index < end; index = agenda.after(index)) {
      if (!isMissing(index)) continue
      if (agenda.has(index, []) && peers.some((peer) => peer.has(index))) continue
      const record = withoutRecord(agenda, index)
      if (isCounted) this.tally.add(record, record.dueNs >= hitNs)
      const [name = '', set = 0] = splitId(record.key) ?? []
      if (record.kind !== 'insert') continue
      this.#writtenIn(name).add(set)
      this.#unrecordedBlocks.add(blockOf(set))
    }
  }

  /** Later rows are last reads. */
  end(): void {
    this.#hasEnded = true
  }

  /** The numbers of all blocks, in their order. */
  get blocks(): number[] {
    return [...this.#unrecordedBlocks.union(new Set(this.#file.numbers))].toSorted((a, b) => a - b)
  }

  /** The sets of a block that may have got an id. */
  keysIn(block: number): string[] {
    const sets = Array.from({ length: SETS_IN_A_BLOCK }, (_, at) => block * SETS_IN_A_BLOCK + at)
    return [...this.#written].flatMap(([name, written]) =>
      sets.filter((set) => written.has(set)).map((set) => `${name}-${set}`),
    )
  }

  receiptsIn(block: number): GivenReceipt[] {
    const bytes = this.#file.read(block)
    const view = viewOf(bytes)
    const inserts: OperationRecord[] = []
    for (let row = 0; row < bytes.length; row += view.getUint32(row + ROW.bytes, true)) {
      const { shape } = shapeAt(view, row, this.#shapes)
      if (shape.kind === 'insert') inserts.push(unpackRow(bytes, row, shape))
    }
    return receiptsIn(inserts)
  }

  /** The sets of a block that have rows. */
  setsIn(block: number, startRunNs: number): LoggedSet[] {
    const bytes = this.#file.read(block)
    const view = viewOf(bytes)
    const placers: ((ns: number) => number)[] = []
    const placerOf = ({ number, source }: KnownShape): ((ns: number) => number) =>
      (placers[number] ??= onRunClock(source, startRunNs))
    const loads = new Map<string, Map<number, GrowingSet>>()
    for (let row = 0; row < bytes.length; row += view.getUint32(row + ROW.bytes, true)) {
      const known = shapeAt(view, row, this.#shapes)
      const { name, kind, outcome, latest = false, isSpecial = false } = known.shape
      const set = loads
        .getOrInsertComputed(name, newSets)
        .getOrInsertComputed(view.getUint32(row + ROW.set, true), newSet)
      const place = placerOf(known)
      const dueNs = view.getFloat64(row + ROW.dueNs, true)
      const sentNs = place(dueNs + 1e3 * view.getUint32(row + ROW.sentMicros, true))
      const doneNs = place(dueNs + 1e3 * view.getUint32(row + ROW.doneMicros, true))
      const isOk = outcome === 'ok'
      set.isSpecial ||= isSpecial
      if (kind === 'insert') {
        const id = known.idBase + view.getUint32(row + ROW.index, true)
        set.inserts.push({ row, isOk, sentNs, doneNs, id })
      } else {
        const found = foundIn(bytes, row, known)
        set.reads.push({ row, isOk, sentNs, doneNs, dueNs: place(dueNs), latest, found })
      }
    }
    const recordAt = ({ row }: { readonly row: number }): OperationRecord => {
      const known = shapeAt(view, row, this.#shapes)
      const [record, place] = [unpackRow(bytes, row, known.shape), placerOf(known)]
      const { dueNs, sentNs, doneNs } = record
      return Object.assign(record, {
        dueNs: place(dueNs),
        sentNs: place(sentNs),
        doneNs: place(doneNs),
      })
    }
    return [...loads].flatMap(([name, sets]) =>
      Array.from(sets, ([number, set]): LoggedSet => {
        const key = `${name}-${number}`
        const records = (): OperationRecord[] =>
          this.#withUnrecorded(key, [...set.inserts, ...set.reads].map(recordAt))
        return { ...set, key, records }
      }),
    )
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]()
  }

  #withUnrecorded(key: string, records: readonly OperationRecord[]): OperationRecord[] {
    const named = new Set<string>()
    for (const { found = [] } of records) for (const { value } of found) named.add(value)
    for (const { value = '' } of records) named.delete(value)
    const unrecorded = [...named].flatMap((value) => {
      const [process = '', index = 0] = splitId(value) ?? []
      const due = (this.#due.get(process) ?? []).flatMap((dueAt) => dueAt(index) ?? [])
      return due.filter((one) => one.key === key && one.value === value)
    })
    return [...records, ...unrecorded]
  }

  #know(shape: Shape, source: RowSource): KnownShape {
    const text = JSON.stringify([source.pod, source.incarnation, source.startClockNs, shape])
    const baseOf = (sender: string): number =>
      this.#idBases.getOrInsert(sender, this.#idBases.size * 2 ** 32)
    return this.#shapesByText.getOrInsertComputed(text, () => {
      const known = {
        number: this.#shapes.length,
        shape,
        source,
        count: this.tally.counterOf(shape),
        countAsHit: this.tally.counterOf(shape, true),
        recorded: this.#recordedBy(shape.process),
        written: this.#writtenIn(shape.name),
        idBase: baseOf(shape.process),
        foundBases: (shape.senders ?? []).map(baseOf),
      }
      this.#shapes.push(known)
      return known
    })
  }

  #recordedBy(process: string): Bits {
    return this.#recorded.getOrInsertComputed(process, () => new Bits())
  }

  #writtenIn(name: string): Bits {
    return this.#written.getOrInsertComputed(name, () => new Bits())
  }
}

function blockOf(set: number): number {
  return Math.floor(set / SETS_IN_A_BLOCK)
}

function shapeAt(view: DataView, row: number, shapes: readonly KnownShape[]): KnownShape {
  const known = shapes[view.getUint32(row + ROW.shape, true)]
  if (known && view.getUint32(row + ROW.bytes, true) >= ROW.ids) return known
  throw new RangeError('A row of the background load is damaged.')
}

function foundIn(bytes: Buffer, row: number, { foundBases }: KnownShape): number[] {
  const found: number[] = []
  forEachId(bytes, row, foundBases.length, (sender, index) => {
    found.push((foundBases[sender] ?? 0) + index)
  })
  return found
}

/** The clock of a process that was never asked for its time is taken for right, as in `ChunkReader.records`. */
function onRunClock(
  { clocks, incarnation, startClockNs }: RowSource,
  startRunNs: number,
): (ns: number) => number {
  if (!clocks.knows(incarnation)) return (ns) => ns
  const toRunNs = clocks.converterOf(incarnation)
  return (ns) => Math.round(toRunNs(ns + startClockNs) - startRunNs)
}

function newSets(): Map<number, GrowingSet> {
  return new Map()
}

function newSet(): GrowingSet {
  return { inserts: [], reads: [], isSpecial: false }
}
