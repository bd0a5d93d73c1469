import { expect, test } from 'vitest'
import type { BusySpan, Counted } from '../../base/model/rate.ts'
import { during, type Given, judge, S } from './testing/small-trial.ts'

const busy = (from: number, until: number): BusySpan[] => [
  { of: 'host', fromNs: from * S, untilNs: until * S },
]
/** Half of the writes time out for a minute. */
const timeouts: Given['change'] = ({ what, at }) =>
  what === 'write' &&
  at >= 10 &&
  at < 70 &&
  (at % 4 === 0 ? { outcome: 'info', doneNs: (at + 5) * S } : { doneNs: (at + 2) * S })
const counted = (outcome: Counted['outcome'], latencyMs: number): Counted[] => [
  {
    zone: 'b',
    kind: 'insert',
    outcome,
    dueNs: 90 * S,
    doneNs: 90 * S + latencyMs * 1e6,
    count: 100,
  },
]
const stated = { statedRate: 900, background: [], busy: [] }

test.for<[string, Given, string[]]>([
  ['a rate that is carried', { load: { ...stated, background: counted('ok', 80) } }, []],
  [
    'a rate that is not',
    { load: { ...stated, background: counted('info', 80) } },
    ['load-not-carried'],
  ],
  [
    'a missed goal',
    { load: { ...stated, background: counted('ok', 80) }, plan: { p99Ms: 50 } },
    ['load-not-carried'],
  ],
  [
    'a goal that a busy host has missed',
    { load: { ...stated, background: counted('ok', 80), busy: busy(89, 92) }, plan: { p99Ms: 50 } },
    ['own-limit'],
  ],
  [
    'downtime on a busy host',
    { change: timeouts, load: { ...stated, busy: busy(10, 80) } },
    ['own-limit'],
  ],
  [
    'downtime that outlasts the busy time',
    { change: timeouts, load: { ...stated, busy: busy(10, 20) } },
    ['over-limit'],
  ],
  [
    'writes that nobody has looked for',
    { background: { kept: 5, unjudged: 1 } },
    ['unread-writes'],
  ],
])('%s', ([, given, problemKinds]) => {
  expect(judge(given).problemKinds).toEqual(problemKinds)
})

test('the count of writes has those of the background load', () => {
  expect(judge({ background: { kept: 5000, unjudged: 0 } }).loss?.acknowledged).toBe(5300)
})

test('a few busy seconds are no excuse if service is still down at the limit', () => {
  const dark = { fromNs: 10 * S, untilNs: 44 * S, steadyNs: 20 * S }
  const given = { change: timeouts, course: { dark } }
  expect(judge({ ...given, load: { ...stated, busy: busy(10, 22) } }).problemKinds).toEqual([
    'load-not-carried',
  ])
})

test.for<[string, Given]>([
  [
    'is within the limit without the busy time',
    { plan: { limitMs: 45_000 }, load: { ...stated, busy: busy(10, 30) } },
  ],
  [
    'lasts until the heal, as the busy time does',
    {
      course: { dark: { fromNs: 10 * S, untilNs: 44 * S, steadyNs: 20 * S } },
      load: { ...stated, busy: busy(10, 50) },
    },
  ],
])('the lab is named, and the database is not blamed, for downtime that %s', ([, given]) => {
  expect(judge({ change: timeouts, ...given })).toMatchObject({
    survived: null,
    problems: expect.arrayContaining([
      expect.stringMatching(/^Writes .* only while the lab's machine had no CPU time/),
    ]),
  })
})

test('the result has the offered rate and the latency', () => {
  const { load } = judge({ load: { ...stated, background: counted('ok', 80) } })
  expect(load).toMatchObject({ statedRate: 900, p99Ms: 80 })
})

test('a trial claims no loss of 0 while some background writes are not judged', () => {
  expect(judge({ background: { kept: 5, unjudged: 1 } }).loss).toBeUndefined()
})

test('the goal p99 needs nothing but the history', () => {
  expect([50, 0.5].map((p99Ms) => judge({ plan: { p99Ms } }).survived)).toEqual([true, false])
})

test.for<[string, Given]>([
  ['a guard', { course: { harm: { id: 'x', reason: '', fix: '' } } }],
  ['a deadline', { course: { cutShort: 'It had to end.' } }],
])('a fault that %s has ended in its failover has no verdict on the load', ([, given]) => {
  const course = { ...given.course, dark: { fromNs: 10 * S, untilNs: 30 * S, steadyNs: 20 * S } }
  const { survived, verdict } = judge({
    change: timeouts,
    course,
    load: stated,
    plan: { p99Ms: 50 },
  })
  expect(survived).toBeNull()
  expect(
    verdict.limits.p99Ms.flatMap(({ measures }) => measures.map(({ holds }) => holds)),
  ).toEqual([undefined, undefined])
})

test('busy time counts in no measure of the time after the heal', () => {
  // Every 20 s, the writes are slow for 2 s, and between those times the machine is busy.
  const change: Given['change'] = ({ what, at }) =>
    what === 'write' && at >= 100 && { doneNs: (at + 1.5) * S }
  const spans = [100, 120, 140, 160, 180].flatMap((from) => busy(from, from + 17))
  const course = { after: { fromNs: 100 * S, untilNs: 200 * S, steadyNs: 5 * S } }
  expect(judge({ change, course, load: { ...stated, busy: spans } }).problemKinds).toEqual([
    'own-limit',
  ])
})

test("a trial's load has the headroom that its search has found", () => {
  const headroom = { lostZones: ['a'], statedRate: 900, carriedPerSecond: 1000, why: '', steps: [] }
  const searches = [{ fromNs: 50 * S, untilNs: 60 * S, headroom }]
  expect(judge({ load: { ...stated, searches } }).load?.headroom).toEqual(headroom)
})

test('a trial whose return is known from another is not judged by its service after the heal', () => {
  const change = during('write', 110, 150, { outcome: 'fail' })
  expect(judge({ change, plan: { isReturnKnown: true } }).survived).toBe(true)
})

test('a doubt after the heal names the zone that came back, if our client stood still there', () => {
  const change: Given['change'] = ({ what, zone, at }) =>
    what !== 'write' &&
    zone === 'a' &&
    at >= 124 &&
    at < 184 && { dueNs: at * S, sentNs: (at + 2) * S, doneNs: (at + 2.1) * S }
  expect(judge({ change, plan: { hasOneWriter: false } }).problems[0]).toContain(
    'Our clients in a stood still',
  )
})
