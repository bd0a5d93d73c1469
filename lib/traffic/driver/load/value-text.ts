import { inspect } from 'node:util'
import type { ColumnType } from '../../../base/model/load.ts'
import { copiedDates, ExactDate, parseTime } from './exact-date.ts'

/** A value in an answer of `find`, with the type of the column that it has come from. */
export class ColumnValue {
  readonly value: unknown
  readonly type: ColumnType

  constructor(value: unknown, type: ColumnType) {
    this.value = value
    this.type = type
  }

  toJSON(): unknown {
    return this.value instanceof Date ? textOf(this.value) : this.value
  }

  [inspect.custom](): unknown {
    return inspect(this.value, { breakLength: Infinity })
  }
}

/**
 * Whether a value in an answer of `find` is the one that a receipt names. Their texts can't tell:
 * '9.5' and '9.50' are one value in a column of decimals, and two in a column of text.
 */
export function isSameValue(given: unknown, stored: unknown): boolean {
  if (given === stored) return true
  if (typeof given === typeof stored && typeof given !== 'object') return false
  if (stored instanceof ColumnValue)
    return isSameValue(given, stored.value) || stored.type(given, stored.value)
  if (given === null || stored === null || given === undefined || stored === undefined) return false
  if (hasFields(given) || hasFields(stored)) return haveSameFields(given, stored, () => isSameValue)
  if (textOf(given) === textOf(stored)) return true
  if (given instanceof Date || stored instanceof Date) return isSameTime(given, stored)
  return typeof stored === 'number' && typeof given === 'string' && isSameNumber(given, stored)
}

/** Whether both are lists or both are objects, with the same value under each name. */
export function haveSameFields(
  given: unknown,
  stored: unknown,
  typeOf: (name: string) => ColumnType,
): boolean {
  if (!hasFields(given) || !hasFields(stored)) return false
  if (Array.isArray(given) !== Array.isArray(stored)) return false
  const names = Object.keys(given)
  if (names.length !== Object.keys(stored).length) return false
  return names.every((name) => typeOf(name)(given[name], stored[name]))
}

export function isSameTime(given: unknown, stored: unknown): boolean {
  // A load may call `toISOString` on one side only. It has then dropped the microseconds itself.
  if (stored instanceof ExactDate && given === stored.toISOString()) return true
  if (given instanceof ExactDate && stored === given.toISOString()) return true
  const [first, second] = [timeOf(given), timeOf(stored)]
  if (first === undefined || second === undefined) return false
  if (copiedDates.has(first) || copiedDates.has(second)) return first.getTime() === second.getTime()
  return textOf(first) === textOf(second)
}

function timeOf(value: unknown): Date | undefined {
  if (value instanceof Date) return value
  return typeof value === 'number' ? new Date(value) : parseTime(textOf(value))
}

export function isSameNumber(given: unknown, stored: unknown): boolean {
  const digits = digitsOf(given)
  return digits !== undefined && digits === digitsOf(stored)
}

/** One text for all spellings of a number, without rounding: 9.50 gives `95e-1`. */
function digitsOf(value: unknown): string | undefined {
  const match = /^(?:(-)|\+)?(?=\.?\d)(\d*)\.?(\d*)(?:e([+-]?\d+))?$/i.exec(textOf(value))
  if (!match) return undefined
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = match
  const all = `${whole}${fraction}`.replace(/^0+/, '')
  const digits = all.replace(/0+$/, '')
  if (digits === '') return '0'
  return `${sign}${digits}e${Number(exponent) - fraction.length + all.length - digits.length}`
}

/** A value as text, with all its digits. To compare a receipt with a row, use `isSameValue`. */
export function textOf(value: unknown): string {
  // oxlint-disable-next-line typescript/no-base-to-string -- It is no object.
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof ColumnValue) return textOf(value.value)
  if (value instanceof Date) return ExactDate.textOf(value)
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex')
  // oxlint-disable-next-line typescript/no-base-to-string -- It has its own.
  if ('__isLong__' in value) return String(value)
  if (!hasFields(value)) return String(JSON.parse(JSON.stringify(value)))
  const names = Object.keys(value).toSorted()
  return JSON.stringify(names.map((name) => [name, textOf(value[name])]))
}

export function hasFields(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false
  return !(value instanceof Uint8Array || 'toJSON' in value || '__isLong__' in value)
}

/** Names a value whose content JSON would drop, as in "a Map"; undefined for any other value. */
export function opaqueKindOf(value: unknown): string | undefined {
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}`
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? 'an invalid Date' : undefined
  if (!hasFields(value) || Array.isArray(value) || ArrayBuffer.isView(value)) return undefined
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1)
  if (kind === 'Object' || Object.keys(value).length > 0) return undefined
  return `${/^[AE]/.test(kind) ? 'an' : 'a'} ${kind}`
}
