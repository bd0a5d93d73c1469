import { expect, test } from 'vitest'
import type { CarriedLoad } from '../../base/model/carried-load.ts'
import type { CatchUp } from '../../base/model/catch-up.ts'
import type { FaultNumbers } from '../../base/model/fault-numbers.ts'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import { compareRuns } from '../compare.ts'
import { groupTrial, nightRun, trendsOf } from '../testing/nights.ts'
import { observe } from './figures.ts'
import { trendLines } from './trend-text.ts'

/** The same fault in a scenario, whose figures come from its `numbers`. */
function asScenario({ zoneTest: _zoneTest, ...result }: ScenarioResult): ScenarioResult {
  return result
}
const FORMS = { trial: (result: ScenarioResult) => result, scenario: asScenario }

/** What five nights of one result, and then three of another, say. */
function threeBadNights(good: ScenarioResult, bad: ScenarioResult) {
  const nights = (length: number, result: ScenarioResult) =>
    Array.from({ length }, () => ({ results: [result] }))
  const trends = trendsOf(nights(5, good), nights(3, bad))
  return {
    red: trends.map(({ subjects }) => subjects.some(({ worse }) => worse.length > 0)),
    lines: trends.map((trend) => trendLines(trend).join('\n')),
    against: compareRuns(nightRun(0, [good]), nightRun(1, [bad])),
  }
}

const LOADS: readonly [string, Partial<CarriedLoad>][] = [
  ['p99 of writes 900 ms', { p99MsOf: { writes: 900, reads: 10 } }],
  ['p99 of reads 400 ms', { p99MsOf: { writes: 20, reads: 400 } }],
  ['p99 of writes none (over 1 % failed)', { p99MsOf: { reads: 10 }, hasNoP99: true }],
  ['operations served a second 40 of 60', { servedPerSecond: 40 }],
]

for (const [name, form] of Object.entries(FORMS)) {
  test.for(LOADS)(`in a ${name}, "%s" is noted, and worse if it stays`, ([text, load]) => {
    const { red, lines, against } = threeBadNights(form(groupTrial()), form(groupTrial({ load })))
    const told = expect.stringContaining(text)
    expect(red).toEqual([false, !load.hasNoP99, true])
    expect(lines).toEqual([told, told, told])
    expect(against.worse).toEqual([told])
  })

  test.for(LOADS)(`in a ${name}, "%s" is left out if our own side was busy`, ([, load]) => {
    const busy = form(groupTrial({ load: { ...load, bottleneck: { of: 'host' } } }))
    const { red, lines, against } = threeBadNights(form(groupTrial()), busy)
    expect(red).toEqual([false, false, false])
    for (const text of lines) expect(text).toMatch(/not fully compared.*no CPU time to spare/s)
    expect(against).toMatchObject({ worse: [], notes: [expect.stringContaining('no CPU time')] })
  })

  test(`in a ${name}, a server that is Ready only once it has caught up is worse at once`, () => {
    const slow = form(groupTrial({ catchUpMs: 280_000 }))
    const { red, lines, against } = threeBadNights(form(groupTrial()), slow)
    expect(red).toEqual([true, true, true])
    expect(lines[0]).toContain('time to catch up 4 min 32 s, usually 32 s')
    expect(against.worse).toContainEqual(expect.stringContaining('time to catch up'))
  })
}

test('a busy night still has its downtime compared, and sets no standard for the p99', () => {
  const load = { p99MsOf: { writes: 900 }, bottleneck: { of: 'client' } } as const
  const busy = groupTrial({ load, downtimeMs: 120_000 })
  expect(threeBadNights(groupTrial(), busy).red).toEqual([true, true, true])
  expect(observe(busy, [busy]).figures.map(({ id }) => id)).not.toContainEqual(
    expect.stringMatching(/p99|served|error-rate/),
  )
})

test('the one p99 of 0.8.0 is compared with its like, and never with that of writes or reads', () => {
  const pooled = (p99Ms: number): ScenarioResult => {
    const result = groupTrial({ load: { p99Ms } })
    delete result.zoneTest?.trial.load?.p99MsOf
    return result
  }
  expect(threeBadNights(pooled(20), pooled(950)).red).toEqual([false, true, true])
  const apart = threeBadNights(pooled(20), groupTrial({ load: { p99MsOf: { writes: 950 } } }))
  expect(apart.red).toEqual([false, false, false])
  expect(apart.lines[2]).toMatch(/no baseline yet.*p99 of writes.*3 of the 5 runs/)
})

