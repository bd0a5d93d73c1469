import {
  type Connection,
  createConnection,
  type ResultSetHeader,
  type RowDataPacket,
} from 'mysql2/promise'
import { connect as connectSocket, type Socket } from 'node:net'
import { codeOf } from '../../../traffic/driver/client/operation-outcome.ts'
import type { ConnectOptions, Driver, DriverOptions } from '../../../base/model/driver.ts'
import type { QueryResult } from '../../../base/model/load.ts'
import { sqlConnection } from '../../sql/operation-client.ts'
import { refusesWrites } from '../../sql/proxied-attempt.ts'
import type { BinaryColumn } from '../../sql/sql-filler.ts'
import type { OperationConnection } from '../../sql/sql-operations.ts'
import { connectionLogin } from './connection-login.ts'
import { LoadSession } from './load-session.ts'
import { EXACT_VALUES, openSession, PREPARED_STATEMENTS } from './query-session.ts'
import { failureOfError, isUnavailable } from './sql-failure.ts'
import { readStorage } from './storage.ts'
import { bind } from '../../../base/model/statements.ts'

/**
 * Answers after which a statement in a transaction of its own certainly did nothing. The server
 * refused it or rolled it back. After other answers (a shutdown, an interruption, a failure to
 * commit) the server may have committed it and could not say so. MySQL 8.0 Error Message Reference.
 */
const REFUSALS = new Set([
  'ER_OPTION_PREVENTS_STATEMENT',
  'ER_READ_ONLY_MODE',
  'ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION',
  'ER_DUP_ENTRY',
  'ER_NO_SUCH_TABLE',
  'ER_BAD_DB_ERROR',
  'ER_PARSE_ERROR',
  'ER_DBACCESS_DENIED_ERROR',
  'ER_TABLEACCESS_DENIED_ERROR',
  'ER_SPECIFIC_ACCESS_DENIED_ERROR',
  'ER_LOCK_DEADLOCK',
  'ER_LOCK_WAIT_TIMEOUT',
])

/** MySQL assigns the columns in this order, so the old time must still be there for the value. */
const upsert = (schema: string): string =>
  `INSERT INTO ${schema}.registers (name, value, written) VALUES (?, ?, ?) ` +
  'ON DUPLICATE KEY UPDATE value = IF(VALUES(written) > written, VALUES(value), value), ' +
  'written = GREATEST(written, VALUES(written))'

/**
 * A binary log may keep a statement's text, even beside its rows, and there each byte takes two. With
 * variables, it has the bytes once in every format. After `SET`, ProxySQL would pin the connection.
 */
const BLOB: BinaryColumn = {
  type: 'BLOB',
  async sendAhead(connection, values) {
    const names = values.map((_, at) => `@z${at}`)
    await connection.query(`SELECT ${names.map(() => '?').join()} INTO ${names.join()}`, values)
    return names
  },
}

/** A Galera node that is cut off gives these also for commits that the other nodes have applied. */
const UNSURE_IN_GALERA = new Set(['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT'])

const isGalera = (options: DriverOptions): boolean => options['isGalera'] === true

/** The nodes of a Galera cluster share one `server_id`. */
const identityOf = (options: DriverOptions): string =>
  `SELECT ${isGalera(options) ? '@@hostname' : '@@server_id'} AS id, @@read_only AS refuses`

const driver: Driver = {
  async open(to) {
    const connection = await MySqlOperationConnection.open(to)
    return sqlConnection(connection, to, {
      identity: identityOf(to.options),
      upsert,
      binary: BLOB,
    })
  },
  async inspect(to) {
    const connection = await MySqlOperationConnection.open(to)
    return readStorage(connection).finally(() => connection.destroy())
  },
  openSession,
  isRefusal: (error, options) =>
    REFUSALS.has(codeOf(error)) && !(isGalera(options) && UNSURE_IN_GALERA.has(codeOf(error))),
  isFull: (error) => codeOf(error) === 'ER_CON_COUNT_ERROR',
}
export default driver

/**
 * The longest wait for a lock. A lock that is held longer belongs to another client, perhaps a dead
 * one. The server's default is 50.
 */
