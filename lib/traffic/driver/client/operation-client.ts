import type { Connection, DatabaseLogin, Driver } from '../../../base/model/driver.ts'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'
import { CONNECTION_LIFETIME_MS, type OperationAccess, SCHEMA_CHANGE_MS } from './access.ts'
import { attempt, says } from './attempt.ts'
import { closeQuietly, withSignal } from './connecting.ts'
import { Dialer, type Role } from './dialer.ts'
import {
  type Limits,
  type OperationServer,
  OperationWorkers,
  type Pool,
  WORKERS_IN_TURN,
} from './operation-workers.ts'
import { pinnedAccess, PinnedWriter } from './pinned-writer.ts'
import { poolsInTurn } from './pools-in-turn.ts'
import { SharedConnection } from './shared-connection.ts'

/**
 * The highest number of connections from one zone to the primary. Servers keep working on commits
 * that wait for a replica after their clients have given up, and keep their connections for that
 * time. MySQL does so for ten seconds by default. In that time, three zones give up twice as many
 * connections as they have open. The total stays below the 151 connections of a MySQL server.
 */
const MAX_TO_PRIMARY = 12
/** The same for an application's reads from the primary, which wait for no replica. */
const MAX_READS_OF_PRIMARY = 8
/**
 * The highest number of connections from one zone to the replicas. It is high because half of the
 * servers may be silent, while the others must still be used.
 */
const MAX_TO_REPLICAS = 32
/** Above this rate of a zone, these numbers grow with it. They leave 12 ms for each write. */
const RATE_OF_POOLS = 1000

function growthAt(perSecond: number, zonesCarried: number): number {
  return Math.max(zonesCarried, perSecond / RATE_OF_POOLS)
}

/** The time that a client's connections leave for each write, at this rate. */
export function msForAWrite(perSecond: number, zonesCarried: number): number {
  return (1000 * MAX_TO_PRIMARY * growthAt(perSecond, zonesCarried)) / perSecond
}

type PoolSize = Pick<Limits, 'maxConnections' | 'inTurn' | 'keepsConnections'>
const ONE_SESSION: PoolSize = { maxConnections: 1, inTurn: 1, keepsConnections: true }

/**
 * Runs the operations of workloads through a driver, as an application would, but hides nothing. An
 * operation is sent once or not at all. A failure is reported as a failure.
 */
export class OperationClient {
  /**
   * How many zones' load it carries. It takes over their connections too, because a database must not seem
   * overloaded for lack of ours.
   */
  zonesCarried = 1
  /** What a search for headroom adds to its rate. It gets the connections of a stated rate that is as high. */
  surgePerSecond = 0
  readonly #isRefusal: (error: unknown) => boolean | undefined
  readonly #dialer: Dialer
  readonly #writes: Pool
  readonly #latest: Pool
  readonly #others: Pool
  readonly #pinned: PinnedWriter | undefined

  /** @param login default: that of the pod's files */
  constructor(driver: Driver, access: OperationAccess, login?: DatabaseLogin) {
    const { deadlineMs, application, readsFrom, cutOff, statedPerSecond } = access
    this.#isRefusal = (error) => driver.isRefusal?.(error, access.options ?? {})
    this.#dialer = new Dialer(driver, access, login)
    const isFull = (error: unknown): boolean => says(() => driver.isFull?.(error))
    const isGentle = (application ?? statedPerSecond) !== undefined
    const growth = (): number =>
      growthAt(this.zonesCarried * (statedPerSecond ?? 0) + this.surgePerSecond, this.zonesCarried)
    const pool = (role: Role, size: PoolSize, dialer: Dialer = this.#dialer): Pool => {
      const server: OperationServer = {
        open: (limitMs) => dialer.open(role, limitMs),
        ...(application && { isFull }),
      }
      const isRenewed = application && !size.keepsConnections
      return driver.shared
        ? new SharedConnection(server, deadlineMs, isRenewed ? CONNECTION_LIFETIME_MS : Infinity)
        : new OperationWorkers(server, { deadlineMs, isGentle, growth, ...size })
    }
    if (application) {
      // Only writes keep their connections. A server that has become a replica refuses a write,
      // which ends the connection, but it would answer reads for ever.
      const half = { maxConnections: MAX_TO_PRIMARY / 2, inTurn: WORKERS_IN_TURN / 2 }
      const kept = pool('write', { ...half, keepsConnections: true })
      this.#writes = driver.shared ? kept : poolsInTurn(kept, pool('write', half))
      this.#latest = pool('write', { maxConnections: MAX_READS_OF_PRIMARY })
    } else {
      this.#writes = pool('write', { maxConnections: MAX_TO_PRIMARY })
      this.#latest = this.#writes
    }
    this.#others =
      readsFrom === undefined ? this.#latest : pool('read', { maxConnections: MAX_TO_REPLICAS })
    if (cutOff?.pinnedTo) {
      const dialer = new Dialer(driver, pinnedAccess(access, cutOff.pinnedTo), login)
      const session = pool('write', ONE_SESSION, dialer)
      this.#pinned = new PinnedWriter(session, this.#writes, cutOff.pinnedTo)
    }
  }

  /** Connects ahead of the first operation; each operation tries again if this fails. */
  async connect(): Promise<void> {
    await Promise.all([...new Set([this.#writes, this.#others])].map((pool) => pool.connect()))
  }

  /** Does one operation and returns its outcome; never rejects. */
  run(operation: PlannedOperation): Promise<OperationAnswer> {
    const forReads = operation.latest ? this.#latest : this.#others
    // One session could not take its share of a high rate.
    const forWrites = operation.background ? this.#writes : (this.#pinned ?? this.#writes)
    const pool = operation.kind.startsWith('read') ? forReads : forWrites
    return pool.run((connection, limitMs) =>
      attempt(this.#isRefusal, connection, operation, limitMs),
    )
  }

  /** Makes or removes the test data, in one try. @throws the driver's error; NoAnswerInTime */
  change(step: 'setUp' | 'tearDown', mayHappen?: () => void): Promise<void> {
    return this.aside((connection) => {
      mayHappen?.()
      return connection[step]()
    })
  }

  /** Does some work on a new connection with the server that takes writes. It throws like `change`. */
  async aside<Result>(work: (connection: Connection) => Promise<Result>): Promise<Result> {
    const endsAtMs = performance.now() + SCHEMA_CHANGE_MS
    const connection = await this.#dialer.open('write', SCHEMA_CHANGE_MS / 2)
    try {
      return await withSignal(endsAtMs - performance.now(), () => work(connection))
    } finally {
      void closeQuietly(connection)
    }
  }

  async close(): Promise<void> {
    for (const pool of new Set([this.#writes, this.#latest, this.#others])) await pool.close()
    await this.#pinned?.close()
  }
}
