import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import { seededRandom } from '../../base/std/random.ts'
import { compareRuns } from '../compare.ts'
import { nightRun, trialResult } from '../testing/nights.ts'
import { redResult } from '../testing/red-night.ts'
import { samplePassed } from '../testing/sample.ts'
import { addToHistory, entriesOf } from './history-file.ts'
import { idOfLabel } from '../../base/model/older-formats/history.ts'
import { type SubjectTrend, trendOf } from './trend.ts'

const ID = 'db/each-zone/outage-1'

/** What each night says, given the nights before it. */
function eachNight(nights: readonly (readonly ScenarioResult[])[]): SubjectTrend[] {
  const entries = nights.map((results, at) => entriesOf(nightRun(at, results)))
  return entries.flatMap((tonight) => trendOf(tonight, entries.flat()).subjects)
}
const worseIn = (seconds: readonly number[]): string[] =>
  eachNight(seconds.map((one) => [trialResult(ID, one)])).map(({ worse }) => worse.join())

test('an outage that grows from 10 s to 90 s is worse', () => {
  expect(worseIn([10, 90])).toEqual(['', 'outage of a zone: downtime of writes 90 s, usually 10 s'])
})

test('one slow night is a note', () => {
  expect(eachNight([[trialResult(ID, 24)], [trialResult(ID, 50)]])[1]).toMatchObject({
    worse: [],
    news: [expect.stringContaining('downtime of writes 50 s, usually 24 s')],
  })
})

test('growth of 20 % a night is worse after eight nights, and from then on', () => {
  const told = worseIn(Array.from({ length: 20 }, (_, at) => 20 * 1.2 ** at))
  expect(told.slice(8)).not.toContain('')
})

test('growth of 3 % a night is found within a month', () => {
  expect(worseIn(Array.from({ length: 30 }, (_, at) => 20 * 1.03 ** at)).at(-1)).toContain(
    'has grown',
  )
})

test.for([2, 10, 60])('noise of 20 %% around %i s is not worse', (seconds) => {
  const random = seededRandom(`noise ${seconds}`)
  const nights = Array.from({ length: 100 }, () => seconds * (0.8 + 0.4 * random.next()))
  expect(new Set(worseIn(nights))).toEqual(new Set(['']))
})

test('trials are paired by what they hit, whatever their zone and order', () => {
  const second = 'db/each-zone/outage-2'
  const before = [trialResult(ID, 74, { primary: 'db-0' }), trialResult(second, 2, { zone: 'b' })]
  const swapped = (seconds: number) => [
    trialResult(ID, seconds),
    trialResult(second, 74, { zone: 'b', primary: 'db-1' }),
  ]
  const worse = (now: ScenarioResult[]) => [
    eachNight([before, now])[1]?.worse.length,
    compareRuns(nightRun(0, before), nightRun(1, now)).worse.length,
  ]
  expect(worse(swapped(2))).toEqual([0, 0])
  expect(worse(swapped(40))).toEqual([1, 1])
})

test('a changed verdict is worse or new, and the third change makes a scenario flaky', () => {
  const outcomes = ['pass', 'fail', 'pass', 'unknown'] as const
  const told = eachNight(outcomes.map((outcome) => [{ ...trialResult(ID, 1), outcome }]))
  expect(told.map(({ worse, news, flaky }) => [worse.length, news.length, flaky.length])).toEqual([
    [0, 0, 0],
    [1, 0, 0],
    [0, 1, 0],
    [1, 0, 1],
  ])
})

const losing = (lost: number): ScenarioResult[] => [
  trialResult(ID, 1, { loss: { acknowledged: 5000, lost, lostMs: 0 } }),
]

test.for([
  [620, 621, 0],
  [620, 1241, 1],
  [0, 1, 1],
] as const)('both comparisons agree on %i and then %i lost writes', ([before, now, worse]) => {
  expect(eachNight([losing(before), losing(now)])[1]?.worse).toHaveLength(worse)
  expect(compareRuns(nightRun(0, losing(before)), nightRun(1, losing(now))).worse).toHaveLength(
    worse,
  )
})

