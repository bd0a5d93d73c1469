import cassandra from 'cassandra-driver'
import type { Client, QueryOptions } from 'cassandra-driver'
import { z } from 'zod'
import type { FoundValue, OperationAnswer, PlannedOperation } from '../../../model/operation.ts'
import { failureOf } from './operation-outcome.ts'
import { loginFiles, readLoginFiles } from '../../login/login-files.ts'
import { consistencySchema } from '../../../model/cassandra-settings.ts'
import { CONSISTENCY_CODE } from './consistency-code.ts'
import { driverLogin } from './driver-login.ts'
import { LOAD_KEYSPACE } from './load-schema.ts'

/**
 * The settings with which clients reach the database, and the consistency level of their
 * operations.
 */
export const cassandraAccess = z.object({
  /** Names or addresses that lead to the nodes, such as the CQL Service. */
  contactPoints: z.array(z.string()).min(1).readonly(),
  port: z.int(),
  /** Operations go to each node of this datacenter in turn, whatever its zone is; absent: of all. */
  datacenter: z.string().exactOptional(),
  /** Replaces `datacenter` for the clients in these zones. */
  datacenterByZone: z.record(z.string(), z.string()).exactOptional(),
  keyspace: z.string().regex(/^\w+$/).exactOptional(),
  consistency: consistencySchema,
  /** The login files that the database asks for; absent: none. */
  login: loginFiles.exactOptional(),
})
export type CassandraAccess = z.infer<typeof cassandraAccess>

const UNAVAILABLE: number = cassandra.types.responseErrorCodes.unavailableException
const RECONNECT_MS = 250
/**
 * The time limit for connecting. A live node answers at once, and a dead one must not delay
 * operations for long.
 */
export const CONNECT_TIMEOUT_MS = 5000
/**
 * The time limit for an answer. It is longer than the server's own limits, 5 s for reads and 2 s
 * for writes, so the server's answer still arrives.
 */
export const READ_TIMEOUT_MS = 6000

/**
 * Runs the operations of workloads as an application would: one driver for the whole database, and
 * each node in turn. But it hides nothing. A request is sent once or not at all, and a failure is
 * reported as a failure.
 */
export class CassandraOperationClient {
  readonly #client: Client
  readonly #consistency: number
  readonly #keyspace: string
  #lastMicros = 0

