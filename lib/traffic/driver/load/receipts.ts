import type { Receipt } from '../../../base/model/load.ts'
import { namesIn, valuesOf } from './receipt-fields.ts'
import { hasFields, isSameValue, textOf } from './value-text.ts'

interface Shape {
  readonly names: readonly string[]
  readonly positions: Map<string, number>
}

/**
 * Finds the receipt that an answer of `find` stands for. An answer may have more fields than its receipt.
 */
export class ReceiptIndex {
  /** A receipt with more fields says more, so its shape comes first. */
  #shapes: Shape[] = []
  readonly #receipts: { readonly names: readonly string[]; readonly values: unknown[] }[] = []

  add(receipt: Receipt): void {
    const names = namesIn(receipt)
    let shape = this.#shapes.find((known) => isSameList(known.names, names))
    if (!shape) {
      shape = { names, positions: new Map() }
      this.#shapes = [...this.#shapes, shape].toSorted((a, b) => b.names.length - a.names.length)
    }
    const values = valuesOf(receipt, names)
    shape.positions.set(keyOf(values), this.#receipts.length)
    this.#receipts.push({ names: shape.names, values })
  }

  /** @returns -1 if it matches none */
  positionOf(answer: unknown): number {
    for (const { names, positions } of this.#shapes) {
      const stored = valuesOf(answer, names)
      const at = positions.get(keyOf(stored))
      // NULL has the same text as 'null'.
      if (at !== undefined && this.#matches(at, stored)) return at
    }
    // A column may spell a value in another way, as 9.50 for 9.5.
    for (const { names } of this.#shapes) {
      const stored = valuesOf(answer, names)
      const at = this.#receipts.findIndex(
        (one, i) => one.names === names && this.#matches(i, stored),
      )
      if (at !== -1) return at
    }
    return -1
  }

  #matches(at: number, stored: readonly unknown[]): boolean {
    const { values = [] } = this.#receipts[at] ?? {}
    return values.length === stored.length && values.every((one, i) => isSameValue(one, stored[i]))
  }
}

/** For each answer of `find`, the position of the receipt that it stands for, or -1. */
export function matchAnswers(receipts: readonly Receipt[], answers: readonly unknown[]): number[] {
  const index = new ReceiptIndex()
  for (const receipt of receipts) index.add(receipt)
  return answers.map((answer) => index.positionOf(answer))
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

function isSameList(first: readonly string[], second: readonly string[]): boolean {
  return first.length === second.length && first.every((name, at) => name === second[at])
}

function keyOf(values: readonly unknown[]): string {
  return values.length === 1 ? textOf(values[0]) : values.map(textOf).join('\0')
}