test("both downtimes of a scenario's fault are shown beside the one figure of 0.4.0", () => {
  const [tonight] = entriesOf(nightRun(1, [redResult]))
  const figure = {
    id: 'fault-1/outage',
    what: 'clients not served',
    unit: 'ms',
    value: 3000,
  } as const
  const [earlier] = entriesOf(nightRun(0, [redResult]))
  const reads = { ...figure, id: 'fault-1/reads', what: 'downtime of reads', value: 20_000 }
  const { subjects } = trendOf(
    [{ ...tonight!, figures: [reads, ...tonight!.figures] }],
    [{ ...earlier!, figures: [figure] }],
  )
  expect(subjects[0]).toMatchObject({
    worse: [],
    unjudged: [
      expect.stringContaining('another release'),
      expect.stringContaining('downtime of reads 20 s, usually 3.0 s'),
      expect.stringContaining('downtime of writes 36 s, usually 3.0 s'),
      expect.stringContaining('earlier runs lack them'),
    ],
  })
})

const upgraded = (result: ScenarioResult): ScenarioResult => ({ ...result, downtimeMethod: 1 })

test.for([
  ['a new level', [0, 0, 0], [10, 10, 10, 10, 10, 10, 10, 10, 10, 10], []],
  ['two usual values', [1, 12, 1, 12, 1, 12], [1, 11], []],
  ['a loss of speed', [10, 10, 10], [10, 90], [1]],
  ['a loss of speed below the old level', [60, 60, 60, 60, 60], [1, 1, 30], [2]],
] as const)('after an upgrade that changed the method: %s', ([, before, after, red]) => {
  const nights = eachNight([
    ...before.map((seconds) => [trialResult(ID, seconds)]),
    ...after.map((seconds) => [upgraded(trialResult(ID, seconds))]),
  ]).slice(before.length)
  expect(nights.flatMap(({ worse }, at) => (worse.length > 0 ? at : []))).toEqual(red)
})

test('across an upgrade, both comparisons note a longer downtime, and still judge a loss', () => {
  const loss = { acknowledged: 5000, lost: 3, lostMs: 0 }
  const now = [upgraded(trialResult(ID, 90, { loss }))]
  const worse = [expect.stringContaining('writes lost 3')]
  const notes = [
    expect.stringContaining('another release'),
    expect.stringContaining('downtime of writes 90 s'),
  ]
  expect(eachNight([losing(0), now])[1]).toMatchObject({
    worse,
    unjudged: expect.arrayContaining(notes),
  })
  expect(compareRuns(nightRun(0, losing(0)), nightRun(1, now))).toMatchObject({ worse, notes })
})

test('stored figures with another label are still compared', async () => {
  const rewrite = (key: string, value: unknown) => (key === 'what' ? 'reworded' : value)
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-history-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const results = [
    ...samplePassed.results,
    ...losing(3),
    trialResult(`${ID}0`, 9, { primary: 'db-0', isLong: true }),
  ]
  const file = join(folder, 'history.ndjson')
  const lines = entriesOf(nightRun(0, results)).map((one) => `${JSON.stringify(one, rewrite)}\n`)
  await writeFile(file, lines.join(''))
  const { entries } = await addToHistory(file, [])
  const { subjects } = trendOf(entriesOf(nightRun(1, results)), entries)
  const series = subjects.flatMap((one) => one.series)

  expect(series.length).toBeGreaterThan(2)
  expect(series.map(({ usual }) => usual)).toEqual(series.map(({ now }) => now.value))
})

test.for([
  ['writes lost', 'fault-1/lost'],
  ['fault 2: clients in the zone of the fault not served', 'fault-2/outage-in-zone'],
  ['steady state after', 'fault-1/steady-state'],
  ['outage of a zone: reads stopped after the heal', 'outage/reads-after-heal'],
  ["long outage of the primary's zone: writes stopped", 'outage/long/primary/writes'],
  ['outage of a zone, application: writes lost', 'outage/application/lost'],
] as const)('a stored figure with only the label "%s" is %s', ([label, id]) => {
  expect(idOfLabel(label)).toBe(id)
})

test('a fault that is held is no worse than one that was not, but can be worse than another held one', () => {
  const night = (seconds: number, held = {}): ScenarioResult[] => {
    const phases = [
      { phase: 'steady-state', atMs: seconds * 1000, deltaMs: 0, evidence: '' },
    ] as const
    return [
      { ...redResult, outcome: 'pass', numbers: [{ startedAtMs: 0, phases, zones: [], ...held }] },
    ]
  }
  const nights = [
    night(12),
    night(12),
    ...[70, 70, 220].map((one) => night(one, { wasHeld: true })),
  ]
  expect(eachNight(nights).map(({ worse }) => worse.length)).toEqual([0, 0, 0, 0, 1])
  expect(compareRuns(nightRun(1, nights[1]!), nightRun(2, nights[2]!)).worse).toEqual([])
})
