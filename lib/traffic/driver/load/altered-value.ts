import { ColumnValue, hasFields, isSameValue, textOf } from './value-text.ts'

const DECIMAL = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i
const TIME = /^(?:(\d{4}-\d\d-\d\d)[ T]?)?(\d\d:\d\d(?::\d\d(?:\.\d+)?)?)?(Z|[+-]\d\d(?::\d\d)?)?$/
/** What columns keep of a time: from milliseconds to days. */
const TIME_UNITS_MS = [1, 10, 100, 1000, 60_000, 86_400_000]
/** MySQL shows so many digits of a `FLOAT`. */
const FLOAT_DIGITS = 6

/**
 * Whether a column can make the stored value of the given one, by trimming, padding, cutting off or
 * rounding it. Another write may have given the stored value too, so this proves nothing.
 */
export function mayBeStoredAs(given: unknown, stored: unknown): boolean {
  if (isSameValue(given, stored)) return true
  if (stored instanceof ColumnValue) return mayBeStoredAs(given, stored.value)
  const [from, to] = [textOf(given), textOf(stored)]
  if (stored === null || stored === undefined) return stored === null && isEmpty(given)
  if (hasFields(given) || hasFields(stored)) return hasAlteredParts(given, stored)
  if (given instanceof Uint8Array) return isCutOff(from, to) || from.padEnd(to.length, '0') === to
  if (DECIMAL.test(from) && DECIMAL.test(to)) return isRoundedNumber(from, to, stored)
  const [fromMs, toMs] = [timeMs(from), timeMs(to)]
  if (!Number.isNaN(fromMs - toMs))
    return TIME_UNITS_MS.some((unit) => toMs % unit === 0 && Math.abs(fromMs - toMs) < unit)
  return isCutOff(folded(from), folded(to)) || folded(from) === folded(to)
}

function isEmpty(value: unknown): boolean {
  return hasFields(value) ? Object.keys(value).length === 0 : textOf(value) === ''
}

function hasAlteredParts(given: unknown, stored: unknown): boolean {
  if (!hasFields(given) || !hasFields(stored)) return false
  const names = new Set([...Object.keys(given), ...Object.keys(stored)])
  return [...names].every((name) => mayBeStoredAs(given[name] ?? null, stored[name] ?? null))
}

function isCutOff(from: string, to: string): boolean {
  return to !== '' && from.startsWith(to)
}

/** An `ENUM` and a UUID come back in the letter case of their column. */
function folded(text: string): string {
  return text.trim().toLowerCase()
}

function isRoundedNumber(from: string, to: string, stored: unknown): boolean {
  const [exact, kept] = [Number(from), Number(to)]
  const isFloat = Math.fround(exact) === Math.fround(kept) || roundedTo(exact) === kept
  if (typeof stored === 'number' && isFloat) return true
  // Neighbouring ids may be one and the same double.
  if (!/[.e]/i.test(from + to)) return BigInt(from) === BigInt(to)
  const unit = 10 ** -(to.split('.')[1]?.length ?? 0)
  const dropped = Math.abs(exact) - Math.abs(kept)
  return exact * kept >= 0 && dropped < unit * 0.999_999 && -dropped <= unit * 0.500_001
}

function roundedTo(exact: number): number {
  return Number(exact.toPrecision(FLOAT_DIGITS))
}

/** @returns NaN if it is no date or time. A time without a zone counts as UTC. */
function timeMs(text: string): number {
  const [, day, time, zone = 'Z'] = TIME.exec(text) ?? []
  if ((day ?? time) === undefined) return Number.NaN
  const offset = zone.length === 3 ? `${zone}:00` : zone
  return Date.parse(`${day ?? '1970-01-01'}T${time ?? '00:00'}${offset}`)
}
