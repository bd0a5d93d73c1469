import type { Connection } from '../../../base/model/driver.ts'
import type { OperationAnswer } from '../../../base/model/operation.ts'
import { CONNECTION_LIFETIME_MS } from './access.ts'
import { before, closeQuietly } from './connecting.ts'
import { codeOf, NoAnswerInTime } from './operation-outcome.ts'

/**
 * The number of workers that take turns. With several, operations spread over the servers behind a
 * Service.
 */
export const WORKERS_IN_TURN = 4

/**
 * A connection that is used by one operation at a time. After any doubt it is thrown away and never
 * used again, because nobody could tell to which statement a late answer belongs.
 */
class OperationConnection {
  readonly link: Connection
  readonly openedAtMs = performance.now()
  #isDestroyed = false

  constructor(link: Connection) {
    this.link = link
  }

  get isDestroyed(): boolean {
    return this.#isDestroyed || this.link.isClosed === true
  }

  destroy(): void {
    if (!this.#isDestroyed) void closeQuietly(this.link)
    this.#isDestroyed = true
  }
}

/** How to use the servers of one kind at one address. */
export interface OperationServer {
  /** Connects within a time limit. @throws the reason why it can't */
  readonly open: (limitMs: number) => Promise<Connection>
  /** Whether the server had no free connection. If given, an old connection is kept then. */
  readonly isFull?: (error: unknown) => boolean
}

/** One attempt at an operation. It ends within the limit, and never rejects. */
export type Work = (connection: Connection, limitMs: number) => Promise<OperationAnswer>

/** Gives connections to operations. */
export interface Pool {
  connect(): Promise<unknown>
  run(work: Work): Promise<OperationAnswer>
  close(): void | Promise<void>
}

export interface Limits {
  readonly deadlineMs: number
  readonly maxConnections: number
  /** The factor by which `maxConnections` grows at the moment; default 1. */
  readonly growth?: () => number
  /** Default: WORKERS_IN_TURN. */
  readonly inTurn?: number
  /** Set if a connection is kept for as long as it works, as in an application's pool. */
  readonly keepsConnections?: boolean
  /**
   * A slow server or proxy that gets more and more new connections never catches up. If this is set,
   * only a few are opened at once, spare ones are not renewed, and the newest operation goes first.
   */
  readonly isGentle?: boolean
}

/** A worker with its own connection, which is opened when it is needed. */
interface Worker {
  connection?: OperationConnection
  opening?: Promise<OperationConnection>
}

/**
 * Runs operations on connections to one address, one at a time on each. An operation that finds no
 * free connection within its deadline is refused, as in an application.
 */
export class OperationWorkers implements Pool {
  readonly #server: OperationServer
  readonly #deadlineMs: number
  readonly #maxConnections: () => number
  readonly #inTurn: number
  readonly #lifetimeMs: number
  readonly #isGentle: boolean
  readonly #all = new Set<Worker>()
  /** The free workers, in the order in which they became free. */
  readonly #free: Worker[] = []
  readonly #waiting: ((worker: Worker) => void)[] = []
  #isClosed = false

  constructor(server: OperationServer, limits: Limits) {
    this.#server = server
    this.#deadlineMs = limits.deadlineMs
    this.#maxConnections = () => limits.maxConnections * (limits.growth?.() ?? 1)
    this.#inTurn = limits.inTurn ?? WORKERS_IN_TURN
    this.#lifetimeMs = limits.keepsConnections ? Infinity : CONNECTION_LIFETIME_MS
    this.#isGentle = limits.isGentle ?? false
  }

