import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { type Agenda, firstDueAt, type Takeover } from '../../workloads/agenda.ts'
import { withoutRecord } from '../../workloads/complete-history.ts'
import { setNumberOf } from '../../workloads/set.ts'
import { OperationTally } from './operation-tally.ts'
import { ReceiptHashes } from './receipt-hashes.ts'

/** A record as the agent wrote it down, on the clock of its incarnation. */
export interface RawRecord {
  /** 0 for an operation that left no record. */
  readonly incarnation: number
  readonly startClockNs: number
  readonly record: OperationRecord
}

/** The records of some sets with adjacent numbers. */
interface Block {
  readonly packed: Uint8Array[]
  loose: RawRecord[]
  /** The records and found values in `loose`. */
  looseSize: number
}

/** A client's book has room for all receipts of a block. */
export const SETS_IN_A_BLOCK = 400
const MOST_LOOSE = 1000

/**
 * The records of one agent's background load. There may be millions, so it counts them, and keeps them
 * compressed until their sets are judged.
 */
export class BackgroundLog {
  readonly tally = new OperationTally()
  readonly receipts = new ReceiptHashes()
  readonly #blocks = new Map<number, Block>()
  /** For each process, a bit for each index that has a record. */
  readonly #recorded = new Map<string, Uint8Array>()
  #hasEnded = false

  add(raw: RawRecord): void {
    const { process, index, receipt } = raw.record
    if (!this.#hasEnded) {
      this.tally.add(raw.record)
      this.#mark(process, index)
    }
    if (receipt !== undefined) this.receipts.add(receipt)
    this.#keep(raw)
  }

  /**
   * Adds the writes that were due but left no record, as `completeHistory` does.
   *
   * @param fleet the logs of all agents. If given, the operations without a record are counted too, except for
   *   those that another zone has sent in this one's place.
   */
  complete(
    agenda: Agenda,
    untilNs: number,
    takeovers: readonly Takeover[],
    fleet?: readonly BackgroundLog[],
  ): void {
    const end = firstDueAt(agenda, untilNs)
    const load = agenda.process.slice(0, -agenda.zone.length)
    const senders = (fleet ?? []).flatMap((log) =>
      [...log.#recorded.keys()]
        .filter((process) => process.startsWith(load))
        .map((process) => ({ log, process })),
    )
    for (let index = agenda.firstIndex; index < end; index = agenda.after(index)) {
      if (this.#isMarked(agenda.process, index) || !agenda.has(index, takeovers)) continue
      const record = withoutRecord(agenda, index)
      if (record.kind === 'insert') this.#keep({ incarnation: 0, startClockNs: 0, record })
      const isTakenOver =
        !record.forZone && senders.some(({ log, process }) => log.#isMarked(process, index))
      if (fleet && !isTakenOver) this.tally.add(record)
    }
  }

  /** Later records are last reads. */
  end(): void {
    this.#hasEnded = true
  }

  /** The numbers of the blocks that have records. */
  get blocks(): number[] {
    return [...this.#blocks.keys()]
  }

  /** Removes the records of a block, and returns them. */
  take(number: number): RawRecord[] {
    const { packed = [], loose = [] } = this.#blocks.get(number) ?? {}
    this.#blocks.delete(number)
    const unpacked = packed.flatMap((bytes): RawRecord[] =>
      JSON.parse(inflateRawSync(bytes).toString()),
    )
    return unpacked.concat(loose)
  }

  #keep(raw: RawRecord): void {
    const number = Math.floor(setNumberOf(raw.record.key) / SETS_IN_A_BLOCK)
    const block = this.#blocks.get(number) ?? { packed: [], loose: [], looseSize: 0 }
    this.#blocks.set(number, block)
    block.loose.push(raw)
    block.looseSize += 1 + (raw.record.found?.length ?? 0)
    if (this.#hasEnded || block.looseSize < MOST_LOOSE) return
    // The result is a part of a larger buffer, and so would be a copy that is a Buffer.
    block.packed.push(new Uint8Array(deflateRawSync(JSON.stringify(block.loose), { level: 1 })))
    block.loose = []
    block.looseSize = 0
  }

  #mark(process: string, index: number): void {
    const at = index >>> 3
    let bits = this.#recorded.get(process)
    if (!bits || at >= bits.length) {
      const larger = new Uint8Array(2 * at + 1024)
      larger.set(bits ?? [])
      this.#recorded.set(process, (bits = larger))
    }
    bits[at] = (bits[at] ?? 0) | (1 << (index & 7))
  }

  #isMarked(process: string, index: number): boolean {
    return ((this.#recorded.get(process)?.[index >>> 3] ?? 0) & (1 << (index & 7))) !== 0
  }
}
