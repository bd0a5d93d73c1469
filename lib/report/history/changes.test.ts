import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import { groupTrial, nightRun, type TestNight, trendsOf } from '../testing/nights.ts'
import { basesOf, type Basis, readBasis } from './basis.ts'
import { addToHistory, entriesOf } from './history-file.ts'
import { basisOfText } from '../../base/model/older-formats/history.ts'
import { trendLines } from './trend-text.ts'
import { type Trend, trendOf } from './trend.ts'

const atRate = (rate: number) => ({
  statedRate: rate,
  offeredPerSecond: rate,
  servedPerSecond: rate,
})
const USUAL: TestNight = { results: [groupTrial()] }

const repeated = (length: number, night: TestNight) => Array.from({ length }, () => night)

/** The trends of these nights, after 14 usual ones. */
function after(nights: readonly TestNight[], usual: TestNight = USUAL): Trend[] {
  return trendsOf(repeated(14, usual), nights)
}
const worseIn = (trend?: Trend): string[] => trend?.subjects.flatMap(({ worse }) => worse) ?? []

const DOWNTIME = 'downtime of writes'
const CATCH_UP = 'time to catch up'
const P99 = 'p99 of writes'
const ALL = [DOWNTIME, CATCH_UP, P99]

/** Each change, the rate that the clients then sent, and the figures that it leaves comparable. */
const CHANGES: readonly [string, Partial<Basis>, number, string[]][] = [
  ['another Kubernetes', { kubernetes: '1.31' }, 60, ALL],
  ['a stated rate that these clients do not follow', { rate: 3000 }, 60, ALL],
  ['a slightly higher rate', { rate: 66 }, 66, ALL],
  ['a lower rate', { rate: 20 }, 20, ALL],
  ['a freeze in place of a power cut', { outage: 'a freeze' }, 60, []],
  ['a higher rate', { rate: 3000 }, 3000, []],
  ["a scenario's own higher rate", {}, 3000, []],
  ['a size', { size: 2 ** 31 }, 60, []],
  ['a hold', { holdMs: 600_000 }, 60, [DOWNTIME, P99]],
  ['short timers', { hasShortTimers: true }, 60, [P99]],
  ['an unkind lab', { isUnkind: true }, 60, [P99]],
  ['another target', { target: 'eks staging' }, 60, []],
  ['another database', { database: 'shop/orders' }, 60, []],
]

test.for(CHANGES)('%s starts only what it affects anew', ([, basis, rate, compared]) => {
  const load = { ...atRate(rate), p99MsOf: { writes: 900, reads: 10 } }
  const night = { results: [groupTrial({ load, downtimeMs: 120_000, catchUpMs: 280_000 })], basis }
  const trend = after([night, night]).at(-1)
  expect(ALL.filter((what) => worseIn(trend).join().includes(what))).toEqual(compared)
  const unjudged = trend?.subjects.flatMap((one) => one.unjudged).join() ?? ''
  for (const what of ALL.filter((one) => !compared.includes(one))) expect(unjudged).toContain(what)
})

test.for(CHANGES)('after %s, verdicts and losses are compared', ([, basis, rate]) => {
  const result = groupTrial({ load: atRate(rate), lost: 500 })
  const night = { results: [{ ...result, outcome: 'fail', reason: 'Lost.' } as const], basis }
  const [first, second] = after([night, night]).map((trend) => worseIn(trend))
  const loss = expect.stringContaining('writes lost 500, usually 0')
  expect([first, second]).toEqual([['fail, was pass: Lost.', loss], [loss]])
})

test('a loss is compared even if no earlier night had its kind of trial', () => {
  const result = groupTrial({ lost: 500 })
  Object.assign(result.zoneTest!.trial, { isLong: true })
  expect(worseIn(after([{ results: [result] }])[0])).toEqual([
    "long outage of the primary's zone: writes lost 500, usually 0",
  ])
})

test('the summary tells of a new start until the figures have a baseline, and they count meanwhile', () => {
  const night = (downtimeMs: number): TestNight => ({
    results: [groupTrial({ load: atRate(3000), downtimeMs })],
  })
  const trends = after(
    [100_000, 100_000, 400_000, 100_000, 100_000, 100_000].map((ms) => night(ms)),
  )
  const texts = trends.map((trend) => trendLines(trend).join('\n'))
  const told = /because the rate changed from 60 to 3,000 operations a second.* (\d) of the 5 runs/
  expect(texts.map((text) => told.exec(text)?.[1])).toEqual(['1', '2', '3', '4', '5', undefined])
  expect(texts[0]).toContain('downtime of writes 100 s, usually 24 s. The change may explain that')
  expect(texts[5]).toBe('No worse than the 19 earlier runs.')
  expect(trends.map((trend) => worseIn(trend).length)).toEqual([0, 0, 1, 0, 0, 0])
})

