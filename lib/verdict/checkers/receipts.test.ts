import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { checkDurability } from './durability.ts'
import { alteredSentences } from './missed-receipts.ts'
import { otherRowsIn, withoutReusedReceipts } from './receipts.ts'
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
  [
    'is missed',
    [read(5, ['x']), read(9, [], ['x'])],
    'false',
    /lost\. The first has the receipt \{"id":7\}/,
  ],
  ['is missed, and then forgotten', [read(5, [], ['x']), read(9, [])], 'false', /lost/],
  ['is missed for a while', [read(5, [], ['x']), read(7, []), read(9, ['x'])], 'false', /Stale/],
  ['is never looked for', [read(9, [])], 'unknown', /never looked for/],
  ['is not looked for at the end', [read(5, ['x']), read(9, [])], 'unknown', /No last read/],
  [
    'is given again in another set',
    [read(2, ['x']), write(5, 'y', '{"id":7}', 'l'), read(9, ['x']), read(9, ['y'], [], 'l')],
    'false',
    /^1 of 2 /,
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

/** The writes with one receipt that count as lost. Each has its id, its times, and its server. */
function reusedOf(
  writes: readonly (readonly [string, number, number, string?])[],
  { uncertaintyNs = 0, firstServers = ['one'] } = {},
): (string | undefined)[] {
  const first = Array.from({ length: 50 }, (_, at) => ({
    ...write(-100 + at, `f${at}`, `${at}`),
    coordinator: firstServers[at % firstServers.length]!,
  }))
  const equal = writes.map(([value, sentNs, doneNs, coordinator = 'one']) =>
    record({ kind: 'insert', value, sentNs, doneNs, coordinator, receipt: '"same"' }),
  )
  const all = [...equal, ...first]
  const corrected = all.map(withoutReusedReceipts(all, uncertaintyNs))
  return corrected.filter(({ reused }) => reused).map(({ value }) => value)
}

test('equal receipts of writes that overlapped prove no loss', () => {
  const x = ['x', 0, 10] as const
  expect(reusedOf([x, ['y', 10, 20]])).toEqual([])
  expect(reusedOf([x, ['y', 11, 20]])).toEqual(['x'])
  expect(reusedOf([x, ['y', 14, 20]], { uncertaintyNs: 2 })).toEqual([])
  expect(reusedOf([x, ['y', 15, 20]], { uncertaintyNs: 2 })).toEqual(['x'])
})

test('a slow write that overlaps two others hides no loss between them', () => {
  expect(
    reusedOf([
      ['x', 0, 10],
      ['slow', 5, 30],
      ['z', 20, 31],
    ]),
  ).toEqual(['x'])
})

test('equal receipts of two primaries prove a loss even if they overlapped', () => {
  const writes = [
    ['x', 0, 10, 'one'],
    ['y', 5, 20, 'two'],
  ] as const
  expect(reusedOf(writes)).toEqual(['x'])
  expect(reusedOf(writes, { firstServers: ['one', 'two'] })).toEqual([])
})

const ROW = {
  value: 'x',
  row: '{ a: 1 }',
  differences: [{ field: 'a', given: '1.2', stored: '1' }],
}
const ALTERED = { ...read(5, ['x']), otherRows: [{ ...ROW, isAltered: true as const }] }
const check = (...history: OperationRecord[]) => checkDurability(history, { clockUncertaintyNs: 0 })

test('an altered row is no loss and no pass, and the verdict names its field', () => {
  expect(check(X, ALTERED)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/trimmed or rounded 1 write, .* a is 1, not 1\.2\./),
    evidence: { altered: 1, counts: { lost: 0 } },
    missed: [{ write: X, isLost: false, other: ROW }],
  })
})

test('an altered row that then goes is lost', () => {
  expect(check(read(9, [], ['x']), X, ALTERED)).toMatchObject({
    verdict: 'false',
    missed: [{ isLost: true, other: undefined }],
  })
})

test('a lost write comes first, with the row that find has last returned for it', () => {
  const y = write(2, 'y', '8')
  const reused = { ...ROW, value: 'y', row: 'last' }
  const early = { ...read(4, ['x'], ['y']), otherRows: [{ ...reused, row: 'early' }] }
  const last = { ...ALTERED, missed: ['y'], otherRows: [...ALTERED.otherRows, reused] }
  const { missed, summary } = check(X, y, last, early)
  expect(missed).toMatchObject([{ write: y, other: reused }, { write: X }])
  expect(summary).toMatch(/^1 of 2 acknowledged writes was lost\. The first has the receipt 8,/)
})

test('a write that was found again is not among the missed ones', () => {
  expect(check(X, { ...read(5, [], ['x']), otherRows: [ROW] }, read(9, ['x'])).missed).toEqual([])
})

test('the errors of the last reads are told', () => {
  const error = 'your find threw "order 7 not found" at strict.load.ts:6'
  const failed = record({ kind: 'read-set', sentNs: 9, doneNs: 10, outcome: 'info', error })
  const answered = { ...read(9, [], [], 'other'), process: 'b' }
  expect(check(X, failed, answered).summary).toContain(
    `may not show. The clients' most common errors: 1 × ${error}.`,
  )
  expect(check(X, failed, { ...read(9, ['x']), process: 'b' }).verdict).toBe('true')
})

test('a pass says how many writes shared a receipt', () => {
  const twin = write(0, 'y', '{"id":7}')
  expect(check(X, twin, read(9, ['x', 'y'])).summary).toMatch(/^All 2 .* 1 got the same receipt/)
  expect(check(X, read(9, ['x'])).summary).toMatch(/1 reads\.$/)
})

test.for([`"${'x'.repeat(100)}"`, '{"at":{"$date":"2027"}}'])(
  '%s is left to the table',
  (receipt) => {
    const { summary } = check(write(0, 'x', receipt), read(9, [], ['x']))
    expect(summary).toMatch(/^1 of 1 acknowledged writes was lost\. The first was acknowledged in/)
  },
)

test('a write whose receipt was given again is lost for that reason, though its row shows', () => {
  const history = [X, write(5, 'y', '{"id":7}'), read(9, ['x', 'y'])]
  expect(check(...history.map(withoutReusedReceipts(history))).evidence.details).toEqual([
    expect.stringMatching(/^Receipt \{"id":7\}, .* was given to a later write too\.$/),
  ])
})

test('the first lost write is the one that was acknowledged first', () => {
  const { missed, summary } = check(write(2, 'y', '8'), X, read(9, [], ['x', 'y']))
  expect(missed.map((one) => one.write.value)).toEqual(['x', 'y'])
  expect(summary).toContain('The first has the receipt {"id":7}')
})

test("a lost write does not count as altered, even if another write's row is in its place", () => {
  const { verdict, evidence, missed } = check(X, { ...read(5, [], ['x']), otherRows: [ROW] })
  expect([verdict, evidence.altered, alteredSentences(missed)]).toEqual(['false', undefined, []])
})

test('the verdict counts the altered rows', () => {
  const otherRows = ['x', 'y'].map((value) => ({ ...ROW, value, isAltered: true as const }))
  expect(check(X, write(2, 'y', '8'), { ...read(5, ['x', 'y']), otherRows }).summary).toContain(
    'rounded 2 writes, so that find did not return their receipts.',
  )
})

test('the search for other rows does not sort a whole history', () => {
  const other = Object.defineProperty(read(9, []), 'sentNs', { get: () => expect.unreachable() })
  expect([...otherRowsIn([other, ALTERED]).keys()]).toEqual(['x'])
})
