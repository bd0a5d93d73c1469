import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { BackgroundLog } from './remote/background-log.ts'
import { ClockMap } from './remote/clock-map.ts'
import { packedRowsSchema, packRows } from './packed-rows.ts'

const sent = { process: 'l-a', zone: 'a', key: 'l-7', background: true, outcome: 'ok' } as const
const times = { dueNs: 1_234_567, sentNs: 1_236_567, doneNs: 6_001_234_567 }
const insert = (index: number, more: Partial<OperationRecord> = {}): OperationRecord => ({
  ...sent,
  ...times,
  index,
  kind: 'insert',
  value: `l-a-${index}`,
  ...more,
})
const read = (values: string[], more: Partial<OperationRecord> = {}): OperationRecord => ({
  ...sent,
  ...times,
  index: 1,
  kind: 'read-set',
  found: values.map((value) => ({ value })),
  ...more,
})

function throughLog(records: readonly OperationRecord[], clocks = new ClockMap()) {
  using log = new BackgroundLog()
  const rows = packedRowsSchema.parse(JSON.parse(JSON.stringify(packRows(records))))
  log.add(rows, { pod: 'a', clocks, incarnation: 1, startClockNs: 1e9 })
  return log.blocks.flatMap((block) => Array.from(log.setsIn(block, 5e9)))
}

test.for<[string, OperationRecord, boolean]>([
  ['a write that was taken over', insert(2 ** 32 - 1, { forZone: 'b', coordinator: 'x' }), false],
  ['an error', insert(0, { outcome: 'fail', error: 'zu groß', warning: 'slow' }), false],
  ['a receipt', insert(3, { receipt: '{"id":1}' }), true],
  ['no ids', read([], { latest: true }), false],
  [
    'ids that repeat',
    read(['l-a-0', 'l-a-0', 'l-a-9', 'l-a-18', 'l-a-18', 'l-b-4294967295']),
    false,
  ],
  ['an id with a leading zero', read(['l-a-1', 'l-a-01']), true],
  ['an id that is too large', read(['l-a-4294967296']), true],
  ['a value that is no id', read(['', '17']), true],
  ['missed receipts', read(['l-a-1'], { missed: ['l-a-2'] }), true],
])('a row keeps %s', ([, record, isSpecial]) => {
  const before = [insert(5), read(['l-a-5'])].map((one) => Object.assign(one, { key: 'l-6' }))
  const [, set] = throughLog([...before, record])
  expect([set?.records(), set?.isSpecial]).toEqual([[record], isSpecial])
})

test('reads whose rows end alike have other ids if their senders differ', () => {
  const [set] = throughLog([read(['l-a-5']), read(['l-a-5']), read(['l-b-5']), read(['l-b-6'])])
  expect(set?.reads.map(({ found }) => found)).toEqual([[5], [5], [2 ** 32 + 5], [2 ** 32 + 6]])
})

test('blocks that outgrow their pages come back whole', () => {
  const records = Array.from({ length: 900 }, (_, at) =>
    insert(at, { key: `l-${400 * (at % 3)}`, error: 'x'.repeat(at % 50) }),
  )
  const back = throughLog(records).flatMap((set) => set.records())
  expect(back.toSorted((a, b) => a.index - b.index)).toEqual(records)
})

test("rows get the times of the run's clock, also if their own has drifted", () => {
  const clocks = new ClockMap()
  for (const [clockNs, runNs] of [
    [2e9, 7e9],
    [4e9, 9.1e9],
    [6e9, 11e9],
  ] as const)
    clocks.add([{ incarnation: 1, clockNs, runNs, uncertaintyNs: 0 }])
  const timesNs = [0, 2e9, 2.5e9, 9e9, 3e9, 4e9, 0.5e9]
  const [set] = throughLog(
    timesNs.map((ns, at) => insert(at, { dueNs: ns, sentNs: ns, doneNs: ns })),
    clocks,
  )
  const expected = timesNs.map((ns) => Math.round(clocks.toRun(1, ns + 1e9).runNs - 5e9))
  expect(set?.acknowledgedNs).toEqual(Float64Array.from(expected))
})
