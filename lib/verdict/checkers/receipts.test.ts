import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { checkDurability } from './durability.ts'
import { withoutReusedReceipts } from './receipts.ts'
import { checkStaleness } from './staleness.ts'
import { found, record } from './testing/records.ts'

const write = (at: number, value: string, receipt: string, key = 'k'): OperationRecord =>
  record({ kind: 'insert', sentNs: at, doneNs: at + 1, key, value, receipt })
const read = (at: number, shown: string[], missed: string[] = [], key = 'k'): OperationRecord =>
  record({ kind: 'read-set', sentNs: at, doneNs: at + 1, key, found: found(...shown), missed })
const latest = (one: OperationRecord): OperationRecord => ({ ...one, latest: true })
const X = write(0, 'x', '{"id":7}')

test.for<[string, OperationRecord[], string, RegExp]>([
  ['was not known to an early read', [read(5, []), read(9, ['x'])], 'true', /All 1/],
  ['is missed', [read(5, ['x']), read(9, [], ['x'])], 'false', /lost: Receipt \{"id":7\}/],
  ['is missed, and then forgotten', [read(5, [], ['x']), read(9, [])], 'false', /lost/],
  ['is missed for a while', [read(5, [], ['x']), read(7, []), read(9, ['x'])], 'false', /Stale/],
  ['is never looked for', [read(9, [])], 'unknown', /never looked for/],
  ['is not looked for at the end', [read(5, ['x']), read(9, [])], 'unknown', /No last read/],
  [
    'is given again in another set',
    [read(2, ['x']), write(5, 'y', '{"id":7}', 'l'), read(9, ['x']), read(9, ['y'], [], 'l')],
    'false',
    /^1 of 2 .* given to a later write too/,
  ],
  [
    'is given three times',
    [write(6, 'z', '{"id":7}'), write(3, 'y', '{"id":7}'), read(9, ['x', 'y', 'z'])],
    'false',
    /^2 of 3/,
  ],
])('a receipt that %s', ([, later, verdict, summary]) => {
  const history = [X, ...later]
  expect(
    checkDurability(history.map(withoutReusedReceipts(history)), { clockUncertaintyNs: 0 }),
  ).toMatchObject({ verdict, summary: expect.stringMatching(summary) })
})

test('a replica is behind only by the receipts that it was asked for', () => {
  const history = [X, read(3, []), read(5, [], ['x']), read(9, ['x'])]
  expect(checkStaleness(history, { clockUncertaintyNs: 0 }).summary).toMatch(/^1 of 3 reads/)
})

test('a replica that lags loses no receipt', () => {
  const history = [X, latest(read(3, [])), read(5, [], ['x']), latest(read(9, ['x']))]
  expect(checkDurability(history, { clockUncertaintyNs: 0, readsMayLag: true }).verdict).toBe(
    'true',
  )
})

test('a read still misses its other receipts if one is given again', () => {
  const last = read(9, ['x', 'y'], ['z'])
  const corrected = withoutReusedReceipts([X, write(5, 'y', '{"id":7}'), last])(last)
  expect(corrected).toMatchObject({ found: found('y'), missed: ['z', 'x'] })
})

test('without a reused receipt, the ids of a read are not searched', () => {
  const unread = Object.defineProperty(read(9, []), 'found', { get: () => expect.unreachable() })
  expect(Object.is(withoutReusedReceipts([X])(unread), unread)).toBe(true)
})
