import {
  type GivenReceipt,
  type OperationRecord,
  receiptsIn,
} from '../../../base/model/operation.ts'
import { type Agenda, firstDueAt, type Takeover } from '../../workloads/agenda.ts'
import { withoutRecord } from '../../workloads/complete-history.ts'
import {
  ID_SPAN,
  idOf,
  type PackedRows,
  ROW,
  type Shape,
  splitId,
  unpackRow,
  viewOf,
} from '../packed-rows.ts'
import { Bits } from './bits.ts'
import { BlockFile } from './block-file.ts'
import { BlockSets, type LoggedSet, SETS_IN_A_BLOCK } from './block-sets.ts'
import { type KnownShape, type RowSource, shapeAt } from './known-shape.ts'
import { OperationTally } from './operation-tally.ts'
import { ReceiptHashes } from './receipt-hashes.ts'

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
    const [sharedFrom, sharedUntil] = sharedSpanOf(takeovers)
    // While a client has only its own slots, it can lack only one of which no client has a record.
    const skip = (index: number): number => {
      if (index < sharedFrom) return Math.min(Bits.firstInNone(peers, index), sharedFrom)
      return index < sharedUntil ? index : Bits.firstInNone(peers, index)
    }
    for (let index = skip(firstIndex); index < end; index = skip(agenda.after(index))) {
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
  setsIn(block: number, startRunNs: number): Iterable<LoggedSet> {
    const senders = [...this.#idBases.keys()]
    return new BlockSets(this.#file.read(block), {
      shapes: this.#shapes,
      startRunNs,
      valueOf: (id) => idOf(id, senders),
      unrecorded: (key, value) => {
        const [process = '', index = 0] = splitId(value) ?? []
        const due = (this.#due.get(process) ?? []).flatMap((dueAt) => dueAt(index) ?? [])
        return due.filter((one) => one.key === key && one.value === value)
      },
    })
  }

  [Symbol.dispose](): void {
    this.#file[Symbol.dispose]()
  }

  #know(shape: Shape, source: RowSource): KnownShape {
    const text = JSON.stringify([source.pod, source.incarnation, source.startClockNs, shape])
    const baseOf = (sender: string): number =>
      this.#idBases.getOrInsert(sender, this.#idBases.size * ID_SPAN)
    return this.#shapesByText.getOrInsertComputed(text, () => {
      const known = {
        number: this.#shapes.length,
        shape,
        source,
        isInsert: shape.kind === 'insert',
        outcome: shape.outcome,
        isSpecial: shape.isSpecial ?? false,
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

/** The indexes outside of which a client has stood in for nobody. */
function sharedSpanOf(takeovers: readonly Takeover[]): [from: number, until: number] {
  const starts = takeovers.flatMap(({ fromIndex, away }) => (away.length > 0 ? fromIndex : []))
  const last = takeovers.at(-1)
  return [Math.min(...starts), last?.away.length === 0 ? last.fromIndex : Infinity]
}
