import { expect, test } from 'vitest'
import { FREEZE_EVIDENCE } from '../../base/model/freeze.ts'
import type { Measure, ScenarioInfo, ScenarioResult } from '../../base/model/scenario.ts'
import { decideExit } from './exit-code.ts'
import { answersOf } from '../../runner/results/answers.ts'

const info: ScenarioInfo = {
  id: 'mysql/zone-outage/writes',
  file: 'scenarios/mysql/zone-outage.scenario.ts',
  title: 'writes go on',
  options: { tags: [], zoneLoss: true },
}
const { options: _options, ...named } = info
const result = (
  rest: Partial<ScenarioResult> & Pick<ScenarioResult, 'outcome'>,
): ScenarioResult => ({
  ...named,
  tags: [],
  evidence: [],
  startedAtMs: 0,
  durationMs: 1,
  ...rest,
})
const unanswered = {
  of: 'b',
  what: 'longest time without an answer (writes)',
  phase: 'during',
  value: '61.2 s',
  limit: 'at most 5.0 s',
  holds: false,
} as const
const service = { due: 1000, ok: 0, fail: 1000, info: 0, longestGapMs: 0, clockUncertaintyMs: 0 }
const rpo = { acknowledged: 3725, lost: 0, lostMs: 0 }
const none = { badMs: 0, recovered: true, unsteadyMs: 0, failed: 0, slow: 0, errorRate: 0 }
const served = { ...service, zone: 'b', ok: 1000, fail: 0, outages: { writes: none, reads: none } }
const cordon = { startedAtMs: 0, phases: [], zones: [{ ...service, zone: 'a' }, served] }
const uncounted = { ...cordon, lostZones: ['a'] }
const outage = { ...uncounted, rpo }
const answerZoneLoss = (asked: ScenarioInfo[], results: ScenarioResult[]) =>
  answersOf(
    { target: { images: [] }, options: { asksZoneLoss: true, goals: { rpoMs: 5000 } } },
    asked,
    results,
  ).zoneLoss!

test.for<[string, NonNullable<ScenarioResult['numbers']>]>([
  ['took no zone away', []],
  ['took no zone away', [{ ...cordon, rpo }]],
  ['did not show that clients', [{ ...outage, zones: [] }]],
  ['did not show that clients', [{ ...outage, zones: [], downtimeAtMostMs: 0 }]],
  ['did not show that clients', [{ ...outage, downtimeAtMostMs: 151_000 }]],
  ['did not show that clients', [{ ...outage, downtimeAtMostMs: null }]],
  [
    'did not show that clients',
    [
      {
        ...outage,
        zones: [
          {
            ...served,
            outages: { reads: none, writes: { ...none, badMs: 1000, recovered: false } },
          },
        ],
      },
    ],
  ],
  [
    'did not show that clients',
    [
      {
        ...outage,
        zones: [{ ...served, outages: { reads: none, writes: { ...none, badMs: 151_000 } } }],
      },
    ],
  ],
  [
    'did not show that clients',
    [
      {
        ...outage,
        phases: [{ phase: 'heal-begun', atMs: 60_000, deltaMs: 0, evidence: '' }],
        zones: [{ ...served, rtoMs: 70_000, servedAgainMs: 71_000 }],
      },
    ],
  ],
  ['lost writes were not counted', [uncounted]],
  ['although 3 of', [{ ...outage, rpo: { ...rpo, lost: 3, lostMs: 6000 } }]],
])('a scenario that passed is no proof of survival: %s', ([why, numbers]) => {
  expect(answerZoneLoss([info], [result({ outcome: 'pass', numbers })])).toEqual([
    { survives: null, text: expect.stringContaining(why) },
  ])
})

test('a scenario without a result keeps the others from answering', () => {
  const passed = result({ outcome: 'pass', numbers: [outage] })
  expect(answerZoneLoss([info, { ...info, id: 'mysql/own/other' }], [passed])).toEqual([
    { survives: null, text: expect.stringContaining('other has no result') },
  ])
})

