import { createHash } from 'node:crypto'
import { promisify } from 'node:util'
import { constants, gzip } from 'node:zlib'
import type { GivenReceipt } from '../../../base/model/operation.ts'
import type { Orders } from '../../workloads/agenda.ts'
import { type OperationAccess, SCHEMA_CHANGE_MS } from '../../driver/client/access.ts'
import {
  type AgentStatus,
  agentStatus,
  type ClientStatus,
  clockReading,
  type LoadRequest,
  PIECE_CHARACTERS,
  type ReceiptsRequest,
  type SetUpAnswer,
  setUpAnswer,
  type TakeOverRequest,
} from '../protocol.ts'
import { type FillAnswer, fillAnswer, type FillRequest } from '../fill.ts'
import { markAnswer, type MarkRequest } from '../marker-client.ts'
import { BackgroundLog } from './background-log.ts'
import { ChunkReader } from './chunk-reader.ts'
import { ClockMap } from './clock-map.ts'
import { KnownTakeovers } from './known-takeovers.ts'
import { ReceiptLog, RECEIPTS_IN_A_REQUEST } from './receipt-log.ts'
import type { Transport } from './transport.ts'

/** Round trips of one comparison of clocks. */
const ROUND_TRIPS = 15
/** The agent unpacks and stores the whole schedule, which takes long on a busy node. */
const LOAD_MS = 30_000

/** One agent as the harness sees it: its orders and its last report. */
export class RemoteAgent {
  readonly zone: string
  readonly pod: string
  /** Its position among the agents of its zone. Only the first has a logged load. */
  readonly part: number
  readonly transport: Transport
  readonly clocks = new ClockMap()
  readonly history: ChunkReader
  /** The agent's last report about itself. */
  status: AgentStatus | undefined
  readonly takeovers = new KnownTakeovers()
  readonly #runNowNs: () => number
  readonly #receipts: ReceiptLog
  /** How many of them one process of the agent has got. */
  #told: { readonly incarnation: number; readonly count: number } | undefined

  /**
   * @param runNowNs the run's clock, nanoseconds
   * @param receipts those of its fleet
   * @param background the log of its fleet
   */
  constructor(
    about: { readonly zone: string; readonly pod: string; readonly part?: number },
    transport: Transport,
    runNowNs: () => number,
    receipts: ReceiptLog = new ReceiptLog(),
    background: BackgroundLog = new BackgroundLog(),
  ) {
    this.#receipts = receipts
    this.zone = about.zone
    this.pod = about.pod
    this.part = about.part ?? 0
    this.transport = transport
    this.history = new ChunkReader(about.pod, receipts, (rows, clock) =>
      background.add(rows, { ...clock, pod: about.pod, clocks: this.clocks }),
    )
    this.#runNowNs = runNowNs
  }

  /** Its name at the start of a sentence. */
  get title(): string {
    return `${this.part === 0 ? 'The agent' : `Agent ${this.part + 1}`} of zone ${this.zone}`
  }

