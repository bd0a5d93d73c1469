import type { Socket } from 'node:net'
import { type Client, DatabaseError } from 'pg'
import { codeOf } from '../../../traffic/driver/client/operation-outcome.ts'
import type { ConnectOptions, Driver } from '../../../base/model/driver.ts'
import { sqlConnection } from '../../sql/operation-client.ts'
import type { OperationConnection } from '../../sql/sql-operations.ts'
import { isControl } from '../../sql/statement-kind.ts'
import { connectTo, type PostgresqlConnection, query } from './connection.ts'
import { EXACT_TYPES, queryOfLoad } from './load-query.ts'
import { openSession } from './query-session.ts'
import { inspect } from './storage.ts'
import { bind } from '../../../base/model/statements.ts'
import { verbOf } from '../../../base/model/in-statement.ts'
import type { QueryResult } from '../../../base/model/load.ts'

/**
 * Classes of SQLSTATE after which a statement in a transaction of its own certainly did nothing:
 * wrong data, a violated constraint, a read-only server, a rollback, a wrong statement, missing
 * resources. 40003 is "statement completion unknown". After a shutdown (57P01) the server may have
 * committed and could not say so. PostgreSQL 17, appendix A.
 */
const REFUSAL = /^(?:0A|22|23|25|28|3D|3F|40(?!003)|42|53|55)/
/** A broken connection, a standby, a conflict, missing resources, a held lock, a shutdown. */
const UNAVAILABLE = /^(?:08(?!P01)|25006|40|53|55P03|57)/
const TOO_MANY_CONNECTIONS = '53300'

/** Only an ERROR rolls back. After a PANIC, such as for a full disk, recovery may find the commit. */
export function isRefusal(error: unknown): boolean {
  return error instanceof DatabaseError && error.severity === 'ERROR' && REFUSAL.test(codeOf(error))
}

/** Behind a proxy in its own pod, every server has the same address, or none. */
const IDENTITY =
  "SELECT CASE WHEN host(inet_server_addr()) !~ '^(127[.]|::1$)' THEN host(inet_server_addr()) " +
  "ELSE 'started at ' || pg_postmaster_start_time() END AS id, pg_is_in_recovery() AS refuses"
/** Without this limit, the transaction of a client without power stays open, with its locks, for hours. */
const identityWithLimit = (of: 'session' | 'transaction'): string =>
  `${IDENTITY}, set_config('idle_in_transaction_session_timeout', '60s', ${of === 'transaction'})`

const upsert = (schema: string): string =>
  `INSERT INTO ${schema}.registers AS known (name, value, written) VALUES (?, ?, ?) ` +
  'ON CONFLICT (name) DO UPDATE SET value = EXCLUDED.value, written = EXCLUDED.written ' +
  'WHERE EXCLUDED.written > known.written'

/**
 * The longest wait for a lock. A lock that is held longer belongs to another client, perhaps a dead
 * one.
 */
const LOCK_TIMEOUT_MS = 2000

/** Without this, Pgpool sends a SELECT to a standby, even in a transaction. */
const ON_PRIMARY = '/*NO LOAD BALANCE*/ '

const driver: Driver = {
  async open(to) {
    const connection = await PostgresqlOperationConnection.open(to)
    if (to.isProxied && to.role === 'write') connection.selectPrefix = ON_PRIMARY
    return sqlConnection(connection, to, {
      identity: identityWithLimit('transaction'),
      upsert,
      binary: { type: 'BYTEA' },
    })
  },
  inspect,
  openSession,
  isRefusal,
  isFull: (error) => codeOf(error) === TOO_MANY_CONNECTIONS,
}
export default driver

/** A client's connection with PostgreSQL. */
class PostgresqlOperationConnection implements OperationConnection {
  readonly server: string | undefined
  warning: string | undefined
  selectPrefix = ''
  readonly commitsEachStatement = true
  readonly #client: Client
  readonly #socket: Socket

  /** @throws the error of the socket or the server */
  static async open({
    host,
    port,
    login,
    role,
    isProxied,
    options,
    signal: tooLate,
  }: ConnectOptions): Promise<PostgresqlOperationConnection> {
    // PgBouncer refuses a connection that begins with this setting.
    const settings = isProxied ? {} : { lockTimeoutMs: LOCK_TIMEOUT_MS }
    const types = options['hasLoad'] === true ? EXACT_TYPES : undefined
    const connection = await connectTo({ host, port }, login, { ...settings, tooLate, types })
    if (isProxied) return new PostgresqlOperationConnection(connection)
    try {
      const [row] = await query(connection.client, identityWithLimit('session'), [])
      const server = `server ${String(row?.['id'])}`
      // A Service may still lead to the old primary, which shows old rows.
      if (role === 'write' && row?.['refuses'] === true) throw new Error(`${server} is read-only`)
      return new PostgresqlOperationConnection(connection, server)
    } catch (error) {
      connection.socket.destroy()
      throw error
    }
  }

  private constructor({ client, socket }: PostgresqlConnection, server?: string) {
    this.#client = client
    this.#socket = socket
    this.server = server
    // A commit whose wait for a standby was cancelled succeeds, with a warning: SQLSTATE class 01.
    // Neither statement_timeout nor transaction_timeout ends that wait.
    client.on('notice', ({ severity, code, message }) => {
      if (severity === 'WARNING' || code?.startsWith('01')) this.warning = message
    })
  }

  get isDestroyed(): boolean {
    return this.#socket.destroyed || this.#socket.readableEnded
  }

  query(
    statement: string,
    parameters: readonly (string | number | Buffer)[],
  ): Promise<readonly Readonly<Record<string, unknown>>[]> {
    if (statement === 'COMMIT') return this.queryOwn(statement, []).then(() => [])
    this.warning = undefined
    const prefix = statement.startsWith('SELECT') ? this.selectPrefix : ''
    return query(this.#client, prefix + statement, parameters)
  }

  async execute(
    statement: string,
    given: { key: string },
  ): ReturnType<OperationConnection['execute']> {
    this.warning = undefined
    const [text, values] = bind(this.selectPrefix + statement, given, (position) => `$${position}`)
    const { rows, rowCount } = await this.#client.query({ text, values, rowMode: 'array' })
    return { rows, changed: rowCount }
  }

  get isInTransaction(): boolean {
    return this.#client.getTransactionStatus() !== 'I'
  }

  queryOwn(statement: string, parameters: readonly unknown[]): Promise<QueryResult> {
    this.warning = undefined
    const prefix = this.selectPrefix && !isControl(verbOf(statement)) ? this.selectPrefix : ''
    return queryOfLoad(this.#client, prefix + statement, parameters)
  }

  isOutage(error: unknown): boolean {
    if (!(error instanceof DatabaseError)) return this.isDestroyed
    return error.severity !== 'ERROR' || UNAVAILABLE.test(codeOf(error))
  }

  destroy(): void {
    this.#socket.destroy()
  }
}
