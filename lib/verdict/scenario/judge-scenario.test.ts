import { expect, test } from 'vitest'
import type { Evidence } from '../../base/model/scenario.ts'
import { checkDurability } from '../checkers/durability.ts'
import { down, scenarioLoad } from '../testing/made-up-load.ts'
import { judgeScenario } from './judge-scenario.ts'
import { withLoadFigures } from './load-figures.ts'
import type { Ended, ScenarioRecord } from './record.ts'

const check = (verdict: Evidence['verdict']): Evidence => ({
  check: 'own',
  verdict,
  summary: `The check is ${verdict}.`,
  examined: 1,
  atMs: 2e5,
})
const ended = (outcome: Ended['outcome'], reason: string, more: Partial<Ended> = {}): Ended => ({
  outcome,
  reason,
  ...more,
})
const RECORD: ScenarioRecord = {
  declaredFaults: [],
  faults: [{ name: 'zone-partition', beganAtMs: 10_000, seenAtMs: 11_000 }],
  evidence: [check('true')],
  demands: {},
  loads: [],
  errors: {},
}
const MISSED = { demands: { goals: { rtoMs: 5000 } }, loads: [scenarioLoad({ fate: down(0, 10) })] }
const UNMEASURED = { demands: { goals: { rtoMs: 5000 } } }
const { counts } = checkDurability([], { clockUncertaintyNs: 0 }).evidence
const count = { counts, lostAcknowledged: { count: 1, firstAtMs: 0, lastAtMs: 0 } }
const loss = {
  summary: 'One was lost.',
  readAtMs: 2e5,
  isMeasured: false,
  ofEarlierLoads: [],
  count,
}
const LOST = { loads: [scenarioLoad({}, { loss, held: { downUntilHeal: [], holds: [] } })] }
const [doubt, spoiled] = [ended('unknown', 'In doubt.'), ended('unknown', 'Ended early.')]

test.for<[string, Partial<ScenarioRecord>, RegExp]>([
  ['true checks', {}, /^pass $/],
  [
    'a goal that is met, and no check',
    { ...MISSED, demands: { goals: { rtoMs: 20_000 } }, evidence: [] },
    /^unknown .*without a single check/,
  ],
  ['a missed goal', MISSED, /^fail MissedGoalError The writes had/],
  ['a missed goal beside a doubt', { ...MISSED, errors: { body: doubt } }, /^fail MissedGoalError/],
  [
    'a missed goal beside a failed check',
    { ...MISSED, evidence: [check('false')] },
    /^fail CheckFailedError The check is false/,
  ],
  [
    'a missed goal in a trial, which has judged it',
    { ...MISSED, trial: { survived: true } },
    /^pass/,
  ],
  [
    'a last check that fails after the heal',
    {
      evidence: [check('false')],
      errors: { cleanUp: ended('fail', 'A row is gone.', { errorClass: 'DataLossError' }) },
    },
    /^fail cleanUp A row is gone/,
  ],
  ['a goal that was not measured', UNMEASURED, /^unknown InconclusiveError The goal rto/],
  [
    'a skip',
    { ...UNMEASURED, errors: { body: ended('skipped', 'Not here.') } },
    /^skipped body Not here/,
  ],
  [
    'a skip after a loss',
    { ...LOST, errors: { body: ended('skipped', '') } },
    /^fail DataLossError/,
  ],
  [
    'a skip whose clean-up fails',
    { errors: { body: ended('skipped', ''), cleanUp: doubt } },
    /^unknown cleanUp/,
  ],
  [
    'an error before any check',
    { evidence: [], errors: { body: ended('skipped', '') } },
    /^skipped/,
  ],
  [
    'a failure that the body has caught',
    { evidence: [check('false')], errors: { body: doubt } },
    /^fail CheckFailedError/,
  ],
  [
    'a failure in the clean-up after a doubt',
    { errors: { body: doubt, cleanUp: ended('fail', 'Rows.') } },
    /^fail cleanUp Rows/,
  ],
  [
    'a defect in the body',
    { ...MISSED, errors: { body: { ...doubt, foreign: true } } },
    /^unknown body/,
  ],
  [
    'a defect in the clean-up of a failure',
    { ...MISSED, errors: { cleanUp: { ...doubt, foreign: true } } },
    /^fail MissedGoalError/,
  ],
  ['a loss that nobody asked about', LOST, /^fail DataLossError One was lost\. To allow/],
  ['a loss of clients by hand', { loads: [scenarioLoad({}, { loss })] }, /^pass/],
  [
    'a fault that ended early',
    { ...MISSED, errors: { spoiled, body: ended('fail', '') } },
    /^unknown spoiled Ended early/,
  ],
  [
    'lost data all the same',
    { errors: { spoiled, body: ended('fail', 'Lost.', { showsLoss: true }) } },
    /^fail body Lost/,
  ],
  [
    'an unasked loss all the same',
    { ...LOST, errors: { spoiled, body: ended('fail', '') } },
    /^fail DataLossError/,
  ],
  [
    'a loss beyond the goal all the same',
    { ...LOST, demands: { goals: { rpoMs: 1 } }, errors: { spoiled } },
    /^fail MissedGoalError/,
  ],
  [
    'a loss within it',
    {
      ...MISSED,
      loads: [{ ...MISSED.loads[0]!, loss }],
      demands: { goals: { rpoMs: 60_000, rtoMs: 1 } },
      errors: { spoiled },
    },
    /^unknown spoiled/,
  ],
  [
    'a failed trial all the same',
    { trial: { survived: false }, errors: { spoiled, body: ended('fail', '') } },
    /^fail body/,
  ],
])('the verdict on %s', ([, given, text]) => {
  const { fields, source } = judgeScenario({ ...RECORD, ...given })
  expect(
    `${fields.outcome} ${[source ?? fields.errorClass, fields.reason].join(' ').trim()}`,
  ).toMatch(text)
})

