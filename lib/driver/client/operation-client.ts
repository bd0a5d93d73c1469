import type { DatabaseLogin, Driver } from '../../model/driver.ts'
import type { OperationAnswer, PlannedOperation } from '../../model/operation.ts'
import { type OperationAccess, SCHEMA_CHANGE_MS } from './access.ts'
import { attempt, says } from './attempt.ts'
import { closeQuietly, withSignal } from './connecting.ts'
import { Dialer, type Role } from './dialer.ts'
import { type OperationServer, OperationWorkers, type Pool } from './operation-workers.ts'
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

/**
 * Runs the operations of workloads through a driver, as an application would, but hides nothing. An
 * operation is sent once or not at all. A failure is reported as a failure.
 */
export class OperationClient {
  readonly #isRefusal: (error: unknown) => boolean | undefined
  readonly #dialer: Dialer
  readonly #writes: Pool
  readonly #latest: Pool
  readonly #others: Pool

  /** @param login default: that of the pod's files */
  constructor(driver: Driver, access: OperationAccess, login?: DatabaseLogin) {
    const { deadlineMs, application, readsFrom } = access
    this.#isRefusal = (error) => driver.isRefusal?.(error, access.options ?? {})
    this.#dialer = new Dialer(driver, access, login)
    const isFull = (error: unknown): boolean => says(() => driver.isFull?.(error))
    const isGentle = application !== undefined
    const pool = (role: Role, maxConnections: number): Pool => {
      const server: OperationServer = {
        open: (limitMs) => this.#dialer.open(role, limitMs),
        ...(application && { isFull }),
      }
      return driver.shared
        ? new SharedConnection(server, deadlineMs)
        : new OperationWorkers(server, { deadlineMs, maxConnections, isGentle })
    }
    this.#writes = pool('write', MAX_TO_PRIMARY)
    this.#latest =
      application && !driver.shared ? pool('write', MAX_READS_OF_PRIMARY) : this.#writes
    this.#others = readsFrom === undefined ? this.#latest : pool('read', MAX_TO_REPLICAS)
  }

  /** Connects ahead of the first operation; each operation tries again if this fails. */
  async connect(): Promise<void> {
    await Promise.all([...new Set([this.#writes, this.#others])].map((pool) => pool.connect()))
  }

  /** Does one operation and returns its outcome; never rejects. */
  run(operation: PlannedOperation): Promise<OperationAnswer> {
    const forReads = operation.latest ? this.#latest : this.#others
    const pool = operation.kind.startsWith('read') ? forReads : this.#writes
    return pool.run((connection, limitMs) =>
      attempt(this.#isRefusal, connection, operation, limitMs),
    )
  }

  /** Makes or removes the test data, in one try. @throws the driver's error; NoAnswerInTime */
  async change(step: 'setUp' | 'tearDown', mayHappen?: () => void): Promise<void> {
    const endsAtMs = performance.now() + SCHEMA_CHANGE_MS
    const connection = await this.#dialer.open('write', SCHEMA_CHANGE_MS / 2)
    mayHappen?.()
    try {
      await withSignal(endsAtMs - performance.now(), () => connection[step]())
    } finally {
      void closeQuietly(connection)
    }
  }

  async close(): Promise<void> {
    for (const pool of new Set([this.#writes, this.#latest, this.#others])) await pool.close()
  }
}
