import { connect } from 'node:net'
import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise'
import { codeOf } from '../../../traffic/driver/client/operation-outcome.ts'
import type { QuerySession, SessionOptions } from '../../../base/model/driver.ts'
import type { PodConnection, SqlRow } from '../../sql/pod-connection.ts'
import { connectionLogin } from './connection-login.ts'
import { replicaStatus } from './replication.ts'
import { showGlobal } from './variables.ts'

/** A connection for a scenario's own SQL. */
export async function openSession(to: SessionOptions): Promise<QuerySession> {
  const { host, port, login, database = login.credentials?.database, signal } = to
  const socket = connect({ host, port, noDelay: true })
  signal.addEventListener('abort', () => socket.destroy())
  const connection = await createConnection({
    ...connectionLogin(login),
    ...(database !== undefined && { database }),
    stream: () => socket,
    dateStrings: true,
    timezone: 'Z',
    supportBigNumbers: true,
  }).catch((error: unknown) => {
    socket.destroy()
    throw error
  })
  // Without a listener, an error between two statements would end the process.
  connection.on('error', () => socket.destroy())
  const query = (statement: string, parameters: readonly unknown[] = []): Promise<SqlRow[]> =>
    run(connection, statement, parameters)
  return {
    role: () => roleOf(connection),
    query,
    codeOf: (error) => (isAnswer(error) ? codeOf(error) : undefined),
    syntaxErrorCode: 'ER_PARSE_ERROR',
    close: () => void socket.destroy(),
  }
}

/**
 * Parameters go through a prepared statement. The library's `query` would quote them into the text,
 * which is unsafe with NO_BACKSLASH_ESCAPES, and turns objects into SQL.
 */
async function run(
  connection: Connection,
  sql: string,
  parameters: readonly unknown[],
): Promise<SqlRow[]> {
  const [answer] = await (parameters.length === 0
    ? connection.query<RowDataPacket[] | RowDataPacket[][]>(sql)
    : connection.execute<RowDataPacket[] | RowDataPacket[][]>({ sql, values: [...parameters] }))
  if (!Array.isArray(answer)) return []
  // A procedure returns a list of results, and a status at its end.
  const results = answer.filter((item): item is RowDataPacket[] => Array.isArray(item))
  return results.at(-1) ?? answer.flat()
}

async function roleOf(connection: Connection): ReturnType<QuerySession['role']> {
  const server: Pick<PodConnection, 'query'> = {
    query: async (sql, values) =>
      (await connection.query<RowDataPacket[]>(sql, values && [...values]))[0],
  }
  const mode = 'group_replication_single_primary_mode'
  const variables = await showGlobal(server, 'VARIABLES', ['read_only', mode])
  if (variables['read_only'] !== 'OFF') return 'replica'
  const galera = await showGlobal(server, 'STATUS', ['wsrep_ready', 'wsrep_connected'])
  if (galera['wsrep_connected'] === 'ON') return galera['wsrep_ready'] === 'ON' ? 'peer' : 'replica'
  // Some images leave their replicas writable.
  if (await replicaStatus(server)) return 'replica'
  return variables[mode] === 'OFF' ? 'peer' : 'primary'
}

/** Only the server's errors have an SQLSTATE. Class 08 says that the connection is ending. */
function isAnswer(error: unknown): boolean {
  if (!(error instanceof Error) || Reflect.get(error, 'fatal') === true) return false
  const state: unknown = Reflect.get(error, 'sqlState')
  return typeof state === 'string' && state !== '' && !state.startsWith('08')
}
