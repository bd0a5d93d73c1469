import cassandra from 'cassandra-driver'
import type { Client, QueryOptions, types } from 'cassandra-driver'
import { setsByRun } from '../../../traffic/driver/client/sets-by-run.ts'
import { type ConnectOptions, type Driver, UnsupportedError } from '../../../base/model/driver.ts'
import type {
  FoundValue,
  OperationAnswer,
  PlannedOperation,
} from '../../../base/model/operation.ts'
import { failureOf, isOutage } from './operation-outcome.ts'
import { type AtAll, atAllReplicas, mostReplicas } from './all-replicas.ts'
import type { ConsistencyLevel } from '../../../base/model/cassandra-settings.ts'
import type { CassandraOptions } from './access.ts'
import { CONSISTENCY_CODE, QUERY_CONSISTENCY_CODE } from './consistency-code.ts'
import { driverLogin } from './driver-login.ts'
import { cassandraFiller } from './filler.ts'
import { loadSchema, tableOfSet } from './load-schema.ts'
import { queryOfLoad, refuseWeakerLevel } from './load-query.ts'
import { openSession } from './query-session.ts'
import { inspect } from './storage.ts'
import { bind, type Statements } from '../../../base/model/statements.ts'
import { NOT_APPLIED, OwnStatements } from '../../../traffic/driver/client/own-statements.ts'
import type { LoadChannel } from '../../../base/model/load.ts'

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

const SCHEMA_AGREEMENT_SECONDS = 20

const driver: Driver<CassandraOptions> = {
  shared: true,
  inspect,
  openSession,
  consistencies: Object.keys(QUERY_CONSISTENCY_CODE),
  async open(to) {
    const { dataName, options, timeoutMs } = to
    const client = new cassandra.Client(driverOptions(to))
    await client.connect().catch((cause: unknown) => {
      client.shutdown().catch(() => undefined)
      throw new Error(failureOf(cause).error, { cause })
    })
    const operations = new Operations(client, to)
    const change = async (statements: readonly string[]): Promise<void> => {
      for (const statement of statements)
        await client.execute(statement, [], { readTimeout: timeoutMs })
    }
    return {
      ...setsByRun((operation) => operations.run(operation)),
      run(operation, mayHappen) {
        mayHappen()
        return operations.run(operation)
      },
      filler: cassandraFiller(client, dataName, timeoutMs),
      lend: (use, latest) => operations.lend(use, latest),
      async setUp() {
        if (await operations.tryOwn()) return
        if (!options.schema) throw new Error('The replication of the keyspace is not given.')
        const { replication, tableOptions } = options.schema
        const version = client.hosts.values()[0]?.cassandraVersion ?? ''
        await change(loadSchema(replication, tableOptions, dataName, version))
      },
      // An account that could not make the keyspace may not drop it either.
      async tearDown() {
        await change([`DROP KEYSPACE IF EXISTS ${dataName}`]).catch(async (error: unknown) => {
          if (failureOf(error).error !== 'unauthorized') throw error
          if ((await client.execute(FIND_KEYSPACE, [dataName])).rows.length > 0) throw error
        })
      },
      close: () => client.shutdown(),
    }
  },
}
export default driver

const FIND_KEYSPACE = 'SELECT keyspace_name FROM system_schema.keyspaces WHERE keyspace_name = ?'

/** Sends operations to each node in turn. A request is sent once or not at all. */
class Operations {
  readonly #client: Client
  readonly #level: CassandraOptions['consistency']
  readonly #keyspace: string
  readonly #own: OwnStatements | undefined
  readonly #serial: number
  readonly #atAll: AtAll
  #lastMicros = 0

  constructor(client: Client, { options, dataName }: ConnectOptions<CassandraOptions>) {
    this.#client = client
    this.#level = options.consistency
    this.#keyspace = dataName
    this.#own = OwnStatements.of(options)
    const isOwn = this.#own !== undefined || Reflect.get(options, 'hasLoad') === true
    const replicas = (): Promise<number> => mostReplicas(client, isOwn ? undefined : dataName)
    this.#atAll = atAllReplicas(replicas, options.consistency)
    this.#serial =
      cassandra.types.consistencies[
        options.consistency.startsWith('LOCAL_') ? 'localSerial' : 'serial'
      ]
  }

