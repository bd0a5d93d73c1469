import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import type { OperationAccess } from '../driver/client/access.ts'
import { OperationClient } from '../driver/client/operation-client.ts'
import { type Driver, UnsupportedError } from '../../base/model/driver.ts'
import type { OperationRecord } from '../../base/model/operation.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { agendaOf, type Orders, ordersSchema } from '../workloads/agenda.ts'
import type { LoadPlan } from '../workloads/load-plan.ts'
import { AgentState } from './agent-state.ts'
import { type FillAnswer, type FillRequest, takeFillStep } from './fill.ts'
import { LoopWatch } from './loop-watch.ts'
import { type MarkAnswer, MarkerClient, type MarkRequest } from './marker-client.ts'
import { OpenLoop } from './open-loop.ts'
import type {
  AgentStatus,
  ClockReading,
  LoadRequest,
  ReceiptsRequest,
  SetUpAnswer,
  TakeOverRequest,
} from './protocol.ts'
import { Spool } from './spool.ts'
import type { Load } from '../../base/model/load.ts'
import { ReceiptBook } from '../driver/load/receipt-book.ts'
import { withLoad } from '../driver/load/with-load.ts'

/** How long a record may wait for others before it is made durable with them. */
const FLUSH_MS = 100
/** The size of the history in one report, in bytes. */
const REPORT_BYTES = 512 * 1024

/** A request that makes no sense in the agent's present state. */
export class AgentRefusal extends Error {
  override readonly name = 'AgentRefusal'
}

/**
 * The process that runs workloads inside the cluster. Once started, it needs no harness: it sends
 * the operations that are due and keeps its history on disk until somebody asks for it. If the
 * process dies, the next one continues with the operations that are due from then on.
 */
export class Agent {
  readonly #driver: Driver
  /** Without the team's load. */
  readonly #plainDriver: Driver
  readonly #state: AgentState
  readonly #spool: Spool
  readonly #clock = new IncarnationClock()
  readonly #receipts = new ReceiptBook()
  readonly #loops = new Map<string, OpenLoop>()
  readonly #watch = new LoopWatch(() => this.#nowNs())
  readonly #pieces = new Map<string, Map<number, string>>()
  #database: OperationClient | undefined
  #access: OperationAccess | undefined
  #markers: MarkerClient | undefined
  #startClockNs: number | undefined
  #isStopping = false
  #isPaused = false
  #surgeFromMs = -Infinity
  #waiting: OperationRecord[] = []
  #flushTimer: NodeJS.Timeout | undefined
  #flushing: Promise<void> = Promise.resolve()
  #problem: string | undefined

  /** Continues with the files that an earlier process left in the folder, or begins with none. */
  static async open(driver: Driver, dir: string, load?: Load): Promise<Agent> {
    const state = await AgentState.open(dir)
    const agent = new Agent(driver, state, await Spool.open(join(dir, 'history')), load)
    await agent.#resume()
    return agent
  }

  private constructor(driver: Driver, state: AgentState, spool: Spool, load?: Load) {
    this.#driver = load ? withLoad(driver, load, this.#receipts) : driver
    this.#plainDriver = driver
    this.#receipts.sample = state.now.sample
    this.#state = state
    this.#spool = spool
  }