  /** Opens connections ahead of the first operation. @throws the error that prevented it */
  async connect(): Promise<void> {
    const workers = Array.from({ length: this.#inTurn }, () => this.#freeNow())
    await Promise.all(
      workers.map(async (worker) => {
        if (!worker) return
        try {
          if (!this.#usable(worker)) await this.#connected(worker, this.#deadlineMs)
        } finally {
          this.#release(worker)
        }
      }),
    )
  }

  /** Does one operation and returns its outcome; never rejects. */
  async run(
    work: Work,
    endsAtMs: number = performance.now() + this.#deadlineMs,
  ): Promise<OperationAnswer> {
    const leftMs = (): number => Math.max(0, endsAtMs - performance.now())
    const worker = this.#freeNow() ?? (await this.#nextFree(leftMs()))
    if (!worker) return { outcome: 'fail', error: 'no free connection in time' }
    const isJoining = worker.opening !== undefined
    try {
      const connection = this.#usable(worker) ?? (await this.#connected(worker, leftMs()))
      const answer = await work(connection.link, leftMs())
      // A transaction that was left open ends with its connection. A server that has become a replica
      // refuses writes, and a new connection may find the primary.
      if (answer.outcome !== 'ok') connection.destroy()
      return answer
    } catch (error) {
      const hasTimeLeft = isJoining && error instanceof NoAnswerInTime && leftMs() > 0
      // Without a connection nothing was sent, whatever the reason was.
      if (!hasTimeLeft) return { outcome: 'fail', error: codeOf(error) }
    } finally {
      this.#release(worker)
    }
    // An earlier operation's attempt to connect has run out of time, but this operation has not.
    return this.run(work, endsAtMs)
  }

  close(): void {
    this.#isClosed = true
    for (const { connection } of this.#all) connection?.destroy()
  }

  /**
   * A new connection for the worker. If it isn't open in time, opening continues for the worker's next
   * operation. Otherwise a server that is slow to connect would never be reached: operations
   * that had to wait for a worker have little time left.
   */
  async #connected(worker: Worker, limitMs: number): Promise<OperationConnection> {
    const known = worker.connection
    if (this.#server.isFull === undefined) known?.destroy()
    delete worker.connection
    const opening = (worker.opening ??= this.#open(worker, known))
    return before(
      limitMs,
      () => undefined,
      () => opening,
    )
  }

  async #open(worker: Worker, old?: OperationConnection): Promise<OperationConnection> {
    try {
      const connection = await this.#server.open(this.#deadlineMs).then(
        (link) => new OperationConnection(link),
        (error: unknown) => {
          if (old && !old.isDestroyed && this.#server.isFull?.(error)) return old
          throw error
        },
      )
      if (this.#isClosed) connection.destroy()
      worker.connection = connection
      return connection
    } finally {
      if (worker.connection !== old) old?.destroy()
      delete worker.opening
    }
  }

  /** A free worker. Once there are enough workers, they take turns. */
  #freeNow(): Worker | undefined {
    while (this.#all.size >= this.#inTurn) {
      const known = this.#free.shift()
      if (!known) break
      if (!this.#isGentle || !this.#dropIfSpare(known)) return known
    }
    if (this.#all.size >= this.#maxConnections()) return undefined
    const connecting = [...this.#all].filter(({ connection }) => !connection).length
    if (this.#isGentle && connecting >= this.#inTurn) return undefined
    const worker: Worker = {}
    this.#all.add(worker)
    return worker
  }

  /** @returns a worker; undefined when none became free in time */
  #nextFree(limitMs: number): Promise<Worker | undefined> {
    return new Promise((resolve) => {
      const turn = (worker: Worker): void => {
        clearTimeout(timer)
        resolve(worker)
      }
      const timer = setTimeout(() => {
        this.#waiting.splice(this.#waiting.indexOf(turn), 1)
        resolve(undefined)
      }, limitMs)
      this.#waiting.push(turn)
    })
  }

  #release(worker: Worker): void {
    if (this.#isGentle && this.#dropIfSpare(worker)) return
    // The oldest operation has hardly any time left. It would time out, and cost the connection.
    const next = this.#isGentle ? this.#waiting.pop() : this.#waiting.shift()
    if (next) next(worker)
    else if (!this.#dropIfSpare(worker)) this.#free.push(worker)
  }

  /** An outage makes many extra workers. They are removed when their connections end. */
  #dropIfSpare(worker: Worker): boolean {
    if (this.#all.size <= this.#inTurn || worker.opening || this.#usable(worker)) return false
    worker.connection?.destroy()
    return this.#all.delete(worker)
  }

  /** The worker's connection, unless it has ended or is too old. */
  #usable({ connection }: Worker): OperationConnection | undefined {
    if (!connection || connection.isDestroyed) return undefined
    return performance.now() - connection.openedAtMs < this.#lifetimeMs ? connection : undefined
  }
}
