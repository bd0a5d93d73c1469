import type { Socket } from 'node:net'
import { type Client, DatabaseError } from 'pg'
import { connectByName } from '../../sql/connecting.ts'
import { LOAD_SCHEMA_NAME } from '../../sql/load-schema.ts'
import {
  type ServerAddress,
  type SqlAccess,
  SqlOperationClient,
} from '../../sql/operation-client.ts'
import type { OperationConnection } from '../../sql/operation-workers.ts'
import { connectTo, type PostgresqlConnection, query } from './connection.ts'

/**
 * Classes of SQLSTATE after which a statement in a transaction of its own certainly did nothing:
 * wrong data, a violated constraint, a read-only server, a rollback, a wrong statement, missing
 * resources. 40003 is "statement completion unknown". After a shutdown (57P01) the server may have
 * committed and could not say so. PostgreSQL 17, appendix A.
 */
const REFUSAL = /^(?:0A|22|23|25|28|3D|3F|40(?!003)|42|53|55)/
const TOO_MANY_CONNECTIONS = '53300'

/** Only an ERROR rolls back. After a PANIC, such as for a full disk, recovery may find the commit. */
export function isRefusal(code: string, error: unknown): boolean {
  return error instanceof DatabaseError && error.severity === 'ERROR' && REFUSAL.test(code)
}

const IDENTITY = 'SELECT host(inet_server_addr()) AS id, pg_is_in_recovery() AS refuses'

const UPSERT =
  `INSERT INTO ${LOAD_SCHEMA_NAME}.registers AS known (name, value, written) VALUES (?, ?, ?) ` +
  'ON CONFLICT (name) DO UPDATE SET value = EXCLUDED.value, written = EXCLUDED.written ' +
  'WHERE EXCLUDED.written > known.written'

/**
 * The longest wait for a lock. A lock that is held longer belongs to another client, perhaps a dead
 * one.
 */
const LOCK_TIMEOUT_MS = 2000

/** Runs the operations of workloads on PostgreSQL. */
export class PostgresqlOperationClient extends SqlOperationClient {
  constructor(access: SqlAccess) {
    super(access, {
      open: (address, limitMs) => PostgresqlOperationConnection.open(address, limitMs),
      isRefusal,
      fullCode: TOO_MANY_CONNECTIONS,
      identity: IDENTITY,
      upsert: UPSERT,
    })
  }
}

/** A client's connection with PostgreSQL. */
class PostgresqlOperationConnection implements OperationConnection {
  readonly server: string | undefined
  readonly openedAtMs = performance.now()
  warning: string | undefined
  readonly #client: Client
  readonly #socket: Socket

  /** @throws the error of the name server, the socket or the server; NoAnswerInTime */
  static async open(
    { host, port, login, mustTakeWrites, isProxied, known }: ServerAddress,
    limitMs: number,
  ): Promise<PostgresqlOperationConnection> {
    const connect = async (
      address: string,
      tooLate: AbortSignal,
    ): Promise<PostgresqlOperationConnection> => {
      // PgBouncer refuses a connection that begins with this setting.
      const settings = isProxied ? {} : { lockTimeoutMs: LOCK_TIMEOUT_MS }
      const connection = await connectTo({ host: address, port }, login, { ...settings, tooLate })
      if (isProxied) return new PostgresqlOperationConnection(connection)
      try {
        const [row] = await query(connection.client, IDENTITY, [])
        const server = `server ${String(row?.['id'])}`
        // A Service may still lead to the old primary, which shows old rows.
        if (mustTakeWrites && row?.['refuses'] === true) throw new Error(`${server} is read-only`)
        return new PostgresqlOperationConnection(connection, server)
      } catch (error) {
        connection.socket.destroy()
        throw error
      }
    }
    return connectByName(host, limitMs, connect, known)
  }

  private constructor({ client, socket }: PostgresqlConnection, server?: string) {
    this.#client = client
    this.#socket = socket
    this.server = server
    // A commit whose wait for a standby was cancelled succeeds, with a warning: SQLSTATE class 01.
    client.on('notice', ({ severity, code, message }) => {
      if (severity === 'WARNING' || code?.startsWith('01')) this.warning = message
    })
  }

  get isDestroyed(): boolean {
    return this.#socket.destroyed || this.#socket.readableEnded
  }

  query(
    statement: string,
    parameters: readonly (string | number)[],
  ): Promise<readonly Readonly<Record<string, unknown>>[]> {
    this.warning = undefined
    return query(this.#client, statement, parameters)
  }

  destroy(): void {
    this.#socket.destroy()
  }
}
