import type { Connection } from '../../../base/model/driver.ts'
import type { OperationAnswer } from '../../../base/model/operation.ts'
import { before, closeQuietly } from './connecting.ts'
import { codeOf, NoAnswerInTime } from './operation-outcome.ts'
import type { OperationServer, Pool, Work } from './operation-workers.ts'

/** The one connection of a driver whose library has a pool of its own. */
export class SharedConnection implements Pool {
  readonly #server: OperationServer
  readonly #deadlineMs: number
  readonly #lifetimeMs: number
  #openedAtMs = 0
  #connection: Connection | undefined
  #opening: Promise<Connection> | undefined
  #isClosed = false

  /** @param lifetimeMs the age at which the connection is replaced */
  constructor(server: OperationServer, deadlineMs: number, lifetimeMs: number = Infinity) {
    this.#server = server
    this.#deadlineMs = deadlineMs
    this.#lifetimeMs = lifetimeMs
  }

  async connect(): Promise<Connection> {
    const known = this.#connection
    if (!known || known.isClosed === true) return (this.#opening ??= this.#open())
    // A library needs a while to find the servers. The old connection serves until that has ended.
    if (performance.now() - this.#openedAtMs >= this.#lifetimeMs) {
      this.#opening ??= this.#open()
      this.#opening.catch(() => undefined)
    }
    return known
  }

  async run(work: Work): Promise<OperationAnswer> {
    const endsAtMs = performance.now() + this.#deadlineMs
    const leftMs = (): number => Math.max(0, endsAtMs - performance.now())
    const isJoining = this.#opening !== undefined
    try {
      const connection = await this.connect().catch((error: unknown) => {
        if (!isJoining || !(error instanceof NoAnswerInTime) || leftMs() === 0) throw error
        // An earlier operation's attempt to connect has run out of time, but this operation has not.
        return before(
          leftMs(),
          () => undefined,
          () => this.connect(),
        )
      })
      return await work(connection, leftMs())
    } catch (error) {
      // Without a connection nothing was sent, whatever the reason was.
      return { outcome: 'fail', error: codeOf(error) }
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await closeQuietly(this.#connection)
  }

  async #open(): Promise<Connection> {
    const old = this.#connection
    try {
      this.#connection = await this.#server.open(this.#deadlineMs)
      this.#openedAtMs = performance.now()
      if (this.#isClosed) void this.close()
      return this.#connection
    } catch (error) {
      this.#connection = undefined
      throw error
    } finally {
      this.#opening = undefined
      // Operations that are under way on it may still end.
      if (old) setTimeout(() => void closeQuietly(old), this.#deadlineMs).unref()
    }
  }
}
