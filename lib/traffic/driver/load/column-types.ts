/** The types from which a driver describes the columns of its answers. */
import type { ColumnType } from '../../../base/model/load.ts'
import { hasFields, haveSameFields, isSameNumber, isSameValue, textOf } from './value-text.ts'

export { isSameTime as timeType } from './value-text.ts'

/** Also for a boolean, which some databases store as 0 or 1. */
export const numberType: ColumnType = (given, stored) =>
  isSameNumber(asNumber(given), asNumber(stored))

const asNumber = (value: unknown): unknown => (typeof value === 'boolean' ? Number(value) : value)

export const bitsType: ColumnType = (given, stored) =>
  stored instanceof Uint8Array && numberType(given, BigInt(`0x0${textOf(stored)}`))

/** With 32 bits, 0.1 is 0.10000000149. A number with more digits than those bits hold was rounded. */
export const floatType: ColumnType = (given, stored) => {
  if (typeof stored !== 'number' || !isSameNumber(given, given)) return false
  const [number, exact] = [Number(given), Math.fround(stored)]
  if (Math.fround(number) !== exact) return false
  const spellings = Array.from({ length: 9 }, (_, at) => Number(exact.toPrecision(at + 1)))
  return number === exact || spellings.includes(number) || number === stored
}

export const timeOfDayType: ColumnType = textType((text) =>
  text
    .replace(/^(\d+:\d\d)$/, '$1:00')
    .replace(/^(-?)0(?=\d)/, '$1')
    .replace(/(\.\d*[1-9])0+$|\.0*$/, '$1'),
)

export const uuidType: ColumnType = textType((text) => text.toLowerCase().replaceAll('-', ''))

/** For text that the database fills up with spaces. */
export const paddedType: ColumnType = textType((text) => text.replace(/ +$/, ''))

function textType(normalize: (text: string) => string): ColumnType {
  return (given, stored) =>
    typeof given === 'string' &&
    typeof stored === 'string' &&
    normalize(given) === normalize(stored)
}

/** The receipt may have the text that the write has sent. */
export const jsonType: ColumnType = (given, stored) => {
  try {
    return typeof given === 'string' && isSameValue(parseExactJson(given), stored)
  } catch {
    return false
  }
}

/** A number that JavaScript would round stays text. */
export function parseExactJson(text: string): unknown {
  return JSON.parse(text, (_name, value: unknown, context?: { readonly source?: string }) =>
    typeof value === 'number' && context?.source ? numberIfExact(context.source) : value,
  )
}

export function numberIfExact(text: string): number | string {
  return isSameNumber(Number(text), text) || !/\d/.test(text) ? Number(text) : text
}

/** For a list, a map or a record. @param typeOf gets the position or the name of each item */
export function itemsType(typeOf: (name: string) => ColumnType | undefined): ColumnType {
  return (given, stored) => haveSameFields(given, stored, (name) => orSame(typeOf(name)))
}

/** For a list whose order and repetitions the database doesn't keep. */
export function setType(itemType: ColumnType | undefined): ColumnType {
  const isSame = orSame(itemType)
  return (given, stored) =>
    Array.isArray(given) &&
    Array.isArray(stored) &&
    given.every((one) => stored.some((other) => isSame(one, other))) &&
    stored.every((other) => given.some((one) => isSame(one, other)))
}

/** For a collection that reads as null if it is empty. */
export function nullIfEmptyType(type: ColumnType): ColumnType {
  return (given, stored) =>
    stored === null ? hasFields(given) && Object.keys(given).length === 0 : type(given, stored)
}

function orSame(type: ColumnType | undefined): ColumnType {
  return (given, stored) => isSameValue(given, stored) || type?.(given, stored) === true
}
