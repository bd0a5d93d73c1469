import { describe, expect, test } from 'vitest'
import { ended, summaryOf, tried, turn, TURNS } from '../../test/benches/zone-trials.ts'
import { type Measure, RATE_EVIDENCE, type ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import type { ZoneTrial } from '../base/model/zone-trial.ts'
import { withSubstitutes } from '../base/wording/lab-images.ts'
import { toHtml } from './html.ts'
import { toJunitXml } from './junit.ts'
import { toMarkdown } from './markdown.ts'
import { overviews } from './overview.ts'
import { resultLines, summaryLines } from './terminal-lines.ts'
import { MARKUP, redResult, redSummary } from './testing/red-night.ts'
import { samplePassed } from './testing/sample.ts'
import { sampleHeadroom, searchedFault } from './testing/search-sample.ts'

const STYLE = { color: false, columns: undefined }
const reportsOf = (summary: RunSummary) => [
  summaryLines(summary, '.', STYLE).join('\n'),
  toMarkdown(summary),
  toHtml(summary, []).replace(/^[^]*<body>|<h2>Scenarios[^]*$/g, ''),
]

/** The lines of each answer, each after its mark. */
function answersOf(summary: RunSummary) {
  const [survive, lost, down, carry, safe, next] = overviews(summary)[0]!.answers.map(({ lines }) =>
    lines.map(({ mark, text }) => (mark ? `${mark}: ${text}` : text)),
  )
  return { survive, lost, down, carry, safe, next }
}

const trials = (first: Partial<ZoneTrial> = {}) => [
  tried('outage-1', 'a', first),
  tried('outage-2', 'b'),
  tried('partition', 'a'),
]
const withGoals = (result: ScenarioResult, measures: Measure[]): ScenarioResult => ({
  ...result,
  evidence: [{ check: 'goals', verdict: 'true', summary: '', measures }],
})
const outage = (badMs: number, recovered: boolean) =>
  ({ badMs, recovered, unsteadyMs: 0, failed: 1, slow: 0, errorRate: 0 }) as const
const passed = { ...redResult, outcome: 'pass', evidence: [], faults: ['zone-outage'] } as const
const scenarios = (...results: ScenarioResult[]) => ({ ...samplePassed, results })

test.for([
  ['trials', summaryOf(trials())],
  ['scenarios', redSummary],
] as const)('all reports of %s ask in the same order, and end with the lab', ([, run]) => {
  const substitutedImages = [{ name: 'mysql:8.4', standsBehind: 'a build' }]
  const noted = (text: string) => withSubstitutes(text, substitutedImages)
  const rate = { check: RATE_EVIDENCE, verdict: 'true', summary: 'It was lowered.' } as const
  const summary = {
    ...run,
    substitutedImages,
    verdictText: noted(run.verdictText),
    zoneLoss: (run.zoneLoss ?? []).map((answer) => ({ ...answer, text: noted(answer.text) })),
    results: run.results.map((result) => ({ ...result, evidence: [rate] })),
  }
  for (const report of reportsOf(summary)) {
    expect(report).toMatch(
      /Did it survive\?.*What was lost\?.*How long was it down\?.*How much can two zones carry\?.*When was it safe again\?.*What to do next\?.*in place of mysql:8\.4\.\W.*It was lowered/s,
    )
    expect(report.split('The lab used')).toHaveLength(2)
  }
})

test.for([true, false])('each report says whether the timers were short: %s', (hasShortTimers) => {
  for (const report of reportsOf({
    ...redSummary,
    target: { ...redSummary.target, hasShortTimers },
  }))
    expect(report.includes('The lab had short timers')).toBe(hasShortTimers)
})

describe('the answers for a database', () => {
  test('tell each figure of a pass once, and what was not measured', () => {
    expect(answersOf(summaryOf(trials()))).toEqual({
      survive: [expect.stringMatching(/^pass: Yes\. It passed 3 trials\. This holds for outages/)],
      lost: ["None of the clients' 3,000 acknowledged writes was lost."],
      down: ['Writes were down for up to 85 s, and reads had no downtime.'],
      carry: ['skipped: This was not measured. --headroom measures it.'],
      safe: ['skipped: This was not measured.'],
      next: ['The run found nothing that must be fixed.'],
    })
  })

  test('say what went well in a failure', () => {
    const writes = {
      stoppedMs: 0,
      resumed: true,
      answered: 0,
      outage: outage(24_000, true),
      afterHeal: outage(237_000, false),
    }
    const failed = { survived: false, problems: ['Writes were unreliable.'], writes }
    expect(answersOf(summaryOf([tried('outage-1', 'a', failed)]))).toMatchObject({
      survive: [
        'fail: No. Outage of a: Writes were unreliable.',
        "What went well: The clients lost no acknowledged write. With the zone still away, the database's writes came back after 24 s of downtime.",
      ],
      down: [expect.stringContaining('After the heal, writes were down for at least 237 s.')],
      next: [expect.stringContaining('knows no fix')],
    })
  })

  test.for<[string, Partial<ZoneTrial>]>([
    ['lost writes', { loss: { acknowledged: 9, lost: 1, lostMs: 1 } }],
    ['lost earlier writes', { problemKinds: ['lost-earlier-writes'] }],
    ['writes that were not looked for', { problemKinds: ['unread-writes'] }],
  ])('praise nothing in a failure with %s and no failover', ([, change]) => {
    const writes = { stoppedMs: 150_000, resumed: false, answered: 0 }
    const failed = { survived: false, problems: ['It is bad.'], writes, ...change }
    const { survive, lost, down } = answersOf(summaryOf([tried('outage-1', 'a', failed)]))
    expect(survive).toHaveLength(1)
    expect(String(lost)).not.toContain('None')
    expect(String(down)).toContain('at least 150 s')
  })

  test('name the trials that a figure leaves out', () => {
    const catchUp = { state: 'caught-up', pod: 'pg-1', ms: 40_000 } as const
    const [first, ...others] = trials({ survived: false, problems: ['It broke off.'], catchUp })
    const { loss: _loss, writes: _writes, ...trial } = first!.zoneTest!.trial
    const results = [{ ...first!, zoneTest: { ...first!.zoneTest!, trial } }, ...others]
    const gap = 'skipped: Not measured in: Outage of a.'
    expect(answersOf(summaryOf(results))).toMatchObject({
      survive: [expect.anything(), 'What went well: 2 of 3 trials passed.'],
      lost: [expect.stringContaining('2,000'), gap],
      down: [expect.anything(), gap],
      safe: [expect.stringContaining('40 s'), expect.stringContaining('Outage of b')],
    })
  })

  test('prefer a server that stayed behind to a slower one that caught up', () => {
    const results = [
      tried('outage-1', 'a', { catchUp: { state: 'caught-up', pod: 'pg-1', ms: 90_000 } }),
      tried('outage-2', 'b', { catchUp: { state: 'behind', pod: 'pg-2', ms: 30_000 } }),
    ]
    expect(String(answersOf(summaryOf(results)).safe)).toMatch(/^pg-2 still lacked.*Outage of b/)
  })

  test('are no "yes" if trials are missing, although all others passed', () => {
    const { survive, next } = answersOf(summaryOf(trials().slice(0, 1)))
    expect(survive).toEqual([expect.stringMatching(/^unknown: That is not known\./)])
    expect(String(next)).toContain('run again')
  })

  test('point to the advice of a trial that never began', () => {
    const result = { ...ended('outage-1', 'fail'), hint: 'Mend the image.' }
    expect(answersOf(summaryOf([result])).next).toEqual(['Follow the advice of the results below.'])
  })

  test('keep a sick zone apart', () => {
    const writes = { stoppedMs: 91_000, resumed: false, answered: 0 }
    const sick = tried('link-cut', 'a', { towards: 'b', hasNoLimit: true, writes })
    const run = summaryOf([...trials(), sick], {}, [...TURNS, turn('link-cut')])
    const { survive, down } = answersOf(run)
    expect(String(survive)).not.toMatch(/stopped|rto/)
    expect(down?.[1]).toMatch(/^In a sick zone: Writes were down for at least 91 s.*goal rto/)
  })

  test('put each goal beside its figure', () => {
    const met = { of: 'b', value: '1', limit: 'L', holds: true }
    const goals = ['loss of acknowledged writes', 'p99 of reads', 'headroom', 'time to catch up']
    const [first, second] = trials()
    const results = [
      withGoals(first!, [
        { ...met, what: 'downtime of writes' },
        ...goals.map((what) => ({ ...met, what })),
      ]),
      withGoals(second!, [
        { ...met, what: 'downtime of writes', value: '71 s', holds: false },
        { of: 'b', what: 'time to catch up', value: 'not measured', limit: 'L' },
      ]),
    ]
    const { lost, down, carry, safe } = answersOf(summaryOf(results))
    expect([lost, down, carry, safe].map((lines) => lines?.slice(1))).toEqual([
      ['pass: Goal met: loss of acknowledged writes (limit: L).'],
      ['fail: Goal missed: downtime of writes: 71 s (Outage of b) (limit: L).'],
      ['pass: Goal met: p99 of reads: 1 (limit: L).', 'pass: Goal met: headroom: 1 (limit: L).'],
      ['unknown: Goal unknown: time to catch up: not measured (Outage of b) (limit: L).'],
    ])
  })

  test('give no all-clear while something is left to do', () => {
    const left = { ...summaryOf(trials()), leaks: ['A volume is left.'] }
    expect(answersOf(left).next).toEqual(['Put right what the run has not undone.'])
  })
})

describe('the answers for scenarios', () => {
  test('never say "yes", because a scenario may expect an outage', () => {
    expect(answersOf(scenarios(passed)).survive).toEqual([
      'pass: All checks of the scenarios held, through 1 fault.',
    ])
  })

  test.for<Partial<RunSummary>>([
    { zoneLoss: [{ survives: null, text: 'It took no zone away.' }] },
    { notSeenHealthy: ['shop/orders'] },
  ])('are unknown with %j', (change) => {
    expect(String(answersOf({ ...scenarios(passed), ...change }).survive)).toMatch(/^unknown/)
  })

  test("don't let the clients' count hide the loss of other rows", () => {
    const numbers = [{ ...redResult.numbers![0]!, rpo: { acknowledged: 9, lost: 0, lostMs: 0 } }]
    const { survive, lost } = answersOf(
      scenarios({ ...redResult, errorClass: 'DataLossError', numbers }),
    )
    expect(survive).toHaveLength(1)
    expect(lost).toEqual(['fail: mysql/slo/writes: A check found missing or wrong data.'])
  })

  test('follow those for a database, and are absent without a fault', () => {
    const run = summaryOf(trials())
    const titles = overviews({ ...run, results: [...run.results, passed] }).map((one) => one.title)
    expect(titles).toEqual(['Your PostgreSQL survives the loss of a zone.', 'The scenarios'])
    expect(overviews(samplePassed)).toEqual([])
  })
})

describe('a search for headroom', () => {
  const fault = searchedFault()
  const SENTENCE = 'Without us-east-1a, the database carries 410 operations a second'
  const trial = { ...tried('outage-1', 'a', { load: fault.load! }), numbers: [fault] }

  test.for([
    ['a trial', trial, summaryOf([trial])],
    ['a scenario', { ...passed, numbers: [fault] }, scenarios({ ...passed, numbers: [fault] })],
  ] as const)('of %s is in every report', ([, result, summary]) => {
    const card = toHtml(summary, []).split('<h2>Scenarios')[1]
    const others = [card, toJunitXml(summary), resultLines(result, STYLE).join(' ')]
    for (const text of [...reportsOf(summary), ...others]) expect(text).toContain(SENTENCE)
  })

  test('that found nothing comes first, and is marked as not measured', () => {
    const { carriedPerSecond: _carried, ...headroom } = sampleHeadroom
    const failed = tried('outage-2', 'b', { load: { ...fault.load!, headroom } })
    expect(answersOf(summaryOf([trial, failed])).carry).toEqual([
      expect.stringMatching(/^skipped: The headroom was not measured/),
      expect.stringContaining(SENTENCE),
    ])
  })

  test('is drawn with a point for each step, also for one without a p99', () => {
    const page = reportsOf(summaryOf([trial]))[2]!
    const points = [...page.matchAll(/class="point (\w+)"\s+x="(\d+)"\s+y="(\d+)"/g)]
    const byRate = points.toSorted((a, b) => Number(a[2]) - Number(b[2]))
    expect(byRate.map(([, verdict]) => verdict)).toEqual(['true', 'true', 'true', 'false', 'false'])
    const heights = byRate.map((point) => -Number(point[3]))
    expect(heights).toEqual([...new Set(heights)].toSorted((a, b) => a - b))
    expect(page).not.toContain(MARKUP)
  })
})

test('a scenario that fails beside passed trials gets no all-clear', () => {
  const other = { ...ended('x', 'fail'), id: 'shop/own/rows', errorClass: 'DataLossError' }
  const ofTrials = summaryOf(trials())
  const summary = { ...ofTrials, exitCode: 1, results: [...ofTrials.results, other] } as const
  expect(overviews(summary)).toHaveLength(2)
  expect(JSON.stringify(overviews(summary))).not.toContain('nothing that must be fixed')
})

test('a failure with doubts about the data is not praised for them', () => {
  const otherDoubts = [{ kind: 'stale-reads', text: 'Writes may yet be lost.' }]
  const failed = { survived: false, problems: ['It was down.'], problemKinds: ['over-limit'] }
  const { survive, lost } = answersOf(summaryOf(trials({ ...failed, otherDoubts })))
  expect(survive?.join(' ')).not.toContain('lost no acknowledged write')
  expect(lost).toEqual([expect.stringContaining('Writes may yet be lost.')])
})
