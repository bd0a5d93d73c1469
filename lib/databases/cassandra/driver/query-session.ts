import { isUtf8 } from 'node:buffer'
import cassandra, { type Client, type QueryOptions, type types as Types } from 'cassandra-driver'
import {
  type QuerySession,
  type SessionOptions,
  UnsupportedError,
} from '../../../base/model/driver.ts'
import { exactNumber } from '../../../base/std/exact-number.ts'
import { QUERY_CONSISTENCY_CODE } from './consistency-code.ts'
import { pinnedClient } from './pinned-client.ts'
import { expandLists } from '../../../base/model/in-statement.ts'

const { types, errors } = cassandra

/** The library's classes whose text says everything. */
const SHOWN_AS_TEXT = [
  types.BigDecimal,
  types.Duration,
  types.InetAddress,
  types.LocalDate,
  types.LocalTime,
  types.Uuid,
]

/** A connection for a scenario's own CQL, with one node as the coordinator. */
export async function openSession(to: SessionOptions): Promise<QuerySession> {
  const consistency = QUERY_CONSISTENCY_CODE[to.consistency ?? 'QUORUM']
  if (consistency === undefined) throw new UnsupportedError(`There is no level ${to.consistency}.`)
  const options = { consistency, readTimeout: to.timeoutMs }
  // The answer to a change of the schema must come in time also while a node is down.
  const client = pinnedClient(to.port, to.login, Math.floor(to.timeoutMs / 2000))
  try {
    await client.connect()
    if (to.database !== undefined)
      await client.execute(`USE "${to.database.replaceAll('"', '""')}"`)
  } catch (error) {
    await client.shutdown()
    throw error
  }
  return {
    role: () => Promise.resolve('peer'),
    query: async (statement, parameters) =>
      (await queryOwn(client, statement, parameters, options)).rows,
    codeOf(error) {
      if (!(error instanceof errors.ResponseError)) return undefined
      const known = Object.entries(types.responseErrorCodes).find(([, code]) =>
        Object.is(code, error.code),
      )
      return known?.[0] ?? String(error.code)
    },
    syntaxErrorCode: 'syntaxError',
    close: () => client.shutdown(),
  }
}

/** Runs a team's statement. Returns the rows of all pages, and the node that gave the last one. */
export async function queryOwn(
  client: Client,
  statement: string,
  parameters: readonly unknown[],
  options: QueryOptions,
): Promise<{
  readonly rows: object[]
  readonly columns: Types.ResultSet['columns']
  readonly coordinator: string
}> {
  // Only a prepared statement tells the library the types of the parameters.
  const asked = { ...options, prepare: parameters.length > 0 }
  const rows: object[] = []
  // The library's own iterator ends at an empty page, although more may follow.
  for (let paging = {}; ;) {
    const page = await client.execute(...expandLists(statement, parameters), {
      ...asked,
      ...paging,
    })
    rows.push(...(page.rows ?? []).map((row) => plainFields(row)))
    if (!page.pageState)
      return { rows, columns: page.columns ?? [], coordinator: page.info.queriedHost }
    paging = { pageState: page.pageState }
  }
}

function plainFields(fields: object): object {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, plain(value)]))
}

/** A value that a scenario can compare without importing the library. */
function plain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof types.Long || value instanceof types.Integer) {
    return exactNumber(value.toString())
  }
  const shown = SHOWN_AS_TEXT.some((type) => value instanceof type)
  // oxlint-disable-next-line typescript/no-base-to-string -- Each of these classes has its own.
  if (shown) return String(value)
  if (value instanceof types.Tuple) return plain(value.elements)
  if (value instanceof Map) return plainFields(Object.fromEntries([...value].map(withTextKey)))
  if (Array.isArray(value)) return value.map((item) => plain(item))
  return Object.getPrototypeOf(value) === Object.prototype ? plainFields(value) : value
}

/** Only a load gets maps. The library's own text for a key drops milliseconds, and mangles bytes. */
function withTextKey([key, value]: readonly [unknown, unknown]): [string, unknown] {
  if (key instanceof Date) return [key.toISOString(), value]
  return [Buffer.isBuffer(key) && !isUtf8(key) ? `0x${key.toString('hex')}` : String(key), value]
}
