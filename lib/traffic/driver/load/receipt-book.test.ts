import { expect, test } from 'vitest'
import { MOST_BACKGROUND_RECEIPTS, ReceiptBook } from './receipt-book.ts'

test('a book forgets only the oldest sets of the background load', () => {
  const book = new ReceiptBook()
  book.add({ key: 'logged', value: 'a', receipt: '"a"' })
  const sets = MOST_BACKGROUND_RECEIPTS / 50 + 2
  for (let at = 0; at < sets * 50; at += 1)
    book.add({ key: `set-${Math.floor(at / 50)}`, value: `${at}`, receipt: `${at}` }, true)
  const sizes = ['logged', 'set-1', 'set-2', `set-${sets - 1}`].map((key) => book.of(key).length)
  expect(sizes).toEqual([1, 0, 50, 50])
})
