import { InconclusiveError } from '../../../base/model/errors.ts'
import { type OperationRecord, receiptsIn } from '../../../base/model/operation.ts'
import type { BusySpan } from '../../../base/model/rate.ts'
import { recordUnpacker } from '../packed-records.ts'
import type { PackedRows } from '../packed-rows.ts'
import { type AgentStatus, agentStatus, chunk as chunkSchema } from '../protocol.ts'
import type { ClockMap } from './clock-map.ts'
import type { ReceiptLog } from './receipt-log.ts'

/** A record as the agent wrote it down, on the clock of its incarnation. */
interface RawRecord {
  readonly incarnation: number
  readonly startClockNs: number
  readonly record: OperationRecord
}

/** Takes rows of the background load, and returns when the last of them ended. */
type RowSink = (rows: PackedRows, clock: Omit<RawRecord, 'record'>) => number

/** Puts an agent's history together from its chunks, each exactly once and in its order. */
export class ChunkReader {
  /** When the agent had no CPU time to spare. */
  readonly busy: BusySpan[] = []
  readonly #agent: string
  readonly #records: RawRecord[] = []
  readonly #unpack = recordUnpacker()
  readonly #receipts: ReceiptLog | undefined
  /** By incarnation and stretch of ten seconds: the time of a record in the last chunk. */
  readonly #moments = new Map<string, { incarnation: number; clockNs: number }>()
  readonly #onRows: RowSink | undefined
  #last = 0

  /** @param receipts gets those of the records */
  constructor(agent: string, receipts?: ReceiptLog, onRows?: RowSink) {
    this.#onRows = onRows
    this.#receipts = receipts
    this.#agent = agent
  }

  /** Number of the newest chunk that was read; the next one is asked for after it. */
  get last(): number {
    return this.#last
  }

  /**
   * Takes a report.
   *
   * @param after the newest chunk when the report was asked for; another may have overtaken it since
   * @returns the agent's status in it
   * @throws InconclusiveError on a gap: operations would be missing without a word
   */
  take(report: string, after: number = this.#last): AgentStatus {
    const [head = '', ...lines] = report.split('\n')
    const status = agentStatus.parse(JSON.parse(head))
    for (const line of lines) {
      if (line === '') continue
      const {
        chunk,
        incarnation,
        startClockNs,
        records,
        background,
        busy = [],
      } = chunkSchema.parse(JSON.parse(line))
      if (chunk <= this.#last) continue
      if (chunk !== this.#last + 1) {
        throw new InconclusiveError(
          `The operation log of agent ${this.#agent} has a gap: chunk ${chunk} came after ${this.#last}.`,
        )
      }
      this.#last = chunk
      this.busy.push(...busy)
      const doneNs = background && this.#onRows?.(background, { incarnation, startClockNs })
      const clockNs = startClockNs + (doneNs ?? records.at(-1)?.doneNs ?? 0)
      this.#moments.set(`${incarnation} ${Math.floor(clockNs / 1e10)}`, { incarnation, clockNs })
      this.#receipts?.add(receiptsIn(records))
      for (const record of records)
        this.#records.push({ incarnation, startClockNs, record: this.#unpack(record) })
    }
    if (status.lastChunk < after) {
      throw new InconclusiveError(
        `Agent ${this.#agent} has lost history: it knows ${status.lastChunk} chunks, ${this.#last} were read.`,
        { hint: 'Was its pod replaced, or its node’s disk?' },
      )
    }
    return status
  }

  /** What `records` would say of the times of all chunks. */
  clockError(clocks: ClockMap): { readonly uncertaintyNs: number; readonly unmeasured: number } {
    const errorsNs = [...this.#moments.values()].flatMap(({ incarnation, clockNs }) =>
      clocks.knows(incarnation) ? clocks.toRun(incarnation, clockNs).uncertaintyNs : [],
    )
    const unmeasured = this.#moments.size - errorsNs.length
    return { uncertaintyNs: Math.ceil(Math.max(0, ...errorsNs)), unmeasured }
  }

  /**
   * The logged records on the run's clock, from the workload's start, and the largest error of their
   * times. If an incarnation was never asked for its time, only its machine's clock is known. That
   * clock is then taken for right, and `unmeasured` says how many records this concerns.
   */
  records(
    clocks: ClockMap,
    startRunNs: number,
  ): {
    readonly records: OperationRecord[]
    readonly uncertaintyNs: number
    readonly unmeasured: number
  } {
    let uncertaintyNs = 0
    let unmeasured = 0
    const records = this.#records.map(({ incarnation, startClockNs, record }) => {
      if (!clocks.knows(incarnation)) {
        unmeasured += 1
        return record
      }
      const place = (ns: number): number => {
        const placed = clocks.toRun(incarnation, ns + startClockNs)
        uncertaintyNs = Math.max(uncertaintyNs, placed.uncertaintyNs)
        return Math.round(placed.runNs - startRunNs)
      }
      const { dueNs, sentNs, doneNs } = record
      return { ...record, dueNs: place(dueNs), sentNs: place(sentNs), doneNs: place(doneNs) }
    })
    return { records, uncertaintyNs: Math.ceil(uncertaintyNs), unmeasured }
  }
}