  /** Tries the team's statements. Returns false if there are none. */
  async tryOwn(): Promise<boolean> {
    const own = this.#own
    await own?.probe((values) => this.#sendOwn(own.given, values, true), isOutage)
    return own !== undefined
  }

  /** Runs one operation of a team's load. It throws only the errors of the team's code. */
  async lend(
    use: (channel: LoadChannel) => Promise<OperationAnswer>,
    latest?: true,
  ): Promise<OperationAnswer> {
    let coordinator: string | undefined
    const query: LoadChannel['query'] = async (statement, parameters, options) => {
      const { consistency = this.#level } = options
      refuseWeakerLevel(consistency, this.#level)
      const result = await this.#atLevel(latest, consistency, (level) =>
        queryOfLoad(this.#client, statement, parameters, level),
      )
      coordinator = result.coordinator
      return result
    }
    const consistencies = Object.keys(QUERY_CONSISTENCY_CODE)
    const answer = await use({ query, isOutage, consistencies }).catch(
      (error: unknown): OperationAnswer => {
        if (!(error instanceof cassandra.errors.DriverError)) throw error
        coordinator = coordinatorOf(error)
        return { ...failureOf(error), outcome: 'info' }
      },
    )
    return coordinator === undefined ? answer : { ...answer, coordinator }
  }

  async #sendOwn(
    { write, read }: Statements,
    values: { key: string; id?: string },
    latest?: true,
  ): Promise<OperationAnswer> {
    if (values.id === undefined) return this.#read(...bind(read, values), latest)
    if (typeof write !== 'string')
      throw new UnsupportedError('In CQL, the write is one statement. Use BEGIN BATCH for several.')
    const options = this.#options({ serialConsistency: this.#serial })
    const result = await this.#client.execute(...bind(write, values), options)
    return {
      ...(result.wasApplied() ? { outcome: 'ok' } : NOT_APPLIED),
      coordinator: result.info.queriedHost,
    }
  }

  /** Does one operation and returns its outcome; never throws. */
  async run(operation: PlannedOperation): Promise<OperationAnswer> {
    const own = this.#own
    try {
      return await (own?.run(operation, (values) =>
        this.#sendOwn(own.given, values, operation.latest),
      ) ?? this.#send(operation))
    } catch (error) {
      const coordinator = coordinatorOf(error)
      // A lightweight transaction or a batch may fail after the point from which it will be applied.
      const unsure = own && operation.kind === 'insert' && ({ outcome: 'info' } as const)
      return {
        ...failureOf(error),
        ...unsure,
        ...(coordinator === undefined ? {} : { coordinator }),
      }
    }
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
          `INSERT INTO ${this.#keyspace}.${tableOfSet(operation.key)} (name, id, inserted) VALUES (?, ?, 'yes')`,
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
          [operation.key],
          operation.latest,
        )
      case 'read':
        return this.#read(
          `SELECT value, WRITETIME(value) AS at FROM ${this.#keyspace}.registers WHERE name = ?`,
          [operation.key],
          operation.latest,
        )
    }
  }

  async #write(statement: string, operation: PlannedOperation): Promise<OperationAnswer> {
    const timestamp = operation.timestampMicros ?? this.#nextMicros()
    const options = this.#options({ timestamp })
    const { info } = await this.#client.execute(
      statement,
      [operation.key, operation.value],
      options,
    )
    return { outcome: 'ok', coordinator: info.queriedHost }
  }

  #read(statement: string, key: readonly string[], latest?: true): Promise<OperationAnswer> {
    return this.#atLevel(latest, this.#level, (level) =>
      this.#readPages(statement, key, CONSISTENCY_CODE[level]),
    )
  }

  /** A read of the latest state asks as many replicas as are up, whatever the clients' level is. */
  async #atLevel<Answer, Level extends string>(
    latest: true | undefined,
    usual: Level,
    send: (level: Level | ConsistencyLevel) => Promise<Answer>,
  ): Promise<Answer> {
    for (const level of latest ? (['ALL', 'QUORUM', 'TWO'] as const) : []) {
      try {
        return await (level === 'ALL' ? this.#atAll(send) : send(level))
      } catch (error) {
        const isUnavailable =
          error instanceof cassandra.errors.ResponseError && error.code === UNAVAILABLE
        if (!isUnavailable) throw error
      }
    }
    return send(usual)
  }

  /** Reads a partition page by page. The read is `ok` if every page was. */
  async #readPages(
    statement: string,
    key: readonly string[],
    consistency: number,
  ): Promise<OperationAnswer> {
    const found: FoundValue[] = []
    let coordinator = ''
    let pageState: string | undefined
    do {
      const options = this.#options({ consistency, ...(pageState !== undefined && { pageState }) })
      const result = await this.#client.execute(statement, [...key], options)
      coordinator = result.info.queriedHost
      for (const row of result.rows) {
        const at: types.Long | null = this.#own ? null : row.get('at')
        const value = String(row.get(0))
        found.push(at === null ? { value } : { value, writtenMicros: at.toNumber() })
      }
      pageState = result.pageState
    } while (pageState !== undefined && pageState !== null)
    return { outcome: 'ok', found, coordinator }
  }

  #options(more: QueryOptions): QueryOptions {
    const consistency = CONSISTENCY_CODE[this.#level]
    return { consistency, prepare: this.#own !== undefined, isIdempotent: false, ...more }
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

function driverOptions({ host, port, login, options }: ConnectOptions<CassandraOptions>) {
  const { datacenter, readTimeoutMs: readTimeout = READ_TIMEOUT_MS } = options
  const { policies } = cassandra
  return {
    contactPoints: [host],
    policies: {
      loadBalancing:
        datacenter === undefined
          ? new policies.loadBalancing.RoundRobinPolicy()
          : new policies.loadBalancing.DCAwareRoundRobinPolicy(datacenter),
      reconnection: new policies.reconnection.ConstantReconnectionPolicy(RECONNECT_MS),
      retry: new policies.retry.FallthroughRetryPolicy(),
      speculativeExecution: new policies.speculativeExecution.NoSpeculativeExecutionPolicy(),
    },
    protocolOptions: {
      port,
      maxVersion: cassandra.types.protocolVersion.v4,
      maxSchemaAgreementWaitSeconds: SCHEMA_AGREEMENT_SECONDS,
    },
    socketOptions: { connectTimeout: CONNECT_TIMEOUT_MS, readTimeout },
    queryOptions: { prepare: false, isIdempotent: false },
    ...(Reflect.get(options, 'hasLoad') === true && { encoding: { map: Map } }),
    // A silent node would hold up the first use of a statement.
    prepareOnAllHosts: false,
    isMetadataSyncEnabled: false,
    monitorReporting: { enabled: false },
    ...driverLogin(login),
  }
}

/** The node that a failed request went to, if the driver says so. */
function coordinatorOf(error: unknown): string | undefined {
  return error instanceof Error && 'coordinator' in error && typeof error.coordinator === 'string'
    ? error.coordinator
    : undefined
}
