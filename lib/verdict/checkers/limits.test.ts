import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { zonesFor } from '../judge/carried.ts'
import type { DowntimeScope } from '../judge/downtime.ts'
import { MAY_BE_HIDDEN } from '../judge/own-trouble.ts'
import { S } from '../testing/made-up-load.ts'
import {
  FAILED,
  seconds,
  type Stretch,
  UNRECORDED,
  writeAt,
  writesIn,
} from '../testing/small-load.ts'
import { checkDowntime, checkP99, checkRate } from './limits.ts'
import { loadOf } from './testing/records.ts'

const SPAN = seconds(0, 30)
const DOWNTIME: DowntimeScope = { ...SPAN, zones: ['a'], endings: [{ ...SPAN, steadyNs: 5 * S }] }
const LOAD = { ...SPAN, zones: zonesFor(['a']) }
const DURING = { when: 'during the fault', phase: 'during' }
const BUSY = { busy: [{ of: 'host', ...SPAN }] } as const

test('Each zone with operations has its own downtime, also one that has returned', () => {
  const load = loadOf([...writesIn('a', 30), ...writesIn('b', 30, [10, 14, FAILED])])
  const scope = { ...DOWNTIME, zones: ['a', 'idle'], returned: [{ zone: 'b', healedNs: 0 }] }
  const [found] = checkDowntime(load, [scope], 'writes', 2000, { phase: 'after' })
  expect(found?.measures).toMatchObject([
    { of: 'a', phase: 'after', holds: true },
    { of: 'b', phase: 'after', holds: false },
  ])
})

test('A downtime that a busy machine may have caused is unknown, with its figure and the reason', () => {
  const load = loadOf(writesIn('a', 30, [10, 14, FAILED]), BUSY)
  const [found] = checkDowntime(load, [DOWNTIME], 'writes', 2000)
  expect(found?.verdict).toBe('unknown')
  expect(found?.text).toMatch(/^The writes had a downtime of .* no CPU time to spare/)
})

test('Short outages that keep coming break the limit, although their sum does not', () => {
  const outages = [10, 14, 18, 22, 26].map((at) => [at, at + 1, FAILED] as const)
  const [found] = checkDowntime(loadOf(writesIn('a', 30, ...outages)), [DOWNTIME], 'writes', 10_000)
  expect(found?.verdict).toBe('false')
  expect(found?.text).toMatch(/^The writes were unreliable for at least .* never became steady/)
})

test('A p99 that a busy machine may have caused is unknown, and still has its figure', () => {
  const [found] = checkP99(loadOf([writeAt(20, 300)], BUSY), LOAD, 100, DURING)
  expect(found).toMatchObject({ verdict: 'unknown', measures: [{ phase: 'during' }] })
  expect(found?.text).toMatch(/^The p99 of the 1 writes in a was 300 ms/)
})

test('A p99 is not certain if a lost client may have hidden slow writes as a failover', () => {
  const slow = writeAt(11.1, 300)
  const load = loadOf([...writesIn('a', 30, [10, 14, UNRECORDED]), slow, slow])
  const [found] = checkP99(load, { ...LOAD, failoverLimitMs: 10_000 }, 100, DURING)
  expect(found?.verdict).toBe('unknown')
  expect(found?.text).toContain(MAY_BE_HIDDEN)
})

test.for([
  { due: 60, failed: 2, facts: {}, verdict: 'true' },
  { due: 60, failed: 3, facts: {}, verdict: 'false' },
  { due: 60, failed: 2, facts: { statedRate: 4 }, verdict: 'false' },
  { due: 20, failed: 2, facts: {}, verdict: 'false' },
])(
  'Two failures may be chance, but not at a stated rate or among few operations: %j',
  ({ due, failed, facts, verdict }) => {
    const writes = Array.from({ length: due }, (_, at) =>
      writeAt(15 + at / 4, 2, at < failed ? FAILED : {}),
    )
    expect(checkRate(loadOf(writes, facts), LOAD, DURING).verdict).toBe(verdict)
  },
)

