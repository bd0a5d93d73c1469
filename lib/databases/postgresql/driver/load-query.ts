import { type Client, type CustomTypesConfig, type QueryResult as Result, types } from 'pg'
import { withAffectedRows } from '../../../base/model/driver.ts'
import { verbOf } from '../../../base/model/in-statement.ts'
import type { ColumnType, QueryResult } from '../../../base/model/load.ts'
import {
  floatType,
  itemsType,
  jsonType,
  numberIfExact,
  numberType,
  paddedType,
  parseExactJson,
  timeOfDayType,
  uuidType,
} from '../../../traffic/driver/load/column-types.ts'
import { ExactDate } from '../../../traffic/driver/load/exact-date.ts'
import { TYPES } from './query-session.ts'

type Parser = (text: string) => unknown

const { BOOL, BPCHAR, DATE, FLOAT4, JSON, JSONB, NUMERIC, TIME, TIMESTAMP, TIMESTAMPTZ, UUID } =
  types.builtins
const TEXT_ARRAY = 1009
const NUMERIC_ARRAY = 1231
/** For the id of each array's type, that of its items: the catalogue pg_type. */
const ITEMS = new Map<number, number>([
  [199, JSON],
  [1000, BOOL],
  [1014, BPCHAR],
  [1021, FLOAT4],
  [1115, TIMESTAMP],
  [1182, DATE],
  [1183, TIME],
  [1185, TIMESTAMPTZ],
  [NUMERIC_ARRAY, NUMERIC],
  [2951, UUID],
  [3807, JSONB],
])

const COLUMN_TYPES = new Map<number, ColumnType>([
  [BOOL, numberType],
  [BPCHAR, paddedType],
  [FLOAT4, floatType],
  [JSON, jsonType],
  [JSONB, jsonType],
  [NUMERIC, numberType],
  [TIME, timeOfDayType],
  [UUID, uuidType],
])

/** The library drops microseconds, uses the process's time zone, and rounds long numbers. */
const PARSERS = new Map<number | undefined, Parser>([
  [DATE, (text) => parseTimestamp(text.replace(/-\d\d-\d\d/, '$& 00:00:00+00'))],
  [TIMESTAMP, (text) => parseTimestamp(text.replace(/:\d\d:[\d.]+/, '$&+00'))],
  [TIMESTAMPTZ, parseTimestamp],
  [JSON, parseExactJson],
  [JSONB, parseExactJson],
])

const libraryParser: (id: number) => Parser = TYPES.getTypeParser

/** The client of `queryOfLoad` must have these. The library is slow to take them with each statement. */
export const EXACT_TYPES: CustomTypesConfig = {
  getTypeParser(id: number) {
    const parseItem = id === NUMERIC_ARRAY ? numberIfExact : PARSERS.get(ITEMS.get(id))
    if (!parseItem) return PARSERS.get(id) ?? libraryParser(id)
    const parse = (item: unknown): unknown => (typeof item === 'string' ? parseItem(item) : item)
    return (text: string) => mapItems(libraryParser(TEXT_ARRAY)(text), parse)
  },
}

/** Runs a statement of a team's load. Afterwards, the client knows the status of its transaction. */
export async function queryOfLoad(
  client: Client,
  text: string,
  parameters: readonly unknown[],
): Promise<QueryResult> {
  const values = parameters.map((parameter) => mapItems(parameter, inUtc))
  const answer = await client.query(text, values).catch(async (error: unknown) => {
    // The library reports an error before it has read the status that follows.
    await client.query('').catch(() => undefined)
    throw error
  })
  // Text without parameters may have several statements, each with a result.
  const results: Result<object>[] = Array.isArray(answer) ? answer : [answer]
  // After an error that a team's code has caught, a COMMIT rolls back without an error of its own.
  if (results[0]?.command === 'ROLLBACK' && !/^(ROLLBACK|ABORT)$/.test(verbOf(text)))
    throw new Error('the transaction was rolled back, because one of its statements had failed')
  const last = results.findLast(({ fields }) => fields.length > 0) ?? results.at(-1)
  const columnTypes = new Map<string, ColumnType>()
  for (const { name, dataTypeID } of last?.fields ?? []) {
    const type = columnTypeOf(dataTypeID)
    // Of two columns with one name, a row has the last.
    if (type) columnTypes.set(name, type)
    else columnTypes.delete(name)
  }
  return {
    rows: withAffectedRows(last?.rows ?? [], results.at(-1)?.rowCount ?? undefined),
    types: columnTypes,
    hasEarlierRows: results.some((result) => result !== last && result.rows.length > 0),
  }
}

function columnTypeOf(id: number): ColumnType | undefined {
  const itemType = COLUMN_TYPES.get(ITEMS.get(id) ?? 0)
  if (!itemType) return COLUMN_TYPES.get(id)
  // An array of any number of dimensions has the same type.
  const arrayType: ColumnType = itemsType(
    () => (given, stored) => itemType(given, stored) || arrayType(given, stored),
  )
  return arrayType
}

function parseTimestamp(text: string): unknown {
  const [point = '', fraction = ''] = /\.(\d+)/.exec(text) ?? []
  const wholeSecond = libraryParser(TIMESTAMPTZ)(text.replace(point, ''))
  return wholeSecond instanceof Date ? ExactDate.of(wholeSecond, fraction) : wholeSecond
}

/** The library would send a date in the process's time zone, which a column without one would keep. */
function inUtc(value: unknown): unknown {
  if (!(value instanceof Date)) return value
  const year = value.getUTCFullYear()
  const rest = ExactDate.textOf(value)
    .replace(/^[+-]?\d+/, '')
    .replace('Z', '+00:00')
  return `${String(year < 1 ? 1 - year : year).padStart(4, '0')}${rest}${year < 1 ? ' BC' : ''}`
}

function mapItems(value: unknown, map: (item: unknown) => unknown): unknown {
  return Array.isArray(value) ? value.map((item) => mapItems(item, map)) : map(value)
}
