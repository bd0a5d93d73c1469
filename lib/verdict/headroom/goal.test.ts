import { expect, test } from 'vitest'
import type { Headroom, Step } from '../../base/model/headroom.ts'
import { loadOf } from '../checkers/testing/records.ts'
import { checkHeadroom } from './goal.ts'
import { LOST_IN_SEARCH } from './leave-out.ts'
import { UNMEASURED_GOALS } from '../goals.ts'
import { judgeGoals } from '../scenario/goals.ts'
import { faultIn, minuteUnder, seconds } from '../testing/small-load.ts'
import { evaluateHeadroom } from '../trial/evaluate-headroom.ts'

const step = (ratePerSecond: number, verdict: Step['verdict']): Step => ({
  ratePerSecond,
  verdict,
  servedPerSecond: ratePerSecond,
  servers: [],
})
const headroom: Headroom = {
  lostZones: ['a'],
  statedRate: 100,
  carriedPerSecond: 150,
  brokeAtPerSecond: 160,
  why: 'db-1 reached its CPU limit.',
  steps: [step(100, 'true'), step(160, 'false'), step(150, 'true')],
}
const SEARCHED = loadOf([], { searches: [{ ...seconds(20, 25), headroom }] })

function inScenario(load: typeof SEARCHED, demands: object): string[] {
  const fault = faultIn('a', 10, 30)
  const facts = { loads: [minuteUnder([fault], [], { load })], faults: [fault], demands }
  return judgeGoals(Object.create(facts))
    .filter(({ setting }) => setting === 'goals.headroom')
    .map(({ verdict }) => verdict)
}

function inTrial(load: typeof SEARCHED, factor?: number): string[] {
  const record = Object.create({ plan: { headroom: factor }, clients: { load } })
  const { wrong, unknown, found } = evaluateHeadroom(record)
  return [...found.map(({ verdict }) => verdict), ...[...wrong, ...unknown].map(({ kind }) => kind)]
}

test.for([
  [undefined, []],
  [1.5, ['true']],
  [1.55, ['unknown', 'headroom-unknown']],
  [1.6, ['false', 'too-little-headroom']],
] as const)(
  'if 150 of 100 were carried and 160 were not, the goal %s gives %j',
  ([factor, found]) => {
    expect(inTrial(SEARCHED, factor)).toEqual(found)
    expect(inScenario(SEARCHED, { headroom: factor })).toEqual(found.slice(0, 1))
  },
)

test('without a search the goal is unknown, unless a scenario accepts that', () => {
  const accepted = { headroom: 2, accept: [UNMEASURED_GOALS] }
  expect(inTrial(loadOf([]), 2)).toEqual(['unknown', 'headroom-unknown'])
  expect(inScenario(loadOf([]), { headroom: 2 })).toEqual(['unknown'])
  expect(inScenario(loadOf([]), accepted)).toEqual(['true'])
  expect(inScenario(SEARCHED, accepted)).toEqual(['false'])
})

test('a missed goal says what was demanded, and what gave out', () => {
  expect(checkHeadroom(headroom, 2, '').text).toMatch(/demands 200 .* db-1 reached its CPU limit/)
})

test("a scenario's goal rpo allows no loss during a search", () => {
  const fault = faultIn('a', 10, 30)
  const lostAcknowledged = { count: 1, firstAtMs: 22_000, lastAtMs: 22_000 }
  const count = { counts: { acknowledged: 9, lost: 1 }, lostAcknowledged }
  const loss = Object.create({ summary: '', count, readAtMs: 60_000 })
  const loads = [minuteUnder([fault], [], { load: SEARCHED, loss })]
  const facts = { loads, faults: [fault], demands: { goals: { rpoMs: 60_000 } } }
  const [found] = judgeGoals(Object.create(facts))
  expect(found).toMatchObject({ verdict: 'false', text: expect.stringContaining(LOST_IN_SEARCH) })
})
