import type { Receipt } from '../../../base/model/load.ts'
import { textOf } from './value-text.ts'

/**
 * A receipt as JSON. A date, a bigint and bytes keep their types, because `find` binds them as parameters.
 *
 * @throws TypeError if it can't prove a write
 */
export function receiptText(receipt: unknown): string {
  if (receipt === null || receipt === undefined) {
    throw new TypeError(`It returned ${receipt} in place of a receipt.`)
  }
  return JSON.stringify(receipt, function (this: Record<string, unknown>, name, json: unknown) {
    const value = this[name]
    if (value === undefined || value instanceof Promise || Number.isNaN(value)) {
      throw new TypeError(`Its receipt has no value${name && ` for ${name}`}.`)
    }
    if (typeof value === 'bigint') return { $bigint: String(value) }
    if (value instanceof Date) return { $date: json }
    return value instanceof Uint8Array ? { $hex: textOf(value) } : json
  })
}

export function parseReceipt(text: string): Receipt {
  if (!text.includes('{"$')) return JSON.parse(text)
  return JSON.parse(text, (_name, value: unknown) => {
    const { $bigint, $date, $hex }: Record<string, unknown> = Object(value)
    if (typeof $bigint === 'string') return BigInt($bigint)
    if (typeof $date === 'string') return new Date($date)
    return typeof $hex === 'string' ? Buffer.from($hex, 'hex') : value
  })
}