test.for<[ScenarioResult, boolean | null, number, string]>([
  [
    result({ outcome: 'pass', numbers: [outage] }),
    true,
    0,
    'Your MySQL survives the loss of a zone: clients in the other zones could still read and write, and none of 3,725 acknowledged writes was lost',
  ],
  [
    result({
      outcome: 'fail',
      reason:
        'Nothing was acknowledged in zone b for 61.2 s, longer than 5.0 s; the others: 9 × E. More.',
    }),
    false,
    1,
    'Your MySQL does not survive the loss of a zone: Nothing was acknowledged in zone b for 61.2 s, longer than 5.0 s',
  ],
  [
    result({
      outcome: 'fail',
      reason: 'Zone b, during: Nothing …',
      evidence: [
        {
          check: 'clients are served during (writes)',
          verdict: 'false',
          summary: '',
          measures: [unanswered],
        },
      ],
    }),
    false,
    1,
    'Your MySQL does not survive the loss of a zone: in b, the longest time without an answer (writes) during the fault was 61.2 s (limit: at most 5.0 s)',
  ],
  [
    result({
      outcome: 'fail',
      numbers: [
        {
          startedAtMs: 0,
          phases: [{ phase: 'heal-begun', atMs: 60_000, deltaMs: 0, evidence: '' }],
          zones: [{ ...service, zone: 'b', rtoMs: 70_000, servedAgainMs: 71_000 }],
        },
      ],
      evidence: [{ check: 'served', verdict: 'false', summary: '', measures: [unanswered] }],
    }),
    false,
    1,
    'Your MySQL does not survive the loss of a zone: in b, there was no answer (writes) until the lost zone was back',
  ],
  [
    result({
      outcome: 'fail',
      errorClass: 'MissedGoalError',
      reason: 'us-east-1b: longest time …',
      evidence: [
        {
          check: 'goals',
          verdict: 'false',
          summary: '',
          measures: [
            {
              of: 'us-east-1b',
              what: 'longest time without an answer',
              value: '80 s',
              limit: 'at most 60 s',
              holds: false,
            },
          ],
        },
      ],
    }),
    false,
    1,
    'Your MySQL does not survive the loss of a zone: in us-east-1b, the longest time without an answer was 80 s (limit: at most 60 s)',
  ],
  [
    result({
      outcome: 'pass',
      numbers: [{ ...outage, rpo: { ...rpo, lost: 3, lostMs: 4000 } }],
    }),
    true,
    0,
    'Your MySQL survives the loss of a zone: clients in the other zones could still read and write, and only 3 of 3,725 acknowledged writes were lost, which your goal allows',
  ],
  [
    result({ outcome: 'pass', evidence: [FREEZE_EVIDENCE], numbers: [outage] }),
    true,
    0,
    `Your MySQL survives the loss of a zone: clients in the other zones could still read and write, and none of 3,725 acknowledged writes was lost. ${FREEZE_EVIDENCE.summary.slice(0, -1)}`,
  ],
  [
    result({ outcome: 'skipped', reason: 'needs 2 zones with a usable node (the target has 1)' }),
    null,
    2,
    'The run could not find out whether your MySQL survives the loss of a zone: needs 2 zones with a usable node (the target has 1)',
  ],
])('%o becomes one sentence', ([one, survives, exitCode, text]) => {
  const zoneLoss = answerZoneLoss([info], [one])
  expect(zoneLoss).toEqual([{ survives, text: `${text}.` }])
  const ending = { results: [one], zoneLoss, leaks: [], undoErrors: [], harnessErrors: [] }
  expect(decideExit(ending)).toEqual({ exitCode, verdictText: text })
  // Other problems decide the exit code, and don't hide the answer.
  expect(decideExit({ ...ending, leaks: ['PVC x is left.'] })).toEqual({
    exitCode: 4,
    verdictText: `${text}. Not everything is as it was before: PVC x is left`,
  })
  expect(decideExit({ ...ending, harnessErrors: ['Logs could not be collected.'] })).toEqual({
    exitCode: 5,
    verdictText: `${text}. zonefall itself failed: Logs could not be collected`,
  })
})

test('an answer other than "survives" says that DNS was in one zone', () => {
  const run = { target: { images: [], onlyDnsZone: 'a' }, options: { asksZoneLoss: true } } as const
  const answer = (outcome: 'pass' | 'fail'): string | undefined =>
    answersOf(run, [info], [result({ outcome, numbers: [outage] })]).zoneLoss?.[0]?.text
  expect(answer('fail')).toContain('All pods of CoreDNS were in a.')
  expect(answer('pass')).not.toContain('CoreDNS')
})

test('lost data comes first, and a missed goal does not hide the check that failed', () => {
  const failed = result({
    outcome: 'fail',
    reason: 'Two primaries took writes.',
    numbers: [{ startedAtMs: 0, phases: [], zones: [], rpo: { ...rpo, lost: 240 } }],
    evidence: [
      { check: 'one primary', verdict: 'false', summary: '' },
      { check: 'goals', verdict: 'false', summary: '', measures: [unanswered] },
    ],
  })
  expect(answerZoneLoss([info], [failed])[0]?.text).toContain(
    ': 240 of 3,725 acknowledged writes were lost; Two primaries took writes.',
  )
})

test.for<[string, string, Measure]>([
  ['in c, the longest time', 'served', { ...unanswered, of: 'c' }],
  ['in b, the share', 'served', { ...unanswered, what: 'share' }],
  ['An assertion failed.', 'goals', unanswered],
])(
  'the wait of b for the lost zone does not explain another failure: %s',
  ([text, check, measure]) => {
    const failed = result({
      outcome: 'fail',
      reason: 'An assertion failed.',
      numbers: [
        {
          startedAtMs: 0,
          phases: [{ phase: 'heal-begun', atMs: 60_000, deltaMs: 0, evidence: '' }],
          zones: [
            { ...served, rtoMs: 70_000, servedAgainMs: 71_000 },
            { ...served, zone: 'c' },
          ],
        },
      ],
      evidence: [
        { check: 'one primary', verdict: 'true', summary: '' },
        { check, verdict: 'false', summary: '', measures: [measure] },
      ],
    })
    expect(answerZoneLoss([info], [failed])[0]?.text).toContain(text)
  },
)