test('a failover that ends too late to be left out does not count as a lower rate', () => {
  const late = groupTrial({ load: { servedPerSecond: 40, p99MsOf: {}, hasNoP99: true } })
  delete late.zoneTest?.trial.load?.failoverMs
  expect(threeBadNights(groupTrial(), late).red).toEqual([false, false, false])
})

test('a log that covers only a tenth of the earlier outage is worse', () => {
  const shorter = groupTrial()
  Object.assign(shorter.zoneTest!.trial.catchUp!.longestOutage!, { ms: 25_920_000 })
  const { red, lines } = threeBadNights(groupTrial(), shorter)
  expect(red).toEqual([false, true, true])
  expect(lines[1]).toContain('7 h 12 min, has fallen from 3.0 days')
  expect(threeBadNights(shorter, groupTrial()).red).toEqual([false, false, false])
})

test("an application's downtime in a scenario, and its errors in a trial, are compared", () => {
  const inScenario = (badMs: number): ScenarioResult => {
    const result = asScenario(groupTrial())
    const fault = result.numbers![0]!
    const zone = structuredClone(fault.zones[0]!)
    Object.assign(zone.outages!.reads, { badMs, recovered: true })
    return { ...result, numbers: [{ ...fault, application: [zone] }] }
  }
  expect(threeBadNights(inScenario(5000), inScenario(60_000)).lines[0]).toMatch(
    /Worse:\n.*application: downtime of reads 60 s/,
  )
  const inTrial = (errorRate: number): ScenarioResult => {
    const result = groupTrial()
    const { trial } = result.zoneTest!
    const reads = { ...trial.reads!, outage: { ...trial.reads!.outage!, errorRate } }
    trial.application = { url: 'http://shop', survived: true, databaseSurvived: true, reads }
    return result
  }
  expect(threeBadNights(inTrial(0), inTrial(0.15)).lines[1]).toMatch(
    /Worse:\n.*application: failed or slow reads outside the downtime 15 %/,
  )
})

test.for(['clients', 'application'] as const)(
  'outages of the %s that move apart in time are worse, although no zone was down for longer',
  (of) => {
    const night = (badMs: number): ScenarioResult => {
      const result = asScenario(groupTrial())
      const fault = result.numbers![0]!
      const zones = ['b', 'c'].map((zone) => ({ ...structuredClone(fault.zones[0]!), zone }))
      for (const { outages } of zones) Object.assign(outages!.writes, { badMs: 18_000 })
      const judged = { writes: { badMs, recovered: true } }
      const judgedDowntime = { clients: {}, application: {}, [of]: judged }
      return { ...result, numbers: [{ ...fault, zones, application: zones, judgedDowntime }] }
    }
    const { red, lines, against } = threeBadNights(night(18_000), night(36_000))
    const text = `${of === 'application' ? 'application: ' : ''}downtime of writes`
    expect(red.at(-1)).toBe(true)
    expect(lines.at(-1)).toMatch(new RegExp(`${text}.* 36 s`))
    expect(against.worse).toEqual([expect.stringContaining(text)])
  },
)

const WAITS = [
  { for: 'kubernetes', fromMs: 0, untilMs: 50_000 },
  { for: 'aws', fromMs: 60_000, untilMs: 260_000 },
] as const

test.for<[string, Partial<CatchUp>, FaultNumbers['phases'][number]['phase'], number, number]>([
  ['after the heal began', {}, 'heal-begun', 60_000, 200_000],
  ['after the effect', { isFromEffect: true }, 'pod-ready', 290_000, 220_000],
  ['if the report shows when it began', {}, 'fault-injected', 0, 0],
])('a catch-up loses only the proven waits %s', ([, more, phase, atMs, waitedMs]) => {
  const fault: FaultNumbers = {
    startedAtMs: 0,
    zones: [],
    phases: [{ phase, atMs, deltaMs: 0, evidence: '' }],
    catchUp: { state: 'caught-up', pod: 'db-0', ms: 270_000, readyMs: 260_000, ...more },
    recovery: { waits: WAITS },
  }
  const result = { ...asScenario(groupTrial()), numbers: [fault] }
  expect(observe(result, [result]).figures).toMatchObject([{ value: 270_000, waitedMs }])
})
