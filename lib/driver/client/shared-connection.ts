import type { Connection } from '../../model/driver.ts'
import type { OperationAnswer } from '../../model/operation.ts'
import { closeQuietly } from './connecting.ts'
import { codeOf } from './operation-outcome.ts'
import type { OperationServer, Pool, Work } from './operation-workers.ts'

/** The one connection of a driver whose library has a pool of its own. */
export class SharedConnection implements Pool {
  readonly #server: OperationServer
  readonly #deadlineMs: number
  #connection: Connection | undefined
  #opening: Promise<Connection> | undefined
  #isClosed = false

  constructor(server: OperationServer, deadlineMs: number) {
    this.#server = server
    this.#deadlineMs = deadlineMs
  }

  async connect(): Promise<Connection> {
    if (this.#connection && this.#connection.isClosed !== true) return this.#connection
    return (this.#opening ??= this.#open())
  }

  async run(work: Work): Promise<OperationAnswer> {
    const endsAtMs = performance.now() + this.#deadlineMs
    try {
      return await work(await this.connect(), Math.max(0, endsAtMs - performance.now()))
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
    void closeQuietly(this.#connection)
    this.#connection = undefined
    try {
      this.#connection = await this.#server.open(this.#deadlineMs)
      if (this.#isClosed) void this.close()
      return this.#connection
    } finally {
      this.#opening = undefined
    }
  }
}