  /** Compares the clock of the agent's present incarnation with the run's. */
  async compareClocks(): Promise<void> {
    const samples = []
    for (let i = 0; i < ROUND_TRIPS; i += 1) {
      const sentNs = this.#runNowNs()
      const answer = await this.transport.call('GET', '/clock')
      const uncertaintyNs = (this.#runNowNs() - sentNs) / 2
      const { incarnation, clockNs } = clockReading.parse(JSON.parse(answer))
      samples.push({ incarnation, clockNs, runNs: sentNs + uncertaintyNs, uncertaintyNs })
    }
    const newest = Math.max(...samples.map(({ incarnation }) => incarnation))
    this.clocks.add(samples.filter(({ incarnation }) => incarnation === newest))
  }

  /** Hands a client's schedule over; the agent answers when it is durable and whole. */
  async load(orders: Orders, database: OperationAccess): Promise<void> {
    const text = JSON.stringify(orders)
    const digest = createHash('sha256').update(text).digest('hex')
    const packed = (await promisify(gzip)(text, { level: constants.Z_BEST_SPEED })).toString(
      'base64',
    )
    const pieces = Math.ceil(packed.length / PIECE_CHARACTERS)
    for (let index = 0; index < pieces; index += 1) {
      const from = index * PIECE_CHARACTERS
      await this.transport.call(
        'POST',
        `/piece?of=${digest}&index=${index}`,
        packed.slice(from, from + PIECE_CHARACTERS),
      )
    }
    await this.#tell('/load', { digest, pieces, database } satisfies LoadRequest, LOAD_MS)
  }

  /** Lets the driver try once to make the test data. A schedule must be loaded. */
  async setUp(): Promise<SetUpAnswer> {
    const answer = await this.transport.call('POST', '/set-up', '{}', SCHEMA_CHANGE_MS + 10_000)
    const parsed = setUpAnswer.parse(JSON.parse(answer))
    if (parsed.sample !== undefined) this.#receipts.addSample(parsed.sample)
    return parsed
  }

  /** Takes one step of a fill. A schedule must be loaded. */
  async fill(request: FillRequest): Promise<FillAnswer> {
    const answer = await this.transport.call(
      'POST',
      '/fill',
      JSON.stringify(request),
      SCHEMA_CHANGE_MS + 10_000,
    )
    return fillAnswer.parse(JSON.parse(answer))
  }

  /** Writes a marker, or prepares for that. A schedule must be loaded. @throws with the driver's error */
  async mark(request: MarkRequest): Promise<void> {
    for (;;) {
      const answer = await this.transport.call('POST', '/mark', JSON.stringify(request))
      const { problem, isPending = false } = markAnswer.parse(JSON.parse(answer))
      if (problem !== undefined) throw new Error(problem)
      if (!isPending) return
    }
  }

  /** Tells the agent the receipts that it lacks, so that its reads look for the writes of all zones. */
  async passReceipts(): Promise<void> {
    // Those that arrive meanwhile wait for the next call, so that this one ends.
    const { length } = this.#receipts
    for (;;) {
      const incarnation = this.status?.incarnation ?? 1
      const count = incarnation === this.#told?.incarnation ? this.#told.count : undefined
      const next = this.#receipts.since(count)
      if (!next || (count ?? -1) >= length) return
      await this.#tell('/receipts', next)
      this.#told = { incarnation, count: (count ?? 0) + next.receipts.length }
    }
  }

  /** Tells the agent receipts of the background load, for its next reads. */
  async lendReceipts(all: readonly GivenReceipt[]): Promise<void> {
    for (let from = 0; from < all.length; from += RECEIPTS_IN_A_REQUEST) {
      const receipts = all.slice(from, from + RECEIPTS_IN_A_REQUEST)
      await this.#tell('/receipts', { receipts, background: true } satisfies ReceiptsRequest)
    }
  }

  /** Sets the moment of the run at which the workload's time is 0. */
  async start(runNs: number, isLate = false): Promise<void> {
    const incarnation = this.status?.incarnation ?? 1
    if (!this.clocks.knows(incarnation)) await this.compareClocks()
    await this.#tell('/start', { startClockNs: this.clocks.toClockNs(incarnation, runNs), isLate })
  }

  /** Continues after a stop with the schedules that were loaded since, on the same time. */
  async goOn(): Promise<void> {
    await this.#tell('/start', { startClockNs: this.status?.startClockNs ?? 0 })
  }

  /** Tells the agent whose load it shares from now on, unless it does so already. */
  async takeOver(request: TakeOverRequest): Promise<void> {
    const { away } = request
    const { status } = this
    const isKnown = ({ takeovers }: ClientStatus): boolean =>
      takeovers.at(-1)?.away.join() === away.join()
    if (status?.phase !== 'running' || status.clients.every(isKnown)) return
    this.takeovers.noteOrder(status, away)
    await this.#tell('/take-over', request)
  }

  /** Tells the agent to send nothing more; running operations continue. */
  async stop(): Promise<void> {
    await this.#tell('/stop')
  }

  /** Reads the next part of the history, as far as it is durable now. */
  async readOn(): Promise<AgentStatus> {
    for (;;) {
      const before = this.history.last
      const report = await this.transport.call('GET', `/report?after=${before}`)
      const status = this.history.take(report, before)
      this.#note(status)
      if (this.history.last === before || this.history.last === status.lastChunk) return status
    }
  }

  async #tell(path: string, request?: unknown, timeoutMs?: number): Promise<void> {
    const body = request === undefined ? undefined : JSON.stringify(request)
    const answer = await this.transport.call('POST', path, body, timeoutMs)
    this.#note(agentStatus.parse(JSON.parse(answer)))
  }

  #note(status: AgentStatus): void {
    this.status = status
    this.takeovers.note(status)
  }
}
