import { setTimeout } from 'node:timers/promises'
import { CqlError, type PodSession } from '../driver/pod-session.ts'
import { makeTables } from '../driver/make-tables.ts'
import { until } from '../../../base/std/poll.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'

/** The table that the clients write to. */
export const ARRIVALS = 'arrivals'
/**
 * The pause between a client's writes. A small machine can serve this rate beside its other work.
 */
const PACE_MS = 20
/** The number of rows in one read. The driver's page holds more. */
const READ_ROWS = 2000

/** Clients of a legacy cluster, one for each node. Each writes row after row at QUORUM. */
export class LegacyClients {
  readonly #keyspace: string
  readonly #sessions: readonly PodSession[]
  readonly #acknowledged: number[] = []
  #refused = 0
  #next = 0
  #isStopping = false
  #ended: Promise<unknown> = Promise.resolve()

  /** Makes their table and starts them. They end with the scenario at the latest. */
  static async start(
    context: ScenarioContext,
    sessions: readonly PodSession[],
    keyspace: string,
  ): Promise<LegacyClients> {
    const clients = new LegacyClients(sessions, keyspace)
    context.atEnd(() => clients.stop())
    const [first] = sessions
    if (first) {
      await makeTables(first, 'the table of the legacy clients', [
        `CREATE TABLE IF NOT EXISTS ${keyspace}.${ARRIVALS} (id int PRIMARY KEY, client text)`,
      ])
    }
    clients.#ended = Promise.allSettled(sessions.map((session) => clients.#write(session)))
    return clients
  }

  private constructor(sessions: readonly PodSession[], keyspace: string) {
    this.#sessions = sessions
    this.#keyspace = keyspace
  }

  /** Ids of the rows that were acknowledged. */
  get acknowledged(): readonly number[] {
    return this.#acknowledged
  }

  /** The number of writes that got another answer, or none. */
  get refused(): number {
    return this.#refused
  }

  /** Waits until this many more rows were acknowledged. */
  async untilAcknowledged(count: number): Promise<void> {
    const wanted = this.#acknowledged.length + count
    await until(
      { what: `${count} writes to the legacy cluster`, budget: 'clientsServed' },
      async () =>
        this.#acknowledged.length >= wanted ||
        `${this.#acknowledged.length} of ${wanted} acknowledged`,
    )
  }

  /** Lets every client finish its present write, and ends it. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await this.#ended
    await Promise.all(this.#sessions.map((session) => session[Symbol.asyncDispose]()))
  }

  /** Ids of all rows that a cluster returns at QUORUM. It only reads. */
  async readIn(session: PodSession): Promise<ReadonlySet<number>> {
    const ids = new Set<number>()
    let after = ''
    for (;;) {
      const { rows } = await session.execute(
        `SELECT id, token(id) AS at FROM ${this.#keyspace}.${ARRIVALS} ${after} LIMIT ${READ_ROWS}`,
        [],
        { consistency: 'QUORUM' },
      )
      for (const { id } of rows) ids.add(Number(id))
      const last = rows.at(-1)
      if (last === undefined || rows.length < READ_ROWS) return ids
      after = `WHERE token(id) > ${String(last['at'])}`
    }
  }

  async #write(session: PodSession): Promise<void> {
    while (!this.#isStopping) {
      const id = this.#next++
      try {
        await session.execute(
          `INSERT INTO ${this.#keyspace}.${ARRIVALS} (id, client) VALUES (${id}, '${session.pod}')`,
          [],
          { consistency: 'QUORUM' },
        )
        this.#acknowledged.push(id)
      } catch (error) {
        if (!(error instanceof CqlError)) throw error
        this.#refused += 1
      }
      await setTimeout(PACE_MS)
    }
  }
}
