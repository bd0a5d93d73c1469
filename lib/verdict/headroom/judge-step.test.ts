import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import type { LoadFacts } from '../../base/model/rate.ts'
import { loadOf } from '../checkers/testing/records.ts'
import { FAILED, seconds, UNRECORDED, writeAt, writesIn } from '../testing/small-load.ts'
import { judgeStep, reportedIn } from './judge-step.ts'

const STEP = { zones: ['b'], ratePerSecond: 4, ...seconds(10, 70) }
const SOUND = writesIn('b', 80)
const judge = (logged: OperationRecord[], facts: Partial<LoadFacts> = {}, ratePerSecond = 4) =>
  judgeStep(loadOf(logged, facts), { ...STEP, ratePerSecond }, undefined)

test('a carried step has its figures, and needs no reason', () => {
  expect(judge(SOUND)).toEqual({
    ratePerSecond: 4,
    verdict: 'true',
    servedPerSecond: 4,
    writesPerSecond: 4,
    medianMs: 2,
    p99Ms: 2,
    servers: [],
  })
})

test.for([
  [70, 0, []],
  [60, 0.7, []],
  [20, 3.3, ['medianMs']],
] as const)(
  'failures until second %i are not served, and have no latency',
  ([until, ...wanted]) => {
    const step = judge(writesIn('b', 80, [10, until, FAILED]))
    const latencies = ['medianMs', 'p99Ms'].filter((figure) => figure in step)
    expect([step.verdict, step.servedPerSecond, latencies]).toEqual(['false', ...wanted])
  },
)

test("only the recorded operations of a step's zones and time count toward its rate", () => {
  const own = writeAt(20, 2, { zone: 'b' })
  const others = [{ zone: 'a' }, { dueNs: 0 }, UNRECORDED, { pinned: true } as const]
  const logged = [own, ...others.map((fields) => ({ ...own, ...fields }))]
  expect(reportedIn(loadOf(logged), STEP)).toEqual([own])
})

test('slow and unsent operations together leave a step unproven', () => {
  const slow = new Set([100, 101])
  const logged = SOUND.filter(({ index }) => index < 110 || index >= 115)
  expect(judge(logged).verdict).toBe('true')
  const slower = logged.map((one) => (slow.has(one.index) ? { ...one, doneNs: 60e9 } : one))
  expect(judge(slower).verdict).toBe('unknown')
})

test.for<[string, Partial<OperationRecord>, string]>([
  ['at its end', {}, 'false'],
  ['in another zone', { zone: 'a' }, 'true'],
  ['at its start', { dueNs: 11e9, sentNs: 11e9, doneNs: 11e9 }, 'true'],
])('a stale read %s', ([, fields, verdict]) => {
  const read = writeAt(65, 2, { zone: 'b', kind: 'read-set', stale: true, ...fields })
  const busier = SOUND.flatMap((one) => [one, one])
  expect(judge([...busier, read], {}, 8).verdict).toBe(verdict)
})

test.for([
  [true, 'unknown'],
  [false, 'true'],
] as const)('a server beyond its request, with shared cores: %s', ([sharesCores, verdict]) => {
  const used = { cores: 1, periods: 0, throttled: 0, bytes: 0 }
  const servers = [{ pod: 'db-1', zone: 'b', ...seconds(0, 80), requestCores: 0.5, used }]
  expect(judge(SOUND, { servers, ...(sharesCores && { sharesCores }) }).verdict).toBe(verdict)
})

test.for([
  [FAILED, 'host', "The lab's machine had no CPU"],
  [FAILED, 'client', 'One of our clients had no CPU'],
  [UNRECORDED, 'host', 'One of our clients left no record'],
] as const)('a step with %j beside a busy %s names our trouble', ([fields, of, why]) => {
  const step = judge(writesIn('b', 80, [30, 33, fields]), { busy: [{ of, ...seconds(29, 35) }] })
  expect(step).toMatchObject({ verdict: 'unknown', why: expect.stringContaining(why) })
})

test('a step without any record has no latency', () => {
  const step = judge(writesIn('b', 5))
  expect(step.verdict).toBe('unknown')
  expect(['medianMs', 'p99Ms'].filter((figure) => figure in step)).toEqual([])
})

test('the writes of a step leave out its reads', () => {
  const reads = writesIn('b', 80, [0, 80, { kind: 'read' }])
  expect(judge([...SOUND, ...reads], {}, 8)).toMatchObject({
    servedPerSecond: 8,
    writesPerSecond: 4,
  })
})
