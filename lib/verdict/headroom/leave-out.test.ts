import { expect, test } from 'vitest'
import type { Headroom } from '../../base/model/headroom.ts'
import { NO_RECORD } from '../../base/model/operation.ts'
import { NO_LOAD_FACTS } from '../../base/model/rate.ts'
import { goalsEvidence } from '../goals.ts'
import { judgeGoals } from '../scenario/goals.ts'
import { FAULT } from '../testing/goal-cases.ts'
import { type Fate, S, scenarioLoad } from '../testing/made-up-load.ts'
import { evaluateClients } from '../trial/evaluate-clients.ts'
import { factsOf, type Given } from '../trial/testing/small-trial.ts'
import { TrialHistory } from '../trial/trial-history.ts'
import { asBackground, withoutSearches } from './leave-out.ts'

const step = { servedPerSecond: 0, servers: [] }
const headroom: Headroom = {
  lostZones: ['a'],
  statedRate: 150,
  carriedPerSecond: 300,
  brokeAtPerSecond: 320,
  why: 'It was slow.',
  steps: [
    { ...step, ratePerSecond: 150, verdict: 'true' },
    { ...step, ratePerSecond: 300, verdict: 'true', isConfirmation: true },
    { ...step, ratePerSecond: 320, verdict: 'false' },
  ],
}

/** The fault lasts from second 10 to 90, and the search from 40 to 70. */
function judged(fate: Fate, factor?: number, hasSearched = true): string | undefined {
  const searches = hasSearched ? [{ fromNs: 40 * S, untilNs: 70 * S, headroom }] : []
  const one = scenarioLoad({ fate, hasRate: true })
  const load = {
    ...withoutSearches(one.load, searches),
    logged: asBackground(one.load.logged, searches),
  }
  const demands = { goals: { rtoMs: 5000, p99Ms: 100 }, headroom: factor }
  return goalsEvidence(judgeGoals({ demands, loads: [{ ...one, load }], faults: [FAULT] }))[0]
    ?.verdict
}

const failing =
  (from: number, until: number): Fate =>
  ({ at }) =>
    at + 10 >= from && at + 10 < until ? 'fails' : undefined

test('overload in a search is no downtime, but an outage after it is', () => {
  expect(judged(failing(45, 70), undefined, false)).toBe('false')
  expect(judged(failing(45, 70))).toBe('true')
  expect(judged(failing(45, 78))).toBe('false')
})

test.for([
  [2, true, 'true'],
  [2.1, true, 'unknown'],
  [2.2, true, 'false'],
  [1, false, 'unknown'],
] as const)('a goal of %f, with a search: %s, is %s', ([factor, hasSearched, verdict]) => {
  expect(judged(() => undefined, factor, hasSearched)).toBe(verdict)
})

/** The search lies between the end of the dark, at second 100, and second 160. */
function trial(given: Given) {
  const searches = [{ fromNs: 100 * S, untilNs: 160 * S, headroom }]
  const course = { returned: { zone: 'a', healedNs: 180 * S } }
  const facts = factsOf({ ...given, course, load: withoutSearches(NO_LOAD_FACTS, searches) })
  const history = new TrialHistory(asBackground(facts.history.records, searches), true, true)
  return evaluateClients({ ...facts, history }).row
}

const inSearch = ({ at }: { at: number }) => at >= 102 && at < 158

test('a trial passes in spite of its overload, and has the headroom', () => {
  const row = trial({ change: (one) => inSearch(one) && { outcome: 'fail' } })
  expect(row).toMatchObject({ survived: true, load: { headroom } })
})

test('a write that is lost in the overload fails the trial', () => {
  const row = trial({ shows: ({ at, zone }) => at !== 130 || zone !== 'b' })
  expect(row).toMatchObject({ survived: false, problemKinds: ['lost-writes'], loss: { lost: 1 } })
})

test('a client that leaves no record in the overload makes the trial unknown', () => {
  const row = trial({
    change: ({ at, zone }) => at === 130 && zone === 'b' && { outcome: 'info', error: NO_RECORD },
  })
  expect(row.survived).toBeNull()
})
