import type { ColumnType, QueryResult } from '../../../base/model/load.ts'
import { copiedDates, ExactDate } from './exact-date.ts'
import { ColumnValue, hasFields } from './value-text.ts'

/** The objects of a data layer may refer to each other in a circle. */
const MAX_DEPTH = 4

/**
 * Marks each value in the answers of `find` with the type of its column. A load may rename and regroup
 * what its queries return, so a value is recognized by itself, and then by its name.
 */
export function withColumnTypes(
  answers: readonly unknown[],
  results: readonly QueryResult[],
): readonly unknown[] {
  if (results.every(({ types }) => types.size === 0)) return answers
  const columnsOf = columnsByValue(results)
  const mark = (value: unknown, name: string, depth: number): unknown => {
    const columns = columnsOf.get(value)
    const type = columns?.has(name)
      ? columns.get(name)
      : [...(columns?.values() ?? [])].find(Boolean)
    // A document that is the whole answer must keep its fields.
    if (type && (depth > 0 || !hasFields(value))) return new ColumnValue(value, type)
    if (depth === MAX_DEPTH || !hasFields(value) || hasGetters(value)) return value
    if (Array.isArray(value)) return value.map((item) => mark(item, '', depth + 1))
    const fields = Object.entries(value).map(([key, one]) => [key, mark(one, key, depth + 1)])
    return Object.fromEntries(fields)
  }
  return answers.map((answer) => (answer === null ? answer : mark(answer, '', 0)))
}

/** Adds to `copiedDates` those that `write` or `find` has returned. */
export function noteCopiedDates(returned: unknown, results: readonly QueryResult[]): void {
  const dates = datesIn(returned)
  if (dates.length === 0) return
  const read = new Set(results.flatMap(({ rows }) => datesIn(rows)))
  const exactMs = new Set([...read].filter((date) => date instanceof ExactDate).map(Number))
  if (exactMs.size === 0) return
  for (const date of dates) {
    const isCopy = !read.has(date) && !(date instanceof ExactDate) && exactMs.has(date.getTime())
    if (isCopy) copiedDates.add(date)
  }
}

function datesIn(value: unknown, depth: number = 0, dates: Date[] = []): Date[] {
  if (value instanceof Date) dates.push(value)
  else if (depth < MAX_DEPTH && hasFields(value))
    for (const one of Object.values(value)) datesIn(one, depth + 1, dates)
  return dates
}

type Columns = Map<string, ColumnType | undefined>

function columnsByValue(results: readonly QueryResult[]): Map<unknown, Columns> {
  const columnsOf = new Map<unknown, Columns>()
  for (const { rows, types } of results) {
    for (const [name, value] of rows.flatMap((row) => Object.entries(row))) {
      const columns: Columns = columnsOf.get(value) ?? new Map()
      columnsOf.set(value, columns.set(name, columns.get(name) ?? types.get(name)))
    }
  }
  return columnsOf
}

/** A copy would lack them. */
function hasGetters(value: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(value)
  if (prototype === null || prototype === Object.prototype || prototype === Array.prototype)
    return false
  const properties = Object.values(Object.getOwnPropertyDescriptors(prototype))
  return properties.some((property) => 'get' in property) || hasGetters(prototype)
}
