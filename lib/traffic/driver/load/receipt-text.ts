import { isTypedArray } from 'node:util/types'
import type { Receipt } from '../../../base/model/load.ts'
import { hideSecrets, isSecretField, REDACTED } from '../../../base/std/known-secrets.ts'
import { copiedDates, parseTime } from './exact-date.ts'
import { opaqueKindOf, textOf } from './value-text.ts'

/** A team's own field with such a name gets one more `$` in the JSON. */
const TAG = /^\$+(?:bigint|date|hex|number)$/

/**
 * A receipt as JSON. A date, a bigint and bytes keep their types, because `find` binds them as parameters.
 *
 * @throws TypeError if it can't prove a write
 */
export function receiptText(receipt: unknown): string {
  if (receipt === null || receipt === undefined) {
    throw new TypeError(`It returned ${receipt} in place of a receipt.`)
  }
  return JSON.stringify(toJson(receipt, ''))
}

function toJson(value: unknown, name: string): unknown {
  const forName = name && ` for ${name}`
  if (value === undefined || value instanceof Promise || Number.isNaN(value))
    throw new TypeError(`Its receipt has no value${forName}.`)
  const kind = opaqueKindOf(value)
  if (kind !== undefined) {
    throw new TypeError(
      `Its receipt has ${kind}${forName}, which JSON can't keep. Use lists and plain objects.`,
    )
  }
  if (typeof value === 'bigint') return { $bigint: String(value) }
  if (value === Infinity || value === -Infinity) return { $number: String(value) }
  if (typeof value !== 'object' || value === null) return value
  if (value instanceof Date)
    return { $date: textOf(value), ...(copiedDates.has(value) && { isCopy: true }) }
  if (value instanceof Uint8Array) return { $hex: textOf(value) }
  // The package `long`, which client libraries use, has no `toJSON`.
  if ('__isLong__' in value) return textOf(value)
  if ('toJSON' in value && typeof value.toJSON === 'function') return toJson(value.toJSON(), name)
  if (Array.isArray(value) || isTypedArray(value))
    return Array.from<unknown, unknown>(value, (item, at) => toJson(item, String(at)))
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [TAG.test(key) ? `$${key}` : key, toJson(one, key)]),
  )
}

/** The JSON of a receipt without the known secrets, and without the values of fields such as `password`. */
export function redactReceipt(text: string): string {
  return JSON.stringify(JSON.parse(text), (name, value: unknown) => {
    if (isSecretField(name)) return REDACTED
    return typeof value === 'string' && !TAG.test(name) ? hideSecrets(value) : value
  })
}

export function parseReceipt(text: string): Receipt {
  if (!text.includes('"$')) return JSON.parse(text)
  return JSON.parse(text, (_name, value: unknown) => {
    const fields: Record<string, unknown> = Object(value)
    const { $bigint, $date, $hex, $number } = fields
    if (typeof $bigint === 'string') return BigInt($bigint)
    if (typeof $date === 'string') {
      const date = parseTime($date) ?? new Date($date)
      if (fields['isCopy'] === true) copiedDates.add(date)
      return date
    }
    if (typeof $hex === 'string') return Buffer.from($hex, 'hex')
    if (typeof $number === 'string') return Number($number)
    if (typeof value !== 'object' || !Object.keys(fields).some((key) => TAG.test(key))) return value
    return Object.fromEntries(
      Object.entries(fields).map(([key, one]) => [TAG.test(key) ? key.slice(1) : key, one]),
    )
  })
}