test('a check that has failed without its fault blames nobody', () => {
  const record = { ...RECORD, ...MISSED, evidence: [check('true'), check('false')] }
  const verdicts = (errors: ScenarioRecord['errors']) =>
    judgeScenario({ ...record, errors }).evidence.map(({ verdict }) => verdict)
  expect([verdicts({}), verdicts({ spoiled })]).toEqual([
    ['true', 'false', 'false'],
    ['true', 'unknown', 'unknown'],
  ])
})

test('a missed goal says where the goals are', () => {
  expect(judgeScenario({ ...RECORD, ...MISSED }).fields.hint).toContain('set as goals.rto.')
})

test("each fault's numbers get the figures that were judged", () => {
  const numbers = [0, 10_000.4, 500_000].map((startedAtMs) => ({
    startedAtMs,
    phases: [],
    zones: [],
  }))
  const application = scenarioLoad({ fate: down(0, 30) }, { subject: 'application' })
  expect(
    withLoadFigures(numbers, { ...MISSED, demands: {}, loads: [...MISSED.loads, application] }),
  ).toEqual([
    numbers[0],
    {
      ...numbers[1],
      downtimeAtMostMs: 10_000,
      judgedDowntime: {
        clients: expect.objectContaining({ writes: { badMs: 10_000, recovered: true } }),
        application: expect.objectContaining({ writes: { badMs: 30_000, recovered: true } }),
      },
      load: expect.objectContaining({ zones: ['b', 'c'], failoverMs: 10_000, servedPerSecond: 20 }),
    },
    numbers[2],
  ])
  const [unended] = withLoadFigures(numbers.slice(1), {
    demands: {},
    loads: [scenarioLoad({ fate: down(70, 80) })],
  })
  expect(unended?.downtimeAtMostMs).toBeNull()
})

test('a check that is unknown makes a scenario inconclusive, and does not fail it', () => {
  expect(judgeScenario({ ...RECORD, evidence: [check('unknown')] }).fields).toEqual({
    outcome: 'unknown',
    errorClass: 'InconclusiveError',
    reason: 'The check is unknown.',
  })
})
