import { expect, test } from 'vitest'
import {
  FAILED,
  faultIn,
  minuteUnder,
  type Stretch,
  UNRECORDED,
  writesIn,
} from '../testing/small-load.ts'
import { withLoadFigures } from './load-figures.ts'
import type { LoadFault, ScenarioLoad } from './record.ts'

function loadWith(outage: Stretch, more?: Partial<ScenarioLoad>): ScenarioLoad {
  const logged = writesIn('b', 60, outage).flatMap((one) => [
    one,
    { ...one, kind: 'read' as const },
  ])
  return minuteUnder([faultIn('a', 10, 30)], logged, more)
}

function figuresOf(startsMs: readonly number[], ...loads: ScenarioLoad[]) {
  const numbers = startsMs.map((startedAtMs) => ({ startedAtMs, phases: [], zones: [] }))
  return withLoadFigures(numbers, { loads, demands: {} })
}

test('only the fault that the clients saw gets their figures', () => {
  const [earlier, seen, later] = figuresOf([0, 10_000, 90_000], loadWith([10, 14, FAILED]))
  expect(seen).toMatchObject({ downtimeAtMostMs: 4000, load: { failoverMs: 4000 } })
  expect([earlier, later]).toEqual([
    { startedAtMs: 0, phases: [], zones: [] },
    { startedAtMs: 90_000, phases: [], zones: [] },
  ])
})

test("an application's clients give a fault only their own downtime", () => {
  const [fault] = figuresOf([10_000], loadWith([10, 14, FAILED], { subject: 'application' }))
  expect(fault).not.toHaveProperty('downtimeAtMostMs')
  const down = { badMs: 4000, recovered: true }
  expect(fault?.judgedDowntime).toEqual({ clients: {}, application: { writes: down, reads: down } })
})

test('a downtime that only the heal has ended has no upper bound', () => {
  expect(figuresOf([10_000], loadWith([10, 30, FAILED]))).toMatchObject([
    { downtimeAtMostMs: null },
  ])
})

const under = (faults: readonly LoadFault[], inB: Stretch[], inC: Stretch[] = []) =>
  minuteUnder(faults, [...writesIn('b', 60, ...inB), ...writesIn('c', 60, ...inC)])
const LOST = [faultIn('a', 10, 30)]

test.for<[string, ScenarioLoad[], number, boolean]>([
  [
    'zones that were down at different times add up',
    [under(LOST, [[10, 14, FAILED]], [[13, 18, FAILED]])],
    8000,
    true,
  ],
  [
    'a dead client makes it a lower bound',
    [under(LOST, [[10, 14, FAILED]], [[20, 23, UNRECORDED]])],
    4000,
    false,
  ],
  ['an outage that the heal has ended is over', [under(LOST, [[10, 31, FAILED]])], 21_000, true],
  [
    'an outage that lasts until the load ends is not',
    [under(LOST, [[10, 60, FAILED]])],
    50_000,
    false,
  ],
  ['the worst of two loads counts', [under(LOST, [[10, 14, FAILED]]), under(LOST, [])], 4000, true],
  [
    'the worst of two faults counts',
    [
      under(
        [faultIn('a', 10, 25), faultIn('a', 35, 50)],
        [
          [10, 16, FAILED],
          [35, 39, FAILED],
        ],
      ),
    ],
    6000,
    true,
  ],
  [
    'a zone counts until a later fault hits it',
    [under([faultIn('a', 10, 45), faultIn('b', 35, 44)], [[10, 20, FAILED]])],
    10_000,
    true,
  ],
])('the downtime of the numbers: %s', ([, loads, badMs, recovered]) => {
  const [fault] = figuresOf([10_000], ...loads)
  expect(fault?.judgedDowntime?.clients).toEqual({ writes: { badMs, recovered } })
})

test('a later load that saw no outage does not lower the bound on the downtime', () => {
  const loads = [loadWith([10, 20, FAILED]), loadWith([0, 0, FAILED])]
  expect(figuresOf([10_000], ...loads)).toMatchObject([{ downtimeAtMostMs: 10_000 }])
})

test('a later load does not hide the headroom that an earlier one has found', () => {
  const headroom = { lostZones: ['a'], statedRate: 4, carriedPerSecond: 8, why: '', steps: [] }
  const later = loadWith([10, 14, FAILED])
  const searches = [{ fromNs: 20e9, untilNs: 22e9, headroom }]
  const earlier = { ...later, load: { ...later.load, searches } }
  expect(figuresOf([10_000], earlier, later)).toMatchObject([{ load: { headroom } }])
})

test.for<[string, Stretch, Stretch]>([
  ['failures count before a slow answer', [20, 22, FAILED], [21, 21.6, { doneNs: 21.9e9 }]],
  ['the higher p99 counts', [21, 21.6, { doneNs: 21.9e9 }], [21, 21.6, { doneNs: 21.6e9 }]],
  ['more failures count', [20, 26, FAILED], [20, 22, FAILED]],
])('a fault shows the rate and the p99 of its worst load: %s', ([, worse, better]) => {
  const [bad, good] = [worse, better].map((one) => under(LOST, [[10, 12, FAILED], one]))
  const loadOf = (...loads: ScenarioLoad[]) => figuresOf([10_000], ...loads)[0]?.load
  expect(loadOf(bad!)).not.toEqual(loadOf(good!))
  expect([loadOf(bad!, good!), loadOf(good!, bad!)]).toEqual([loadOf(bad!), loadOf(bad!)])
})
