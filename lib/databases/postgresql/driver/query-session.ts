import { type Client, type CustomTypesConfig, DatabaseError, type QueryResult, types } from 'pg'
import {
  type QuerySession,
  type SessionOptions,
  withAffectedRows,
} from '../../../base/model/driver.ts'
import { exactNumber } from '../../../base/std/exact-number.ts'
import { connectTo } from './connection.ts'

/** The library returns every `bigint` as text, even the result of `count(*)`. */
export const TYPES: CustomTypesConfig = {
  getTypeParser: (id, format) =>
    id === types.builtins.INT8 ? exactNumber : types.getTypeParser(id, format),
}

/** A connection for a scenario's own SQL. */
export async function openSession(to: SessionOptions): Promise<QuerySession> {
  const { login, database, signal: tooLate } = to
  const account = login.credentials ?? { username: 'postgres', password: '' }
  const chosen = database === undefined ? {} : { credentials: { ...account, database } }
  const { client, socket } = await connectTo(to, { ...login, ...chosen }, { tooLate })
  return {
    async role() {
      const { rows } = await client.query<{ standby: boolean }>(
        'SELECT pg_is_in_recovery() AS standby',
      )
      return rows[0]?.standby === false ? 'primary' : 'replica'
    },
    query: (text, parameters) => queryOwn(client, text, parameters),
    // After FATAL or PANIC the connection is gone, and the commit may have happened.
    codeOf: (error) =>
      error instanceof DatabaseError && error.severity === 'ERROR' ? error.code : undefined,
    syntaxErrorCode: '42601',
    close: () => void socket.destroy(),
  }
}

async function queryOwn(
  client: Client,
  text: string,
  parameters: readonly unknown[],
): Promise<object[]> {
  const answer = await client.query({ text, values: [...parameters], types: TYPES })
  // Text without parameters may have several statements, each with a result.
  const last: QueryResult<object> | undefined = [answer].flat().at(-1)
  return withAffectedRows(last?.rows ?? [], last?.rowCount ?? undefined)
}
