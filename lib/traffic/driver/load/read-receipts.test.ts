import { expect, test } from 'vitest'
import type { Receipt } from '../../../base/model/load.ts'
import { LoadCall } from './load-call.ts'
import { readReceipts } from './read-receipts.ts'
import { ReceiptBook } from './receipt-book.ts'
import { receiptText } from './receipt-text.ts'
import { ColumnValue, isSameNumber } from './value-text.ts'

/** Reads a set whose writes w0, w1 and so on have these receipts. */
function read(receipts: Receipt[], rows: object[], book = new ReceiptBook()) {
  for (const [at, one] of receipts.entries())
    book.add({ key: 's', value: `w${at}`, receipt: receiptText(one) })
  const channel = { query: async () => ({ rows, types: new Map() }), isOutage: () => false }
  return readReceipts(
    { write: async () => 0, find: ({ query }) => query('') },
    book,
    's',
    () => new LoadCall(channel, { seed: '' }),
  )
}

test('a trimmed row stands beside its receipt, and is not missed', async () => {
  const receipts = ['Ada ', 'Ada', 'Ada '].map((holder, id) => ({ id, holder }))
  const rows = [2, 1].map((id) => ({ id, holder: 'Ada', price: 5 }))
  expect(await read(receipts, rows)).toEqual({
    outcome: 'ok',
    found: [{ value: 'w1' }, { value: 'w2' }],
    missed: ['w0'],
    otherRows: [
      {
        value: 'w2',
        row: '{ id: 2, holder: "Ada" }',
        differences: [{ field: 'holder', given: '"Ada "', stored: '"Ada"' }],
        isAltered: true,
      },
    ],
  })
})

test('a row with a reused id stands beside the receipt with that id, which is missed', async () => {
  const receipts = [7, 8, 9].map((id) => ({ id, shop: id === 7 ? 'b' : 'a', ref: `r${id}` }))
  const { missed, otherRows } = await read(receipts, [{ id: 7, shop: 'a', ref: 'new' }])
  expect(missed).toEqual(['w0', 'w1', 'w2'])
  expect(otherRows).toEqual([
    {
      value: 'w0',
      row: '{ id: 7, shop: "a", ref: "new" }',
      differences: [
        { field: 'shop', given: '"b"', stored: '"a"' },
        { field: 'ref', given: '"r7"', stored: '"new"' },
      ],
    },
  ])
})

test("a row that looks rounded is a loss once it is known to be another write's", async () => {
  const [book, lost, row] = [new ReceiptBook(), { id: 7, price: 9.95 }, { id: 7, price: 10 }]
  expect(await read([lost], [row], book)).toMatchObject({ missed: [] })
  book.add({ key: 'later', value: 'x', receipt: receiptText(row) })
  for (const knowing of [book, new ReceiptBook()]) {
    knowing.add({ key: 'later', value: 'x', receipt: receiptText(row) })
    expect(await read([lost], [row], knowing)).toMatchObject({ found: [], missed: ['w0'] })
  }
})

test.for<[Receipt[], object, string, object]>([
  [['left', 'straße-7', 'right'], { id: 'stra?e-7' }, 'w1', { field: 'receipt' }],
  [[[1, 'x']], { id: 1, ref: 'y' }, 'w0', { field: 'value 2', stored: '"y"' }],
  [[7], { id: 7, cents: 995 }, 'w0', { field: 'cents', given: 'missing' }],
  [[{ id: 7, ref: 'x' }], { id: 7 }, 'w0', { field: 'ref', stored: 'missing' }],
])('among %j, the row %j is shown beside %s', async ([receipts, row, value, difference]) => {
  const { otherRows, missed } = await read(receipts, [row])
  expect(otherRows).toMatchObject([{ value, differences: [difference] }])
  expect(missed).toContain(value)
})

test('a row too many changes nothing', async () => {
  const rows = [{ id: 'a' }, { id: 'a ' }]
  expect(await read(['a'], rows)).toEqual({ outcome: 'ok', found: [{ value: 'w0' }], missed: [] })
})

test('a value that its column spells in another way is found, and never named as a difference', async () => {
  const price = new ColumnValue('9.50', isSameNumber)
  const rows = [
    { id: 0, price, holder: 'Ada' },
    { id: 1, price, holder: 'Ada' },
  ]
  const receipts = ['Ada', 'Ada '].map((holder, id) => ({ id, price: 9.5, holder }))
  expect(await read(receipts, rows)).toMatchObject({
    found: { length: 2 },
    otherRows: [{ value: 'w1', differences: [{ field: 'holder' }], isAltered: true }],
  })
})
