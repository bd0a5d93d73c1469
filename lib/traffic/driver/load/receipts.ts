import type { Receipt } from '../../../base/model/load.ts'
import { hasFields, textOf } from './value-text.ts'

/**
 * For each answer of `find`, the position of the receipt that it stands for, or -1. An answer may have
 * more fields than its receipt. Values are compared as text, because libraries return some numbers so.
 */
export function matchAnswers(receipts: readonly Receipt[], answers: readonly unknown[]): number[] {
  const shapes = new Map<string, { fields: string[]; positions: Map<string, number> }>()
  for (const [at, receipt] of receipts.entries()) {
    const fields = hasFields(receipt) && !Array.isArray(receipt) ? Object.keys(receipt) : []
    const name = fields.join()
    const shape = shapes.get(name) ?? { fields, positions: new Map<string, number>() }
    shape.positions.set(keyOf(receipt, fields), at)
    shapes.set(name, shape)
  }
  // A receipt with more fields says more, so it goes first.
  const inOrder = [...shapes.values()].toSorted((a, b) => b.fields.length - a.fields.length)
  return answers.map((answer) => {
    for (const { fields, positions } of inOrder) {
      const at = positions.get(keyOf(answer, fields))
      if (at !== undefined) return at
    }
    return -1
  })
}

/**
 * Receipts that no write has given. Each differs from this one in a single value. There is a list for
 * each value, whose later entries are for a column that the earlier ones don't fit.
 */
export function madeUpLike(value: unknown): unknown[][] {
  if (Array.isArray(value)) {
    return value.flatMap((item, at) =>
      madeUpLike(item).map((others) => others.map((other) => value.with(at, other))),
    )
  }
  if (!hasFields(value)) return [otherValues(value)]
  return Object.entries(value).flatMap(([name, one]) =>
    madeUpLike(one).map((others) =>
      others.map((other) => Object.assign({}, value, { [name]: other })),
    ),
  )
}

function otherValues(value: unknown): unknown[] {
  if (typeof value === 'number') return [value + 987_654_321, -value - 1]
  if (typeof value === 'bigint') return [value + 987_654_321n, -value - 1n]
  if (value instanceof Date)
    return [new Date(value.getTime() + 1e12), new Date(value.getTime() - 1e11)]
  if (value instanceof Uint8Array) return [Buffer.from([...value, 1]), value.map((byte) => ~byte)]
  if (typeof value !== 'string') return []
  // Libraries return large numbers as text.
  if (/^-?\d+$/.test(value)) return otherValues(BigInt(value)).map(String)
  // A UUID must stay one, and so must a time or an address.
  return [
    /^[\da-f]{8}-/i.test(value) ? `fedcba98${value.slice(8)}` : `${value}987654321`,
    value.replace(/\d/, (digit) => (digit === '1' ? '2' : '1')),
  ]
}

/** Without fields, a row counts by its columns in their order. */
function keyOf(value: unknown, fields: readonly string[]): string {
  if (!hasFields(value)) return textOf(value)
  const values = fields.length > 0 ? fields.map((name) => value[name]) : Object.values(value)
  return values.map(textOf).join('\0')
}
