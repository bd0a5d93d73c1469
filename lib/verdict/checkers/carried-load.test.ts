import { expect, test } from 'vitest'
import type { BusySpan, Counted } from '../../base/model/rate.ts'
import { measureLoad } from './carried-load.ts'
import { judgeLoad } from './load-limits.ts'
import { divideIntoPhases } from './phases.ts'
import { checkService } from './service.ts'
import { record } from './testing/records.ts'

const S = 1e9
const FAULT = { fromNs: 10 * S, untilNs: 70 * S, takesServers: true }
/** In milliseconds; undefined if it fails. */
type Latency = (second: number, slot: number) => number | undefined

/** One zone with 20 logged operations a second, and 980 in the background. */
function loadOf(latency: Latency, ofLogged: Latency = latency, busy: BusySpan[] = []) {
  const timesOf = (ms: number | undefined, dueNs: number) =>
    ({
      zone: 'a',
      kind: 'insert',
      dueNs,
      doneNs: dueNs + (ms ?? 5000) * 1e6,
      outcome: ms ? 'ok' : 'info',
    }) as const
  const during = (given: Latency, second: number, slot: number) =>
    second < 10 || second >= 70 ? 12 : given(second, slot)
  const history = Array.from({ length: 1800 }, (_, at) =>
    record({
      ...timesOf(during(ofLogged, at / 20, at % 100), (at * S) / 20),
      sentNs: (at * S) / 20,
      key: `set-${at}`,
    }),
  )
  const background = Array.from({ length: 9000 }, (_, at): Counted =>
    Object.assign(timesOf(during(latency, at / 100, at % 100), (at * S) / 100), { count: 9.8 }),
  )
  const facts = { statedRate: 1000, background, busy }
  return { history, facts, load: measureLoad(history, facts, FAULT) }
}

const failover: Latency = (second) => (second < 30 ? undefined : 48)
const prompt: Latency = () => 48

test('the figures have the background load, and leave out the failover', () => {
  expect(loadOf(failover).load).toMatchObject({
    offeredPerSecond: 1000,
    servedPerSecond: 1000,
    p99BeforeMs: 12,
    p99Ms: 48,
    failoverMs: 20_000,
  })
})

const always: BusySpan[] = [{ of: 'client', fromNs: 0, untilNs: 90 * S }]
const slowTail: Latency = (_, slot) => (slot < 2 ? 300 : 48)
const dropping: Latency = (_, slot) => (slot < 3 ? undefined : 48)

test.for<[string, Parameters<typeof loadOf>, (boolean | undefined)[]]>([
  ['a failover', [failover], [true, true]],
  ['slow answers that the history lacks', [slowTail, prompt], [true, false]],
  ['errors that the history lacks', [dropping, prompt], [false, false]],
  [
    'a stall after the failover',
    [(second) => (second >= 40 && second < 42 ? 1500 : failover(second, 0))],
    [true, false],
  ],
  ['slow answers until the heal', [() => 2000], [true, false]],
  ['slow answers while our client was busy', [slowTail, prompt, always], [true, undefined]],
  ['errors while our client was busy', [dropping, prompt, always], [undefined, undefined]],
  [
    'errors also at other times',
    [dropping, prompt, [{ of: 'host', fromNs: 20 * S, untilNs: 60 * S }]],
    [false, false],
  ],
])('the rate and a goal of 50 ms after %s', ([, given, holds]) => {
  expect(judgeLoad(loadOf(...given).load, 50).map((one) => one.measure.holds)).toEqual(holds)
})

test.for<[string, Latency, object, boolean | undefined]>([
  ['prompt answers', failover, {}, true],
  [
    'some errors',
    (second, slot) => failover(second, slot) && dropping(second, slot),
    {},
    undefined,
  ],
  [
    'some errors, if nothing could prolong it',
    (second, slot) => failover(second, slot) && dropping(second, slot),
    { endsByItself: true },
    true,
  ],
])(
  'the rate under a fault that ends 10 s after its failover, with %s',
  ([, latency, more, holds]) => {
    const { history, facts } = loadOf(latency, failover)
    const load = measureLoad(history, facts, { ...FAULT, untilNs: 41 * S, ...more })
    expect(judgeLoad(load, undefined).map((one) => one.measure.holds)).toEqual([holds])
  },
)

test('a share that was taken over only in the last moment leaves the fault measured', () => {
  const { history, facts } = loadOf(dropping)
  const late = history.with(1395, { ...history[1395]!, forZone: 'b' })
  expect(judgeLoad(measureLoad(late, facts, FAULT), undefined)[0]?.measure.holds).toBe(false)
})

test('the goal p99 is not met if nothing was measured', () => {
  expect(judgeLoad(undefined, 50)).toMatchObject([{ measure: { limit: 'at most 50 ms' } }])
  expect(judgeLoad(undefined, 50)[0]?.measure.holds).toBeUndefined()
})

test('without a stated rate or a goal, nothing is judged', () => {
  const { history, facts } = loadOf(dropping)
  expect(
    judgeLoad(measureLoad(history, { busy: facts.busy, background: [] }, FAULT), undefined),
  ).toEqual([])
})

test.for<[Latency, object, string]>([
  [prompt, { minRatio: 1, maxP99Ms: 50 }, 'true'],
  [dropping, { minRatio: 0.99 }, 'false'],
  [dropping, { minRatio: 0.95 }, 'true'],
  [slowTail, { maxP99Ms: 50 }, 'false'],
])("a matcher's limits hold for the background load too: %#", ([latency, limits, verdict]) => {
  const { history, facts } = loadOf(latency, prompt)
  const phases = divideIntoPhases(
    [{ beginNs: 10 * S, seenNs: 10 * S, endNs: 70 * S, backNs: 75 * S }],
    [],
    90 * S,
  )
  const clock = { clockUncertaintyNs: 0, phases, load: facts }
  expect(checkService(history, { zones: ['a'], ...limits }, clock).verdict).toBe(verdict)
})

test('servers that are too slow for a part of a stated rate are overloaded, although the rest is prompt', () => {
  expect(loadOf((_, slot) => (slot % 4 === 0 ? undefined : 30)).load?.overload).toMatchObject({
    medianMs: 30,
  })
  expect(loadOf((_, slot) => (slot % 4 === 0 ? undefined : 13)).load?.overload).toBeUndefined()
})
