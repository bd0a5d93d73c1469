import type { OperationAnswer } from '../../model/operation.ts'
import { before } from './connecting.ts'
import { codeOf, failureOf, NoAnswerInTime } from './operation-outcome.ts'

/**
 * The number of workers that take turns. With several, operations spread over the servers behind a
 * Service.
 */
const WORKERS_IN_TURN = 4
/**
 * The age at which a connection is replaced. A Service chooses a server only when a connection is
 * made. A client that kept its connections would stay with servers that the Service has given up,
 * and would never use new ones.
 */
const CONNECTION_LIFETIME_MS = 10_000

/**
 * A connection that is used by one operation at a time. After any doubt it is thrown away and never
 * used again, because nobody could tell to which statement a late answer belongs.
 */
export interface OperationConnection {
  /** The server that answers, as it says itself; undefined behind a proxy, where it can change. */
  readonly server: string | undefined
  /** By `performance.now()`. */
  readonly openedAtMs: number
  /** Whether the connection can't be used any more. */
  readonly isDestroyed: boolean
  /** Runs one statement with `?` for its parameters. Returns its rows; none if it has no result. */
  query(
    statement: string,
    parameters: readonly (string | number)[],
  ): Promise<readonly Readonly<Record<string, unknown>>[]>
  /** The server's warning about the last statement. */
  readonly warning?: string | undefined
  /** Ends the connection at once. */
  destroy(): void
}

/** How to use the servers of one kind at one address. */
export interface OperationServer {
  /** Connects within a time limit. @throws the reason why it can't */
  readonly open: (limitMs: number) => Promise<OperationConnection>
  /** Whether an error's code says that the server refused a statement or rolled it back. */
  readonly isRefusal: (code: string, error: unknown) => boolean
  /** The code of a server without a free connection. If given, an old connection is kept then. */
  readonly fullCode?: string
}

/** One attempt at an operation. */
export interface Attempt {
  readonly connection: OperationConnection
  /**
   * Must be called right before the first statement after which the operation may have happened.
   */
  readonly mayHappen: () => void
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
export class OperationWorkers {
  readonly #server: OperationServer
  readonly #deadlineMs: number
  readonly #maxConnections: number
  readonly #all = new Set<Worker>()
  /** The free workers, in the order in which they became free. */
  readonly #free: Worker[] = []
  readonly #waiting: ((worker: Worker) => void)[] = []
  #isClosed = false

  constructor(
    server: OperationServer,
    limits: { readonly deadlineMs: number; readonly maxConnections: number },
  ) {
    this.#server = server
    this.#deadlineMs = limits.deadlineMs
    this.#maxConnections = limits.maxConnections
  }

  /** Opens connections ahead of the first operation. @throws the error that prevented it */
  async connect(): Promise<void> {
    const workers = Array.from({ length: WORKERS_IN_TURN }, () => this.#freeNow())
    await Promise.all(
      workers.map(async (worker) => {
        if (!worker) return
        try {
          await this.#connected(worker, this.#deadlineMs)
        } finally {
          this.#release(worker)
        }
      }),
    )
  }

  /** Does one operation and returns its outcome; never rejects. */
  async run(work: (attempt: Attempt) => Promise<OperationAnswer>): Promise<OperationAnswer> {
    const endsAtMs = performance.now() + this.#deadlineMs
    const leftMs = (): number => Math.max(0, endsAtMs - performance.now())
    const worker = await this.#take()
    if (!worker) return { outcome: 'fail', error: 'no free connection in time' }
    try {
      const connection = await this.#connected(worker, leftMs())
      return await this.#attemptOn(connection, leftMs(), work)
    } catch (error) {
      // Without a connection nothing was sent, whatever the reason was.
      return { outcome: 'fail', error: codeOf(error) }
    } finally {
      this.#release(worker)
    }
  }

  close(): void {
    this.#isClosed = true
    for (const { connection } of this.#all) connection?.destroy()
  }

  /** Makes one attempt; never rejects. */
  async #attemptOn(
    connection: OperationConnection,
    limitMs: number,
    work: (attempt: Attempt) => Promise<OperationAnswer>,
  ): Promise<OperationAnswer> {
    let isPossible = false
    let isLate = false
    const server = connection.server === undefined ? {} : { coordinator: connection.server }
    const giveUp = (): void => {
      isLate = true
      connection.destroy()
    }
    const mayHappen = (): void => {
      if (isLate) throw new NoAnswerInTime()
      isPossible = true
    }
    try {
      const answer = await before(limitMs, giveUp, () => work({ connection, mayHappen }))
      const { warning } = connection
      return { ...server, ...answer, ...(warning === undefined ? {} : { warning }) }
    } catch (error) {
      // A transaction that was left open ends with its connection. A server that has become a replica
      // refuses writes, and a new connection may find the primary.
      connection.destroy()
      const failure = failureOf(error, this.#server.isRefusal)
      return { ...failure, ...(isPossible ? {} : { outcome: 'fail' }), ...server }
    }
  }

  /**
   * The worker's connection. If it isn't open in time, opening continues for the worker's next
   * operation. Otherwise a server that is slow to connect would never be reached: operations
   * that had to wait for a worker have little time left.
   */
  async #connected(worker: Worker, limitMs: number): Promise<OperationConnection> {
    const known = worker.connection
    if (known && isOfUse(known)) return known
    if (this.#server.fullCode === undefined) known?.destroy()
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
      const connection = await this.#server.open(this.#deadlineMs).catch((error: unknown) => {
        if (old && !old.isDestroyed && codeOf(error) === this.#server.fullCode) return old
        throw error
      })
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
    const isSmall = this.#all.size < WORKERS_IN_TURN
    const canGrow = this.#all.size < this.#maxConnections
    if (!isSmall) {
      const known = this.#free.shift()
      if (known) return known
    }
    if (!canGrow) return undefined
    const worker: Worker = {}
    this.#all.add(worker)
    return worker
  }

  /** @returns a worker; undefined when none became free in time */
  async #take(): Promise<Worker | undefined> {
    const known = this.#freeNow()
    if (known) return known
    return new Promise((resolve) => {
      const turn = (worker: Worker): void => {
        clearTimeout(timer)
        resolve(worker)
      }
      const timer = setTimeout(() => {
        this.#waiting.splice(this.#waiting.indexOf(turn), 1)
        resolve(undefined)
      }, this.#deadlineMs)
      this.#waiting.push(turn)
    })
  }

  #release(worker: Worker): void {
    const next = this.#waiting.shift()
    if (next) return next(worker)
    const { connection, opening } = worker
    const isSpare = this.#all.size > WORKERS_IN_TURN
    // An outage makes many extra workers. They are removed when their connections end.
    if (isSpare && !opening && !(connection && isOfUse(connection))) {
      connection?.destroy()
      this.#all.delete(worker)
    } else this.#free.push(worker)
    return undefined
  }
}

function isOfUse({ isDestroyed, openedAtMs }: OperationConnection): boolean {
  return !isDestroyed && performance.now() - openedAtMs < CONNECTION_LIFETIME_MS
}
