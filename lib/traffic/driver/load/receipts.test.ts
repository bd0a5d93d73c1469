import { expect, test } from 'vitest'
import type { Receipt } from '../../../base/model/load.ts'
import { parseReceipt, receiptText } from './receipt-text.ts'
import { madeUpLike, matchAnswers } from './receipts.ts'

test.for<[Receipt, unknown, unknown]>([
  [0, { id: '0' }, { id: 0, more: 1 }],
  [2n ** 60n, '1152921504606846976', '1152921504606846977'],
  ['a "b"', { name: 'a "b"' }, 'a b'],
  [[7, 'x'], { id: 7, ref: 'x' }, ['x', 7]],
  [
    { id: 7, ref: 'x' },
    { ref: 'x', id: '7', more: 1 },
    { id: 7, ref: 'y' },
  ],
  [{ id: 7, note: null }, { id: 7, note: null }, { id: 7 }],
  [{ cart: { a: 1, b: [2] } }, { cart: { b: [2], a: 1 } }, { cart: { a: 1, b: [3] } }],
  [{ at: new Date(5) }, { at: '1970-01-01T00:00:00.005Z' }, { at: new Date(6) }],
  [Buffer.from([255]), { id: Buffer.from([255]) }, Buffer.from([254])],
])('the receipt %o keeps its type, and is told from others', ([receipt, same, other]) => {
  expect(parseReceipt(receiptText(receipt))).toEqual(receipt)
  const answers = [receipt, same, other, madeUpLike(receipt).at(-1)?.[0]]
  expect(matchAnswers(['first', receipt], answers)).toEqual([1, 1, -1, -1])
})

test.for([
  ['7532400000000000001', /^7532\d{15}$/],
  ['2027-01-03 08:00:00+00', /^1027-01-03 08:00:00\+00$/],
  [2_000_000_000, /^-2000000001$/],
] as const)('a receipt that is made up from %s may fit the same column', ([receipt, fitting]) => {
  expect(madeUpLike(receipt).flat().map(String)).toContainEqual(expect.stringMatching(fitting))
})

test.for([undefined, null, NaN, { id: undefined }, { id: Promise.resolve(1) }])(
  '%o is no receipt',
  (value) => {
    expect(() => receiptText(value)).toThrow(/receipt/)
  },
)
