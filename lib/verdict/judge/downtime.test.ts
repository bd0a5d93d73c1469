import { describe, expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { loadOf } from '../checkers/testing/records.ts'
import { S } from '../testing/made-up-load.ts'
import { FAILED, seconds, type Stretch, UNRECORDED, writesIn } from '../testing/small-load.ts'
import { casesOf } from './cases.ts'
import { downtime, type DowntimeScope, isSteadyAt, loggedIn, STEADY_NS } from './downtime.ts'

const SCOPE: DowntimeScope = { ...seconds(10, 30), zones: ['a'], endings: [] }
const ENDING = { ...seconds(10, 30), steadyNs: STEADY_NS }

const measured = (logged: readonly OperationRecord[], more: Partial<DowntimeScope> = {}) =>
  downtime({ ...SCOPE, ...more }, 'writes')(casesOf(loadOf(logged)).seen)

test('a scope without operations meets no limit, and has not recovered', () => {
  expect(measured(writesIn('b', 30))).toMatchObject({
    best: 0,
    worst: Infinity,
    outage: { recovered: false },
  })
})

test.for<[string, Stretch[], number]>([
  ['an outage that is going on at the next fault counts in full', [[25, 38, FAILED]], 13_000],
  [
    'an outage at the next fault counts in full after an earlier one too',
    [
      [12, 14, FAILED],
      [25, 38, FAILED],
    ],
    15_000,
  ],
  ['an outage that begins with the next fault does not count', [[30, 38, FAILED]], 0],
])('%s', ([, stretches, ms]) => {
  expect(measured(writesIn('a', 45, ...stretches), { mayGoOnUntilNs: 45 * S })).toMatchObject({
    best: ms,
    worst: ms,
  })
})

test('only an approximate ending is content with service that was steady shortly before', () => {
  const logged = writesIn('a', 30, [28, 30, FAILED])
  expect(isSteadyAt(logged, ENDING)).toBe(false)
  expect(isSteadyAt(logged, { ...ENDING, isApproximate: true })).toBe(true)
})

describe('a zone whose heal lasts from 15 s to 20 s', () => {
  const returned = [{ zone: 'a', healNs: 15 * S, healedNs: 20 * S }]
  const countsFrom = (stretches: readonly Stretch[], more: Partial<DowntimeScope> = {}) => {
    const { logged } = casesOf(loadOf(writesIn('a', 30, ...stretches))).recorded
    return loggedIn(logged, { ...SCOPE, zones: [], returned, ...more })[0]?.dueNs
  }
  const away: Stretch = [12, 25, FAILED]

  test.for<[string, Stretch[], number]>([
    ['counts from the end of the heal, whatever was acknowledged before it began', [away], 20],
    ['counts from an acknowledged write during the heal', [[17, 18, {}], away], 17.25],
    ['is not back because of a pinned write', [[17, 18, { pinned: true }], away], 20],
    ['is not back because of a write without a record', [[17, 18, UNRECORDED], away], 20],
    ['counts for the last 5 s if its client stays away', [[12, 30, UNRECORDED]], 25],
  ])('%s', ([, stretches, second]) => {
    expect(countsFrom(stretches)).toBe(second * S)
  })

  test('cannot hide a client that stays away behind an approximate ending', () => {
    const endings = [{ ...ENDING, isApproximate: true } as const]
    expect(countsFrom([[12, 30, UNRECORDED]], { endings })).toBe(20 * S)
  })
})

test('a stretch that may be short is open if it has any downtime', () => {
  const short = { ...seconds(10, 13), steadyNs: STEADY_NS, mayBeShort: true }
  const openWith = (...errors: Stretch[]) =>
    measured(writesIn('a', 30, ...errors), { endings: [short] }).open
  expect([openWith(), openWith([11, 12, FAILED])]).toEqual([[], [short]])
})

test('a scope has only the operations that were due in it', () => {
  expect(loggedIn(writesIn('a', 45), SCOPE)).toHaveLength(80)
})

test.for<[string, Partial<OperationRecord>]>([
  ['an answered read', { kind: 'read' }],
  ['a write without an answer', { outcome: 'info' }],
])('%s does not prove that a lost zone is back', ([, fields]) => {
  const returned = [{ zone: 'b', healedNs: 20 * S }]
  const [first] = loggedIn(writesIn('b', 30, [0, 20, fields]), { ...SCOPE, returned })
  expect(first?.dueNs).toBe(20 * S)
})
