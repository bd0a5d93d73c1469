import cassandra, { type Client } from 'cassandra-driver'
import type { ColumnType, QueryResult } from '../../../base/model/load.ts'
import {
  floatType,
  itemsType,
  nullIfEmptyType,
  numberType,
  setType,
  timeOfDayType,
  timeType,
  uuidType,
} from '../../../traffic/driver/load/column-types.ts'
import { QUERY_CONSISTENCY_CODE } from './consistency-code.ts'
import { queryOwn } from './query-session.ts'

const { consistencies, dataTypes } = cassandra.types

const TYPES = new Map<number, ColumnType>([
  [dataTypes.decimal, numberType],
  [dataTypes.float, floatType],
  [dataTypes.date, timeType],
  [dataTypes.time, timeOfDayType],
  [dataTypes.uuid, uuidType],
  [dataTypes.timeuuid, uuidType],
])

const FLOAT_VECTOR = /\.VectorType\([\w.]+\.FloatType\b/

/** The levels that may ask fewer replicas than a quorum, and how many. */
const REPLICAS: Readonly<Record<string, number>> = { ONE: 1, LOCAL_ONE: 1, TWO: 2, THREE: 3 }

/** The verdict knows only the clients' level. After a weaker write, or in a weaker read, a stored row could seem lost. */
export function refuseWeakerLevel(level: string, ofClients: string): void {
  if ((REPLICAS[level] ?? Infinity) >= (REPLICAS[ofClients] ?? Infinity)) return
  throw new TypeError(
    `With a statement at ${level}, find can miss a write that is there, because the clients' level is ${ofClients}. To test that level, give the clients the option or setting consistency: '${level}'.`,
  )
}

/** Runs a statement of a team's load. A conditional one stays in the datacenter if its level does. */
export async function queryOfLoad(
  client: Client,
  statement: string,
  parameters: readonly unknown[],
  level: string,
): Promise<QueryResult & { readonly coordinator: string }> {
  const { rows, columns, coordinator } = await queryOwn(
    client,
    statement,
    parameters.map(bindable),
    {
      consistency: QUERY_CONSISTENCY_CODE[level] ?? consistencies.quorum,
      serialConsistency: consistencies[level.startsWith('LOCAL_') ? 'localSerial' : 'serial'],
    },
  )
  const types = new Map<string, ColumnType>()
  for (const { name, type } of columns) {
    const columnType = columnTypeOf(type)
    if (columnType) types.set(name, columnType)
  }
  return { rows: rows.map((row) => mapValues(row, withoutVectors)), types, coordinator }
}

/** The library's description of a type. */
interface CqlType {
  readonly code: number
  // oxlint-disable-next-line typescript/no-explicit-any -- Its form depends on the code.
  readonly info?: any
}

function columnTypeOf({ code, info }: CqlType): ColumnType | undefined {
  if (typeof info === 'string' && FLOAT_VECTOR.test(info)) return itemsType(() => floatType)
  const builders: Readonly<Record<number, () => ColumnType>> = {
    [dataTypes.list]: () => nullIfEmptyType(itemsType(() => columnTypeOf(info))),
    [dataTypes.set]: () => nullIfEmptyType(setType(columnTypeOf(info))),
    [dataTypes.map]: () => nullIfEmptyType(itemsType(() => columnTypeOf(info[1]))),
    [dataTypes.tuple]: () => itemsType((at) => columnTypeOf(info[at])),
    [dataTypes.udt]: () =>
      itemsType((name) => {
        const field = info.fields.find((one: { name: string }) => one.name === name)
        return field && columnTypeOf(field.type)
      }),
  }
  return builders[code]?.() ?? TYPES.get(code)
}

/** For a column of the type `date`, the library would take the day in the process's time zone. */
class UtcDate extends Date {
  override getFullYear = (): number => this.getUTCFullYear()
  override getMonth = (): number => this.getUTCMonth()
  override getDate = (): number => this.getUTCDate()
}

/** The library takes a large number as text, but not as a bigint. */
function bindable(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  if (value instanceof Date) return new UtcDate(value)
  if (Array.isArray(value)) return value.map((item) => bindable(item))
  return value && Object.getPrototypeOf(value) === Object.prototype
    ? mapValues(value, bindable)
    : value
}

/** The library's vector throws when it is asked for its fields. */
function withoutVectors(value: unknown): unknown {
  return value instanceof cassandra.types.Vector ? [...value.elements] : value
}

function mapValues(fields: object, map: (value: unknown) => unknown): object {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, map(value)]))
}