  /** @param options `readTimeoutMs`: the time limit for an answer */
  constructor(access: CassandraAccess, options: { readonly readTimeoutMs?: number } = {}) {
    this.#consistency = CONSISTENCY_CODE[access.consistency]
    this.#keyspace = access.keyspace ?? LOAD_KEYSPACE
    this.#client = new cassandra.Client(
      driverOptions(access, options.readTimeoutMs ?? READ_TIMEOUT_MS),
    )
  }

  /** Connects ahead of the first operation; each operation tries again if this fails. */
  async connect(): Promise<void> {
    await this.#client.connect()
  }

  /** Does one operation and returns its outcome; never throws. */
  async run(operation: PlannedOperation): Promise<OperationAnswer> {
    try {
      await this.#client.connect()
    } catch (error) {
      // Without a connection nothing was sent, whatever the reason was.
      return { outcome: 'fail', error: failureOf(error).error }
    }
    try {
      return await this.#send(operation)
    } catch (error) {
      const coordinator = coordinatorOf(error)
      return { ...failureOf(error), ...(coordinator === undefined ? {} : { coordinator }) }
    }
  }

  async close(): Promise<void> {
    await this.#client.shutdown().catch(() => undefined)
  }

  // oxlint-disable-next-line typescript/consistent-return -- the cases are all there are
  async #send(operation: PlannedOperation): Promise<OperationAnswer> {
    switch (operation.kind) {
      case 'transfer':
      case 'read-bank':
      case 'read-ledger':
        return { outcome: 'fail', error: 'no transactions' }
      case 'insert':
        return this.#write(
          `INSERT INTO ${this.#keyspace}.sets (name, id, inserted) VALUES (?, ?, 'yes')`,
          operation,
        )
      case 'write':
        return this.#write(
          `INSERT INTO ${this.#keyspace}.registers (name, value) VALUES (?, ?)`,
          operation,
        )
      case 'read-set':
        return this.#read(
          `SELECT id AS value, WRITETIME(inserted) AS at FROM ${this.#keyspace}.sets WHERE name = ?`,
          operation,
        )
      case 'read':
        return this.#read(
          `SELECT value, WRITETIME(value) AS at FROM ${this.#keyspace}.registers WHERE name = ?`,
          operation,
        )
    }
  }

  async #write(statement: string, operation: PlannedOperation): Promise<OperationAnswer> {
    const timestamp = operation.timestampMicros ?? this.#nextMicros()
    const { info } = await this.#client.execute(statement, [operation.key, operation.value], {
      ...this.#options(),
      timestamp,
    })
    return { outcome: 'ok', coordinator: info.queriedHost }
  }

  /** A read of the latest state asks as many replicas as are up, whatever the clients' level is. */
  async #read(statement: string, { key, latest }: PlannedOperation): Promise<OperationAnswer> {
    for (const level of latest ? (['ALL', 'QUORUM', 'TWO'] as const) : []) {
      try {
        return await this.#readPages(statement, key, CONSISTENCY_CODE[level])
      } catch (error) {
        const isUnavailable =
          error instanceof cassandra.errors.ResponseError && error.code === UNAVAILABLE
        if (!isUnavailable) throw error
      }
    }
    return this.#readPages(statement, key, this.#consistency)
  }

  /** Reads a partition page by page. The read is `ok` if every page was. */
  async #readPages(statement: string, key: string, consistency: number): Promise<OperationAnswer> {
    const found: FoundValue[] = []
    let coordinator = ''
    let pageState: string | undefined
    do {
      const result = await this.#client.execute(statement, [key], {
        ...this.#options(),
        consistency,
        ...(pageState === undefined ? {} : { pageState }),
      })
      coordinator = result.info.queriedHost
      for (const row of result.rows) {
        const at: unknown = row.get('at')
        const value = String(row.get('value'))
        found.push(at === null ? { value } : { value, writtenMicros: Number(at) })
      }
      pageState = result.pageState
    } while (pageState !== undefined && pageState !== null)
    return { outcome: 'ok', found, coordinator }
  }

  #options(): QueryOptions {
    return { consistency: this.#consistency, prepare: false, isIdempotent: false }
  }

  /**
   * A timestamp for an insert. Ids are unique and never deleted, so the timestamps needn't be
   * exact.
   */
  #nextMicros(): number {
    this.#lastMicros = Math.max(this.#lastMicros + 1, Date.now() * 1000)
    return this.#lastMicros
  }
}

function driverOptions(access: CassandraAccess, readTimeout: number) {
  const { contactPoints, port, datacenter, login } = access
  const { policies, types } = cassandra
  return {
    contactPoints: [...contactPoints],
    policies: {
      loadBalancing:
        datacenter === undefined
          ? new policies.loadBalancing.RoundRobinPolicy()
          : new policies.loadBalancing.DCAwareRoundRobinPolicy(datacenter),
      reconnection: new policies.reconnection.ConstantReconnectionPolicy(RECONNECT_MS),
      retry: new policies.retry.FallthroughRetryPolicy(),
      speculativeExecution: new policies.speculativeExecution.NoSpeculativeExecutionPolicy(),
    },
    protocolOptions: { port, maxVersion: types.protocolVersion.v4 },
    socketOptions: { connectTimeout: CONNECT_TIMEOUT_MS, readTimeout },
    queryOptions: { prepare: false, isIdempotent: false },
    isMetadataSyncEnabled: false,
    monitorReporting: { enabled: false },
    ...driverLogin(login === undefined ? {} : readLoginFiles(login)),
  }
}

/** The node that a failed request went to, if the driver says so. */
function coordinatorOf(error: unknown): string | undefined {
  return error instanceof Error && 'coordinator' in error && typeof error.coordinator === 'string'
    ? error.coordinator
    : undefined
}