test('a night that goes back to the earlier rate has its baseline at once', () => {
  const other = { results: [groupTrial({ load: atRate(3000), downtimeMs: 120_000 })] }
  const back = { results: [groupTrial({ downtimeMs: 120_000 })] }
  const trend = after([...repeated(8, other), back]).at(-1)
  expect(trend?.subjects).toMatchObject([
    { worse: [expect.stringContaining('usually 24 s')], unjudged: [] },
  ])
})

test('a failure on another target excuses none on this one', () => {
  const failed = { results: [{ ...groupTrial(), outcome: 'fail', reason: 'Down.' } as const] }
  const trend = after([{ ...failed, basis: { target: 'eks staging' } }, failed]).at(-1)
  expect(worseIn(trend)).toEqual(['fail, was pass: Down.'])
})

test('another Kubernetes is told for five nights', () => {
  const night = { ...USUAL, basis: { kubernetes: '1.36' } }
  const notes = after(repeated(6, night), { ...USUAL, basis: { kubernetes: '1.34' } })
  const told = [expect.stringContaining('Kubernetes changed from 1.34 to 1.36')]
  expect(notes.map((trend) => trend.notes)).toEqual([told, told, told, told, told, []])
})

test.for([
  [[], 1],
  [['us-east-1a'], 0],
] as const)(
  'after 0.7.0, a downtime with a takeover from %j is worse %i times',
  ([from, count]) => {
    const released: ScenarioResult = { ...groupTrial(), downtimeMethod: 1 }
    delete released.zoneTest?.trial.load
    const tonight = groupTrial({ load: { forZones: from }, downtimeMs: 120_000 })
    expect(worseIn(after([{ results: [tonight] }], { results: [released] })[0])).toHaveLength(count)
  },
)

test.for<[string, Basis]>([
  ['lab, quick, zone a, goals {"rtoMs":1,"p99Ms":2}', { target: 'lab' }],
  [
    'lab, timers short, unkind, holdMs 10000, kubernetes 1.34, defect no-sync',
    {
      target: 'lab',
      hasShortTimers: true,
      isUnkind: true,
      holdMs: 10_000,
      kubernetes: '1.34',
      defect: 'no-sync',
    },
  ],
  [
    'eks prod, existing shop/orders, rates {"stock":9,"db":300}, sizes {"stock":5}',
    { target: 'eks prod', database: 'shop/orders', rate: 300 },
  ],
  ['eks prod, existing shop/app=orders, sizes {"db":5}', { target: 'eks prod', size: 5 }],
])('a stored line with "%s" keeps what concerns its database', ([text, basis]) => {
  expect(basisOfText(text, 'db/each-zone/outage-1')).toEqual(basis)
})

test('in a merged report, each database has the options of its own run', async () => {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-history-'))
  const rates = { orders: 300, stock: 900 }
  const parts = []
  for (const [setup, rate] of Object.entries(rates)) {
    await mkdir(join(out.path, setup))
    const run = { options: { rates: { [setup]: rate } } }
    await writeFile(join(out.path, setup, 'run.json'), JSON.stringify(run))
    parts.push({
      runId: setup,
      startedAt: '',
      seed: '',
      durationMs: 0,
      scenarios: [`${setup}/a/b`],
    })
  }
  const bases = await readBasis(join(out.path, 'merged'), { ...nightRun(0, []), parts })
  expect({ orders: bases('orders/a/b').rate, stock: bases('stock/a/b').rate }).toEqual(rates)
})

test.for([
  [40_000, 0],
  [280_000, 1],
] as const)('after a line of 0.8.0, a catch-up of %i ms is worse %i times', async ([ms, count]) => {
  await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-history-'))
  const file = join(out.path, 'history.ndjson')
  const { id } = groupTrial()
  const figure = { id: 'outage/primary/catch-up', what: 'caught up after', unit: 'ms', method: 2 }
  const line = {
    history: 1,
    runId: 'released',
    startedAt: '2026-01-01T00:00:00.000Z',
    basis: 'lab, rates {"ledger":60}',
    id,
    subject: 'ledger/each-zone',
    outcome: 'pass',
    figures: [{ ...figure, value: 40_000, waitedMs: 39_400 }],
  }
  await writeFile(file, JSON.stringify(line))
  const { entries } = await addToHistory(file, [])
  const run = nightRun(0, [groupTrial({ catchUpMs: ms })])
  const trend = trendOf(entriesOf(run, basesOf(run, { rates: { ledger: 60 } })), entries)
  expect(worseIn(trend)).toHaveLength(count)
})
