import { expect, test } from 'vitest'
import { summaryOf, tried, turn, TURNS } from '../../../test/benches/zone-trials.ts'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import { summarySchema } from '../../base/model/summary.ts'
import type { ApplicationTrial, ZoneTrial } from '../../base/model/zone-trial.ts'
import { answerViews } from '../../report/answer.ts'
import { toHtml } from '../../report/html.ts'
import { toMarkdown } from '../../report/markdown.ts'
import { applicationFailure } from './application-answer.ts'

const stopped = (stoppedMs: number, resumed = true) => ({ stoppedMs, resumed, answered: 0 })
const READS: ApplicationTrial = {
  url: 'http://shop',
  survived: true,
  databaseSurvived: true,
  reads: stopped(40_000),
}
const WRITES = {
  ...READS,
  writes: stopped(50_000),
  loss: { acknowledged: 400, lost: 0, lostMs: 0 },
}
const HUNG = { ...READS, survived: false, reads: stopped(150_000, false) }
const PROBLEM = 'In the application, reads stopped.'

const all = (application: ApplicationTrial): ScenarioResult[] => [
  tried('outage-1', 'a', { application }),
  tried('outage-2', 'b', { application }),
  tried('partition', 'a', { application }),
]
const failed = (name: string, changes: Partial<ZoneTrial> = { application: HUNG }) =>
  tried(name, 'a', { survived: false, problems: [PROBLEM], ...changes })
const NEITHER = { application: { ...HUNG, databaseSurvived: false } }
const BOTH = 'Your PostgreSQL and your application survive the loss of a zone.'
const NOT = 'does not survive the loss of a zone.'
const UNKNOWN = `The run could not find out whether y${BOTH.slice(1)}`

test.for<[string, string, number, ScenarioResult[]]>([
  [
    BOTH,
    'In the application, writes stopped for up to 50 s. Reads stopped for up to 40 s. None of its 1,200 acknowledged writes was lost.',
    0,
    all(WRITES),
  ],
  [
    BOTH,
    'In the application, reads stopped for up to 40 s. Its writes were not tested.',
    0,
    all(READS),
  ],
  [BOTH, 'It lost 6 of 1,200', 0, all({ ...WRITES, loss: { ...WRITES.loss, lost: 2 } })],
  [
    UNKNOWN,
    'does-not-rejoin',
    2,
    all(READS).with(2, tried('partition', 'a', { application: READS, notRejoined: 'x' })),
  ],
  [
    UNKNOWN,
    'Outage of b: The application was not called.',
    2,
    all(READS).with(1, tried('outage-2', 'b')),
  ],
  [
    `Your application ${NOT}`,
    `${PROBLEM} Your PostgreSQL survived this trial.`,
    1,
    [failed('outage-1')],
  ],
  [
    `Your application ${NOT}`,
    'survived the same trials.',
    1,
    [failed('outage-1'), failed('partition')],
  ],
  [`Your PostgreSQL ${NOT}`, PROBLEM, 1, [failed('outage-1'), failed('partition', NEITHER)]],
  [`Your PostgreSQL ${NOT}`, PROBLEM, 1, [failed('outage-1'), failed('partition', {})]],
])('%s … %s', ([headline, text, exitCode, results]) => {
  expect(summaryOf(results)).toMatchObject({
    exitCode,
    zoneLoss: [{ headline, text: expect.stringContaining(text) }],
  })
})

test('a database in doubt is not said to have survived', () => {
  const results = [failed('outage-1', { application: { ...HUNG, databaseSurvived: null } })]

  expect(summaryOf(results).zoneLoss?.[0]?.text).toBe(
    `Your application ${NOT} Outage of a: ${PROBLEM}`,
  )
})

test('a sick zone is told apart from a lost one', () => {
  const asked = [...TURNS, turn('link-cut')]
  const slow = tried('link-cut', 'a', { application: { ...READS, reads: stopped(90_000) } })

  expect(summaryOf([...all(READS), failed('link-cut')], {}, asked).zoneLoss?.[0]?.headline).toBe(
    'Your application does not survive a sick zone.',
  )
  expect(summaryOf([...all(READS), slow], {}, asked).zoneLoss?.[0]?.text).toContain(
    'In the application, reads stopped for up to 40 s.',
  )
})

test('without an application, the answer has no word of one', () => {
  const summary = summaryOf([
    tried('outage-1', 'a'),
    tried('outage-2', 'b'),
    tried('partition', 'a'),
  ])

  expect(JSON.stringify([summary.zoneLoss, answerViews(summary)])).not.toMatch(
    /application|clients of/,
  )
})

test('the table has a row for the database and one for the application', () => {
  const summary = summarySchema.parse(summaryOf([failed('outage-1')]))

  expect(answerViews(summary)).toMatchObject([
    {
      columns: ['zone', 'fault', 'clients of', 'writes lost', 'write downtime', 'read downtime'],
      rows: [
        {
          outcome: 'pass',
          cells: ['a', 'outage, 110 s', 'database', '0 of 1,000', '85 s', 'none'],
        },
        {
          outcome: 'fail',
          cells: [
            'a',
            'outage, 110 s',
            'application',
            'not measured',
            'not measured',
            'until the heal',
          ],
        },
      ],
    },
  ])
  expect(toMarkdown(summary)).toContain('| fault | clients of |')
  expect(toHtml(summary, [])).toContain('<th>clients of</th>')
})

test('without a failed trial, the application gets no blame', () => {
  expect(applicationFailure('PostgreSQL', [], '')).toBeUndefined()
})