const LOCK_WAIT_SECONDS = 2
/** Without it, the transaction of a client without power stays open, with its locks, for hours. */
const IDLE_LIMIT = 'wait_timeout = 60'

/** A client's connection with MySQL. */
class MySqlOperationConnection implements OperationConnection {
  readonly server: string | undefined
  readonly #socket: Socket
  readonly #connection: Connection
  readonly #load: LoadSession

  /**
   * Connects, and asks the server for its id and its role.
   *
   * @throws the error of the socket or the server
   */
  static async open({
    host,
    port,
    login,
    role,
    isProxied,
    options,
    signal: tooLate,
  }: ConnectOptions): Promise<MySqlOperationConnection> {
    const socket = connectSocket(port, host)
    socket.setNoDelay(true)
    tooLate.addEventListener('abort', () => socket.destroy())
    try {
      const database = login.credentials?.database
      const connection = await createConnection({
        ...connectionLogin(login),
        ...(options['hasLoad'] === true && { ...EXACT_VALUES, ...(database && { database }) }),
        maxPreparedStatements: PREPARED_STATEMENTS,
        stream: () => socket,
        // The library would capture a stack for each statement.
        trace: false,
      })
      // With encryption, the socket itself doesn't get the event of its end.
      for (const event of ['error', 'end']) connection.on(event, () => socket.destroy())
      // Without this, a node may answer before it has applied what another has acknowledged.
      if (isGalera(options) && role === 'write')
        await connection.query('SET SESSION wsrep_sync_wait = 1')
      if (isProxied) {
        await connection.query(`SET SESSION ${IDLE_LIMIT}`).catch((error: unknown) => {
          if (failureOfError(error) === 'connection') throw error
        })
        const proxied = new MySqlOperationConnection(socket, connection)
        if (options['hasLoad'] === true) await proxied.#load.readStatus()
        return proxied
      }
      await connection.query(
        `SET SESSION innodb_lock_wait_timeout = ${LOCK_WAIT_SECONDS}, ${IDLE_LIMIT}`,
      )
      const [[row]] = await connection.query<RowDataPacket[]>(identityOf(options))
      const server = `server ${String(row?.['id'])}`
      if (role === 'write' && refusesWrites(row)) throw new Error(`${server} is read-only`)
      return new MySqlOperationConnection(socket, connection, server)
    } catch (error) {
      socket.destroy()
      throw error
    }
  }

  private constructor(socket: Socket, connection: Connection, server?: string) {
    this.#socket = socket
    this.#connection = connection
    this.#load = new LoadSession(connection)
    this.server = server
  }

  get isDestroyed(): boolean {
    return this.#socket.destroyed || this.#socket.readableEnded
  }

  async query(
    statement: string,
    parameters: readonly (string | number | Buffer)[],
  ): Promise<readonly RowDataPacket[]> {
    const [rows] = await this.#connection.query<RowDataPacket[]>(statement, [...parameters])
    return Array.isArray(rows) ? rows : []
  }

  async execute(
    statement: string,
    given: { key: string },
  ): ReturnType<OperationConnection['execute']> {
    const [sql, values] = bind(statement, given)
    const [answer, columns] = await this.#connection.execute<RowDataPacket[][] | ResultSetHeader>({
      sql,
      values,
      rowsAsArray: true,
    })
    if (!Array.isArray(answer)) return { rows: [], changed: answer.affectedRows }
    // A procedure returns a list of results, and a status at its end.
    const ofProcedure = Array.isArray(columns[0]) && answer.at(-2)?.map((row) => Object.values(row))
    return { rows: ofProcedure || answer, changed: null }
  }

  get isInTransaction(): boolean {
    return this.#load.isInTransaction
  }

  get commitsEachStatement(): boolean {
    return this.#load.commitsEachStatement
  }

  queryOwn(statement: string, parameters: readonly unknown[]): Promise<QueryResult> {
    return this.#load.query(statement, parameters)
  }

  isOutage(error: unknown): boolean {
    return this.isDestroyed || isUnavailable(error)
  }

  /** The driver's own `destroy` waits for a farewell, even from a dead server. */
  destroy(): void {
    this.#socket.destroy()
  }
}