  clock(): ClockReading {
    return { incarnation: this.#state.now.incarnation, clockNs: this.#clock.nowNs() }
  }

  status(): AgentStatus {
    const { phase } = this.#state.now
    return {
      ...this.clock(),
      phase: this.#problem === undefined ? (this.#isStopping ? 'stopping' : phase) : 'broken',
      ...(this.#startClockNs === undefined ? {} : { startClockNs: this.#startClockNs }),
      clients: [...this.#loops.values()].map((loop) => loop.status()),
      lastChunk: this.#spool.last,
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
    }
  }

  /** The status, then the chunks after `after` as far as they fit. */
  async report(after: number): Promise<string> {
    const status = JSON.stringify(this.status())
    return `${status}\n${await this.#spool.read(after, REPORT_BYTES)}`
  }

  keepPiece(digest: string, index: number, text: string): void {
    const pieces = this.#pieces.get(digest) ?? new Map<number, string>()
    this.#pieces.set(digest, pieces.set(index, text))
  }

  /**
   * Loads a client's schedule. If the client has one already and was stopped, the new one continues
   * it. What a stop has left unsent stays unsent, in all clients. A surge comes while they run.
   */
  async load(request: LoadRequest): Promise<void> {
    const { loads, phase } = this.#state.now
    if (loads.some(({ digest }) => digest === request.digest)) return
    const text = await this.#assemble(request)
    const orders = ordersSchema.parse(JSON.parse(text))
    if ('plan' in orders && orders.plan.from)
      return this.#surge(orders, orders.plan, orders.part?.of)
    if (phase === 'running') throw new AgentRefusal('A schedule is loaded before the start.')
    await this.#state.keepSchedule(request.digest, text)
    if (phase === 'stopped') for (const loop of this.#loops.values()) loop.skipUntil(Infinity)
    this.#take(orders)
    const earlier = phase === 'stopped' ? [] : loads
    await this.#state.change({ phase: 'loaded', loads: [...earlier, request] })
    // Connects now, so that the first operation finds a connection. An error here comes again
    // there.
    this.#connect(request.database)
      .connect()
      .catch(() => undefined)
  }

  /** A surge is not durable. If this process dies, its step lacks operations, and proves nothing. */
  #surge(orders: Orders, { ratePerSecond, durationMs, from }: LoadPlan, pods = 1): void {
    if (this.status().phase !== 'running' || this.#isPaused || !this.#database) return
    // An order may be repeated, or overtaken by the next one.
    if (!from || from.ms <= this.#surgeFromMs) return
    this.#surgeFromMs = from.ms
    this.#database.surgePerSecond = durationMs > 0 ? ratePerSecond / pods : 0
    this.#take(orders).start()
  }

  async setUp(): Promise<SetUpAnswer> {
    if (!this.#database) throw new AgentRefusal('No schedule has named a database.')
    let isUnsent = true
    try {
      await this.#database.change('setUp', () => (isUnsent = false))
      return { sample: this.#receipts.sample }
    } catch (error) {
      const isFinal = error instanceof UnsupportedError
      const stack = isFinal && error.cause instanceof Error ? error.cause.stack : undefined
      return { problem: messageOf(error), stack, isFinal, isUnsent }
    }
  }

  async fill(request: FillRequest): Promise<FillAnswer> {
    if (!this.#database) throw new AgentRefusal('No schedule has named a database.')
    return this.#database
      .aside((connection) => takeFillStep(connection, request))
      .catch((error: unknown) => ({ problem: messageOf(error) }))
  }

  async mark(request: MarkRequest): Promise<MarkAnswer> {
    const [client, access] = [this.#database, this.#access]
    if (!client || !access) throw new AgentRefusal('No schedule has named a database.')
    const isPlain = this.#driver === this.#plainDriver && !access.options?.['statements']
    this.#markers ??= isPlain
      ? new MarkerClient(client)
      : MarkerClient.beside(this.#plainDriver, access)
    return this.#markers.take(request)
  }

  /** Takes receipts to look for. Only the sample is durable: a new process is told the others again. */
  async learn({ sample, receipts, background }: ReceiptsRequest): Promise<void> {
    const book = this.#receipts
    book.sample ??= sample
    for (const receipt of receipts) book.add(receipt, background)
    if (this.#state.now.sample === undefined) await this.#state.change({ sample: book.sample })
  }

  /** @param isLate leaves out what is overdue, which would look like slow answers of the database */
  async start(startClockNs: number, isLate = false): Promise<void> {
    if (this.#state.now.phase === 'running') {
      if (startClockNs === this.#startClockNs) return
      throw new AgentRefusal('The workload has been started at another time.')
    }
    if (this.#state.now.phase !== 'loaded') throw new AgentRefusal('There is nothing to start.')
    this.#startClockNs = startClockNs
    const startEpochMs = this.#clock.toEpochMs(startClockNs)
    await this.#state.change({ phase: 'running', startEpochMs })
    for (const loop of this.#loops.values()) {
      if (isLate) loop.skipUntil(this.#nowNs())
      loop.start()
    }
  }

  /** See `OpenLoop.takeOver`. It has no effect unless the clients are sending. */
  takeOver({ away, zonesCarried }: TakeOverRequest): void {
    if (this.status().phase !== 'running' || this.#isPaused) return
    for (const loop of this.#loops.values()) loop.takeOver(away)
    if (this.#database) this.#database.zonesCarried = zonesCarried
  }

  /** Sends nothing more. Running operations continue until they end; the status says when. */
  async stop(): Promise<void> {
    if (this.#state.now.phase !== 'running') return
    this.#isStopping = true
    const ended = [...this.#loops.values()].map((loop) => loop.stop())
    await this.#state.change({ phase: 'stopped' })
    void Promise.all(ended)
      .then(() => this.#flush())
      .finally(() => (this.#isStopping = false))
  }

  /** Sends nothing more in this process. Unlike after `stop`, the next process goes on. */
  async pause(): Promise<void> {
    this.#isPaused = true
    await Promise.all([...this.#loops.values()].map((loop) => loop.stop()))
    await this.#flush()
  }

  async close(): Promise<void> {
    await this.pause()
    await this.#database?.close()
    await this.#markers?.close()
    await this.#spool.close()
  }

  async #resume(): Promise<void> {
    const { loads, phase, startEpochMs } = this.#state.now
    for (const { digest, database } of loads) {
      this.#connect(database)
      this.#take(ordersSchema.parse(JSON.parse(await this.#state.readSchedule(digest))))
    }
    if (startEpochMs !== undefined) this.#startClockNs = this.#clock.ofEpochMs(startEpochMs)
    if (phase !== 'running') return
    for (const loop of this.#loops.values()) {
      loop.skipUntil(this.#nowNs())
      loop.start()
    }
  }

  #take(orders: Orders): OpenLoop {
    const agenda = agendaOf(orders)
    const loop = this.#loops.get(agenda.process)
    loop?.replace(agenda)
    if (loop) return loop
    const made = new OpenLoop(agenda, {
      nowNs: () => this.#nowNs(),
      run: (operation) => this.#run(operation),
      onRecord: (record) => this.#keep(record),
    })
    this.#loops.set(agenda.process, made)
    return made
  }

  #run: ConstructorParameters<typeof OpenLoop>[1]['run'] = (operation) => {
    if (!this.#database) throw new Error('A schedule comes with its database.')
    return this.#database.run(operation)
  }

  /** One driver for all clients of a database, as an application has. */
  #connect(access: OperationAccess): OperationClient {
    if (this.#access && JSON.stringify(access) !== JSON.stringify(this.#access)) {
      throw new AgentRefusal('All schedules of an agent are for one database.')
    }
    this.#access = access
    this.#database ??= new OperationClient(this.#driver, access)
    return this.#database
  }

  #nowNs(): number {
    return this.#clock.nowNs() - (this.#startClockNs ?? 0)
  }

  #keep(record: OperationRecord): void {
    const { key, value = '', receipt, background } = record
    if (receipt !== undefined) this.#receipts.add({ key, value, receipt }, background)
    this.#waiting.push(record)
    this.#flushTimer ??= setTimeout(() => void this.#flush(), FLUSH_MS)
  }

  /** Makes the waiting records durable. An agent that can't keep its history must not add to it. */
  #flush(): Promise<void> {
    clearTimeout(this.#flushTimer)
    this.#flushTimer = undefined
    this.#flushing = this.#afterFlush(this.#flushing)
    return this.#flushing
  }

  async #afterFlush(earlier: Promise<void>): Promise<void> {
    await earlier
    if (this.#waiting.length === 0 || this.#problem !== undefined) return
    const records = this.#waiting
    this.#waiting = []
    const busy = this.#watch.take()
    try {
      await this.#spool.append({
        incarnation: this.#state.now.incarnation,
        startClockNs: this.#startClockNs ?? 0,
        records,
        ...(busy.length > 0 && { busy }),
      })
    } catch (error) {
      this.#problem = `The operation log can't be written: ${String(error)}`
      for (const loop of this.#loops.values()) void loop.stop()
    }
  }

  async #assemble({ digest, pieces: count }: LoadRequest): Promise<string> {
    const pieces = this.#pieces.get(digest)
    const parts = Array.from({ length: count }, (_, index) => pieces?.get(index))
    const missing = parts.findIndex((part) => part === undefined)
    if (missing !== -1) throw new AgentRefusal(`Piece ${missing} of the schedule is missing.`)
    // At once, so that a repeated order can't load the schedule a second time meanwhile.
    this.#pieces.delete(digest)
    const packed = Buffer.from(parts.join(''), 'base64')
    const text = (await promisify(gunzip)(packed)).toString('utf8')
    if (createHash('sha256').update(text).digest('hex') !== digest) {
      throw new AgentRefusal('The schedule is not the one that was announced.')
    }
    return text
  }
}

/**
 * The clock of one start of the agent's process: nanoseconds since then, which never jump. A whole
 * number fits a double for a hundred days.
 */
class IncarnationClock {
  readonly #zero = process.hrtime.bigint()
  readonly #zeroEpochMs = Date.now()

  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#zero)
  }

  /**
   * Converts a time of the machine's wall clock to this clock. It is only as right as the wall
   * clock.
   */
  ofEpochMs(epochMs: number): number {
    return Math.round((epochMs - this.#zeroEpochMs) * 1e6)
  }

  /** Converts a time of this clock to the wall clock's. */
  toEpochMs(clockNs: number): number {
    return this.#zeroEpochMs + clockNs / 1e6
  }
}
