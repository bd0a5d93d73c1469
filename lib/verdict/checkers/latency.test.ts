import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { judgeLatency } from './latency.ts'
import type { Phase } from './phases.ts'
import { checkService, type ServiceClaim } from './service.ts'
import { FAILS, mixedLoad, ONE_FAULT, phase, taking, where } from './testing/mixed-load.ts'
import { record } from './testing/records.ts'

const phases = [
  { name: 'before', fromNs: 0, untilNs: 10e9 },
  { name: 'during', fromNs: 10e9, untilNs: 19.9e9, faults: [1], seenNs: [10e9] },
  { name: 'recovering', fromNs: 19.9e9, untilNs: 20e9, faults: [1] },
  { name: 'after', fromNs: 20e9, untilNs: 100e9, faults: [1] },
]

type Change = (
  second: number,
  kind: string,
  zone: string,
) => Partial<OperationRecord> | number | false

/** Each zone sends 20 writes and 20 reads a second. A number is the latency in ms, by default 10. */
function judge(change: Change, claim: Partial<ServiceClaim> = {}) {
  const history = ['a', 'b'].flatMap((zone) =>
    (['write', 'read'] as const).flatMap((kind) =>
      Array.from({ length: 2000 }, (_, index) => {
        const sentNs = index * 50e6
        const changed = change(sentNs / 1e9, kind, zone)
        const doneNs = sentNs + (typeof changed === 'number' ? changed : 10) * 1e6
        return record({
          zone,
          kind,
          index,
          sentNs,
          doneNs,
          ...(typeof changed === 'object' && changed),
        })
      }),
    ),
  )
  const whole = { zones: ['a', 'b'], maxP99Ms: 100, ...claim }
  const { verdict, summary } = checkService(history, whole, { clockUncertaintyNs: 0, phases })
  return `${verdict}: ${summary}`
}

const first = (count: number, second: number, from = 12) =>
  second >= from && second < from + count * 0.05 - 0.01

test.for<[string, Change, string]>([
  ['at the limit', () => 100, 'true: '],
  ['2 of 200 are slow', (second) => first(2, second) && 500, 'true: '],
  [
    '3 of 200 reads of one zone are slow, however long the quiet time after it',
    (second, kind, zone) => first(3, second) && kind === 'read' && zone === 'b' && 500,
    'false: The p99 of the 200 reads in b was 500 ms during the fault (limit: 100 ms).',
  ],
  ['one is slow in a short recovery', (second) => first(1, second, 19.9) && 500, 'true: '],
  [
    'it is slow after the fault',
    (second) => second > 90 && 500,
    'false: The p99 of the 1600 writes in a was 500 ms after',
  ],
  [
    '3 of 200 fail at once',
    (second) => first(3, second) && { outcome: 'fail' },
    'false: Over 1 % of the 200 writes in a failed during the fault',
  ],
  ['it was as slow before', () => 500, 'unknown: The fault is not to blame.'],
  ['it was slow only before', (second) => second < 1 && 500, 'true: '],
  [
    'only another zone was slow before',
    (second, _kind, zone) => (zone === 'a' || second > 10) && 500,
    'false: The p99 of the 200 writes in b',
  ],
])('the limit of the p99: %s', ([, change, result]) => {
  expect(judge(change).slice(0, result.length)).toBe(result)
})

test('the limit of the p99 covers only the zones, operations and phase of its claim', () => {
  const slow: Change = (second, kind, zone) => second > 20 && kind === 'read' && zone === 'b' && 500
  for (const claim of [{ zones: ['a'] }, { of: 'writes' }, { phase: 'during' }] as const) {
    expect(judge(slow, claim)).toMatch(/^true: .*The p99 of .* was 10 ms/)
  }
  expect(judge(slow, { phase: 'after' })).toMatch(/^false/)
  expect(judge(() => 500, { phase: 'before' })).toMatch(/^false/)
})

test.for<[string, Phase[], string]>([
  ['the time after a fault', [phase('during', 10, 20), phase('after', 20, 30)], 'false'],
  ['a recovery by itself', [phase('recovering', 20, 30)], 'false'],
  [
    'what lies between two recoveries',
    [phase('recovering', 20, 22), phase('recovering', 28, 30)],
    'true',
  ],
  ['a time without operations', [phase('after', 40, 50)], 'unknown'],
])('with slow answers from second 24 to 26, %s', ([, covered, verdict]) => {
  const history = mixedLoad(where(24, 26, taking(1)))
  expect(judgeLatency(history, covered, ONE_FAULT, 100).verdict).toBe(verdict)
})

test('reads that were slow before excuse no failed writes', () => {
  const history = mixedLoad(where(0, 20, taking(1), { kind: 'read' }), where(12, 13, FAILS))
  const { verdict, evidence } = judgeLatency(history, [phase('during', 10, 20)], ONE_FAULT, 100)
  expect(verdict).toBe('false')
  expect(evidence.measures.map(({ value }) => value)).toEqual([
    'no answer',
    '1.0 s',
    '10 ms',
    '10 ms',
  ])
})
