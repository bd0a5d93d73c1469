import { expect, test } from 'vitest'
import { NO_LOAD_FACTS } from '../../base/model/rate.ts'
import { evaluateTrial } from './evaluate-trial.ts'
import { GOOD, PLAN, rowOf, withCourse } from './testing/good-trial.ts'

test.for([
  [2, true, []],
  [2.1, null, ['headroom-unknown']],
  [3, false, ['too-little-headroom']],
] as const)('a goal of %f, if 2 times the rate is carried and 2.2 not', ([goal, ...wanted]) => {
  const step = { servedPerSecond: 0, servers: [], isConfirmation: true } as const
  const steps = [
    { ...step, ratePerSecond: 200, verdict: 'true' },
    { ...step, ratePerSecond: 220, verdict: 'false' },
  ] as const
  const headroom = { lostZones: ['a'], statedRate: 100, carriedPerSecond: 200, why: '', steps }
  const load = { ...NO_LOAD_FACTS, searches: [{ fromNs: 0, untilNs: 0, headroom }] }
  const clients = { ...GOOD.clients, load }
  const row = rowOf({ ...GOOD, plan: { ...PLAN, headroom: goal }, clients })
  expect([row.survived, row.problemKinds]).toEqual(wanted)
  expect(row.problems).toEqual(wanted[1].map(() => expect.stringContaining('carries at least 200')))
})

test('a trial whose return is known from another has no time to catch up of its own', () => {
  const catchUp = { state: 'falling-behind', pod: 'db-0', ms: 1 } as const
  const row = rowOf({ ...withCourse({ catchUp }), plan: { ...PLAN, isReturnKnown: true } })
  expect([row.survived, row.isReturnKnown, row.catchUp]).toEqual([true, true, undefined])
  expect(rowOf(GOOD)).not.toHaveProperty('catchUp')
})

test.for([
  [['db-0'], 'unknown'],
  [[], 'true'],
] as const)('a goal for a return of %j that nobody saw is %s', ([pods, verdict]) => {
  const plan = { ...PLAN, catchUp: { goalMs: 1000 } }
  const { goals } = evaluateTrial({ ...GOOD, plan, hit: { pods } })
  expect(goals.catchUpMs).toMatchObject([{ verdict }])
})

test('a probe that kills a server during the backlog of a search makes a trial unknown', () => {
  const probeKill = { id: 'probe-kills-recovery', reason: '', fix: '' }
  const span = { fromNs: 0, untilNs: 0 }
  const load = { ...NO_LOAD_FACTS, searches: [{ ...span, backlog: span }] }
  const row = rowOf({ ...withCourse({ probeKill }), clients: { ...GOOD.clients, load } })
  expect([row.survived, row.problemKinds]).toEqual([null, ['still-behind']])
})

test.for(['rtoMs', 'rpoMs'] as const)('the goal %s has figures of the application too', (goal) => {
  const application = {
    requests: { url: 'http://shop', read: 'GET /', write: 'PUT /' },
    pods: [],
    operations: GOOD.clients.operations,
  }
  const [alone, both] = [GOOD, { ...GOOD, application }].map((one) => evaluateTrial(one).goals)
  expect(alone?.[goal].length).toBeGreaterThan(0)
  expect(both?.[goal].length).toBeGreaterThan(alone![goal].length)
})

test('a trial without a load has not measured the goal headroom', () => {
  const clients = { ...GOOD.clients, load: undefined }
  expect(rowOf({ ...GOOD, plan: { ...PLAN, headroom: 2 }, clients }).problemKinds).toEqual([
    'headroom-unknown',
  ])
})

test('a trial that has found all writes meets the goal rpo', () => {
  expect(evaluateTrial(GOOD).goals.rpoMs).toMatchObject([{ verdict: 'true' }])
})