test('A load without operations is not known to be carried', () => {
  expect(checkRate(loadOf([]), LOAD, DURING)).toMatchObject({
    verdict: 'unknown',
    measures: [{ phase: 'during', value: 'not measured' }],
  })
})

test('A doubt about the load names the lost clients of writes and of reads', () => {
  const read: Partial<OperationRecord> = { kind: 'read-set', zone: 'b', ...UNRECORDED }
  const load = loadOf([writeAt(20, 2, UNRECORDED), writeAt(20, 2, read)])
  const found = checkRate(load, { ...SPAN, zones: { writes: ['a'], reads: ['b'] } }, DURING)
  expect(found.verdict).toBe('unknown')
  expect(found.text).toContain('Service in a and b was not measured')
})

test.for([
  [{ limitCores: 1 }, [], 'true'],
  [{ requestCores: 0.1 }, [], 'unknown'],
  [{ requestCores: 0.1 }, [[20, 30, FAILED]], 'false'],
] as const)(
  'On the lab, a rate with a server that has %j and the errors %j is %s',
  ([allowed, errors, verdict]) => {
    const used = { cores: 0.5, periods: 0, throttled: 0, bytes: 0 }
    const servers = [{ pod: 'db-0', zone: 'a', ...SPAN, used, ...allowed }]
    const load = loadOf(writesIn('a', 30, ...errors), { statedRate: 4, sharesCores: true, servers })
    expect(checkRate(load, LOAD, DURING).verdict).toBe(verdict)
  },
)

test.for([
  [1000, {}, 'true'],
  [500, {}, 'unknown'],
  [500, FAILED, 'false'],
] as const)(
  "A rate is proven only if a lost zone's 1,000 a second were sent: %i with %j is %s",
  ([count, more, verdict]) => {
    const background = Array.from({ length: 30 }, (_, at) => [
      { ...writeAt(at), count: 1000 },
      { ...writeAt(at, 2, more), forZone: 'b', count },
    ]).flat()
    expect(checkRate(loadOf([], { statedRate: 2000, background }), LOAD, DURING).verdict).toBe(
      verdict,
    )
  },
)

test('A downtime that a dead client hides is a lower bound, or else not measured', () => {
  const valueOf = (...errors: Stretch[]) => {
    const load = loadOf(writesIn('a', 30, [15, 22, UNRECORDED], ...errors))
    return checkDowntime(load, [DOWNTIME], 'writes', 5000)[0]?.measures
  }
  expect([valueOf(), valueOf([5, 7, FAILED])]).toEqual([
    [expect.objectContaining({ value: 'not measured' })],
    [expect.objectContaining({ value: 'at least 2.0 s' })],
  ])
  expect(valueOf()?.[0]).not.toHaveProperty('holds')
})

test('A p99 leaves out only the first outage as a failover', () => {
  const load = loadOf(writesIn('a', 90, [0, 4, FAILED], [40, 44, FAILED]))
  const scope = { ...LOAD, ...seconds(0, 90), failoverLimitMs: 10_000 }
  expect(checkP99(load, scope, 100, DURING)[0]?.verdict).toBe('false')
})

test('A p99 that was met, or that nothing has measured, needs no reason for a doubt', () => {
  const load = loadOf(writesIn('a', 30))
  const found = [SPAN, seconds(40, 70)].map(
    (span) => checkP99(load, { ...LOAD, ...span }, 100, DURING)[0],
  )
  expect(found.map((one) => one?.text)).toEqual([
    'The p99 of the 120 writes in a was 2 ms during the fault (limit: 100 ms).',
    'No writes were due during the fault, so they have no p99.',
  ])
})

test('A p99 that a busy machine may have caused names that trouble', () => {
  const load = loadOf(writesIn('a', 30, [10, 12, FAILED]), BUSY)
  expect(checkP99(load, LOAD, 100, DURING)[0]).toMatchObject({ verdict: 'unknown', doubt: 'busy' })
})
