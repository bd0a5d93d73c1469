import { isSecretField, REDACTED } from '../../../base/std/known-secrets.ts'
import { ColumnValue, hasFields, textOf } from './value-text.ts'

export type Field = readonly [name: string, value: unknown]

/** The names of an object's values; none for a receipt whose values count by their order. */
export function namesIn(receipt: unknown): string[] {
  return hasFields(receipt) && !Array.isArray(receipt) ? Object.keys(receipt) : []
}

/** The values of a receipt or a row. Without names, a row counts by its columns in their order. */
export function valuesOf(value: unknown, names: readonly string[]): unknown[] {
  if (!hasFields(value)) return [value]
  return names.length > 0 ? names.map((name) => value[name]) : Object.values(value)
}

/** A receipt's values, each with a name for people. */
export function fieldsOf(receipt: unknown): Field[] {
  const names = namesIn(receipt)
  const values = valuesOf(receipt, names)
  return values.map((value, at) => [
    names[at] ?? (values.length === 1 ? 'receipt' : `value ${at + 1}`),
    value,
  ])
}

/** A value for a table's cell. */
export function cellText(value: unknown): string {
  return hasFields(value) ? literalText(value) : textOf(value)
}

/** A value for a sentence. A text is in quotes, so that its spaces show. */
export function literalText(value: unknown): string {
  if (value instanceof ColumnValue) return literalText(value.value)
  if (typeof value === 'string') return JSON.stringify(value)
  if (value === undefined) return 'missing'
  if (!hasFields(value)) return textOf(value)
  if (Array.isArray(value)) return `[${value.map(literalText).join(', ')}]`
  const entries = Object.entries(value).map(([name, one]) => `${name}: ${fieldText(name, one)}`)
  return `{ ${entries.join(', ')} }`
}

/** The same for the value of a field. One such as `password` is hidden. */
export function fieldText(name: string, value: unknown): string {
  return literalText(isSecretField(name) && value !== undefined ? REDACTED : value)
}
