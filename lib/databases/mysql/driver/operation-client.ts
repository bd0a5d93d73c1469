import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise'
import { connect as connectSocket, type Socket } from 'node:net'
import { LOAD_SCHEMA_NAME } from '../../sql/load-schema.ts'
import { connectByName } from '../../sql/connecting.ts'
import {
  type ServerAddress,
  type SqlAccess,
  SqlOperationClient,
} from '../../sql/operation-client.ts'
import type { OperationConnection } from '../../sql/operation-workers.ts'
import { connectionLogin } from './connection-login.ts'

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
const UPSERT =
  `INSERT INTO ${LOAD_SCHEMA_NAME}.registers (name, value, written) VALUES (?, ?, ?) ` +
  'ON DUPLICATE KEY UPDATE value = IF(VALUES(written) > written, VALUES(value), value), ' +
  'written = GREATEST(written, VALUES(written))'

const IDENTITY = 'SELECT @@server_id AS id, @@read_only AS refuses'

/** Runs the operations of workloads on MySQL. */
export class MySqlOperationClient extends SqlOperationClient {
  constructor(access: SqlAccess) {
    super(access, {
      open: (address, limitMs) => MySqlOperationConnection.open(address, limitMs),
      isRefusal: (code) => REFUSALS.has(code),
      fullCode: 'ER_CON_COUNT_ERROR',
      identity: IDENTITY,
      upsert: UPSERT,
    })
  }
}

/**
 * The longest wait for a lock. A lock that is held longer belongs to another client, perhaps a dead
 * one. The server's default is 50.
 */
const LOCK_WAIT_SECONDS = 2

/** A client's connection with MySQL. */
class MySqlOperationConnection implements OperationConnection {
  readonly server: string | undefined
  readonly openedAtMs = performance.now()
  readonly #socket: Socket
  readonly #connection: Connection

  /**
   * Connects, and asks the server for its id and its role.
   *
   * @param limitMs the time limit for connecting
   * @throws the error of the name server, the socket or the server; NoAnswerInTime
   */
  static async open(
    { host, port, login, mustTakeWrites, isProxied, known }: ServerAddress,
    limitMs: number,
  ): Promise<MySqlOperationConnection> {
    const connect = async (
      address: string,
      tooLate: AbortSignal,
    ): Promise<MySqlOperationConnection> => {
      const socket = connectSocket(port, address)
      socket.setNoDelay(true)
      tooLate.addEventListener('abort', () => socket.destroy())
      try {
        const connection = await createConnection({
          ...connectionLogin(login),
          stream: () => socket,
        })
        // With encryption, the socket itself doesn't get the event of its end.
        for (const event of ['error', 'end']) connection.on(event, () => socket.destroy())
        if (isProxied) return new MySqlOperationConnection(socket, connection)
        await connection.query(`SET SESSION innodb_lock_wait_timeout = ${LOCK_WAIT_SECONDS}`)
        const [[row]] = await connection.query<RowDataPacket[]>(IDENTITY)
        const server = `server ${String(row?.['id'])}`
        if (mustTakeWrites && Number(row?.['refuses']) === 1)
          throw new Error(`${server} is read-only`)
        return new MySqlOperationConnection(socket, connection, server)
      } catch (error) {
        socket.destroy()
        throw error
      }
    }
    return connectByName(host, limitMs, connect, known)
  }

  private constructor(socket: Socket, connection: Connection, server?: string) {
    this.#socket = socket
    this.#connection = connection
    this.server = server
  }

  get isDestroyed(): boolean {
    return this.#socket.destroyed || this.#socket.readableEnded
  }

  async query(
    statement: string,
    parameters: readonly (string | number)[],
  ): Promise<readonly RowDataPacket[]> {
    const [rows] = await this.#connection.query<RowDataPacket[]>(statement, [...parameters])
    return Array.isArray(rows) ? rows : []
  }

  /** The driver's own `destroy` waits for a farewell, even from a dead server. */
  destroy(): void {
    this.#socket.destroy()
  }
}
