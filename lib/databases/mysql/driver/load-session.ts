import mysql, { type Connection, type FieldPacket, type ResultSetHeader } from 'mysql2/promise'
import { expandLists, verbOf } from '../../../base/model/in-statement.ts'
import type { ColumnType, QueryResult } from '../../../base/model/load.ts'
import {
  bitsType,
  floatType,
  jsonType,
  numberType,
  timeOfDayType,
  timeType,
  uuidType,
} from '../../../traffic/driver/load/column-types.ts'
import { type Answer, resultsOf, rowsOf } from './query-session.ts'

/** SERVER_STATUS_flags_enum of the protocol. */
const IN_TRANSACTION = 1
const AUTOCOMMIT = 2

const { Types } = mysql
const TYPES = new Map<number | undefined, ColumnType>([
  [Types.TINY, numberType],
  [Types.NEWDECIMAL, numberType],
  [Types.FLOAT, floatType],
  [Types.BIT, bitsType],
  [Types.DATE, timeType],
  [Types.DATETIME, timeType],
  [Types.TIMESTAMP, timeType],
  [Types.TIME, timeOfDayType],
  [Types.JSON, jsonType],
])
/** MariaDB sends these as text, and names the type or the format beside it. */
const EXTENDED_TYPES = new Map<string | undefined, ColumnType>([
  ['json', jsonType],
  ['uuid', uuidType],
])
const WITH_FRACTION = new Set<number | undefined>([Types.DATETIME, Types.TIMESTAMP, Types.TIME])

/** Runs the statements of a team's load, and keeps what the server says about its transaction. */
export class LoadSession {
  readonly #connection: Connection
  #status = 0

  constructor(connection: Connection) {
    this.#connection = connection
  }

  get isInTransaction(): boolean {
    return (this.#status & IN_TRANSACTION) !== 0
  }

  get commitsEachStatement(): boolean {
    return (this.#status & AUTOCOMMIT) !== 0
  }

  async query(statement: string, parameters: readonly unknown[]): Promise<QueryResult> {
    const [answer, fields] = await this.#send(...expandLists(statement, parameters)).catch(
      async (error: unknown) => {
        // Some errors roll back the statement, and others the whole transaction.
        await this.readStatus().catch(() => undefined)
        throw error
      },
    )
    const results = resultsOf(answer)
    if (!Array.isArray(answer)) this.#status = answer.serverStatus
    else if (results.length > 0) this.#status = Object(answer.at(-1)).serverStatus
    else if (!this.commitsEachStatement) await this.readStatus()
    const rows = rowsOf(answer)
    const columns = [(results.length > 0 ? fields[results.length - 1] : fields) ?? []].flat()
    const types = new Map<string, ColumnType>()
    // Of two columns with one name, a row has the later one.
    for (const column of new Map(columns.map((one) => [one.name, one])).values()) {
      const { name, columnType, extendedFormat, extendedTypeName, decimals } = column
      const type = EXTENDED_TYPES.get(extendedFormat ?? extendedTypeName) ?? TYPES.get(columnType)
      if (type) types.set(name, type)
      if (!WITH_FRACTION.has(columnType)) continue
      for (const row of rows) row[name] &&= withDecimals(row[name], decimals)
    }
    return { rows, types, hasEarlierRows: results.slice(0, -1).flat().length > 0 }
  }

  /** The library gives the status only with an answer that has no rows. */
  async readStatus(): Promise<void> {
    const [{ serverStatus }] = await this.#connection.query<ResultSetHeader>('DO 0')
    this.#status = serverStatus
  }

  async #send(sql: string, values: unknown[]): Promise<[Answer, FieldPacket[]]> {
    if (values.length > 0) {
      // The library keeps the statement for `execute`. The server would ignore surplus values.
      const { parameters } = Object(await this.#connection.prepare(sql)).statement
      if (parameters.length === values.length)
        return this.#connection.execute<Answer>({ sql, values: values.map(dateAsText) })
      throw new TypeError(
        `The statement takes ${parameters.length} values, and got ${values.length}.`,
      )
    }
    if (verbOf(sql) !== 'SELECT' && verbOf(sql) !== 'WITH')
      return this.#connection.query<Answer>(sql)
    // A plain statement gives only six digits of a FLOAT.
    return this.#connection.execute<Answer>(sql)
  }
}

/** After a `Date` of a whole second, MySQL 8.0 would round each time that the same parameter gets as text. */
function dateAsText(value: unknown): unknown {
  if (!(value instanceof Date)) return value
  return value.toISOString().replace('T', ' ').replace('.000Z', '').replace('Z', '000')
}

/** A time as the server prints it. For a prepared statement, the library leaves out zeros at its end. */
function withDecimals(time: string, decimals: number): string {
  if (decimals === 0 || decimals > 6) return time
  const [whole, fraction = ''] = time.split('.')
  return `${whole}.${fraction.padEnd(decimals, '0')}`
}
