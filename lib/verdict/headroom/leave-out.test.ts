import { expect, test } from 'vitest'
import type { Headroom } from '../../base/model/headroom.ts'
import { NO_RECORD, type OperationRecord } from '../../base/model/operation.ts'
import { NO_LOAD_FACTS } from '../../base/model/rate.ts'
import { goalsEvidence } from '../goals.ts'
import { judgeGoals } from '../scenario/goals.ts'
import { FAULT } from '../testing/goal-cases.ts'
import { type Fate, S, scenarioLoad } from '../testing/made-up-load.ts'
import { FAILED, seconds, writesIn } from '../testing/small-load.ts'
import { evaluateClients } from '../trial/evaluate-clients.ts'
import { factsOf, type Given } from '../trial/testing/small-trial.ts'
import { TrialHistory } from '../trial/trial-history.ts'
import { headroomIn } from './goal.ts'
import { asBackground, unlessOfBacklog, withoutSearches } from './leave-out.ts'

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
function judged(fate: Fate, factor?: number, hasSearched = true, p99Ms = 100): string | undefined {
  const searches = hasSearched ? [{ fromNs: 40 * S, untilNs: 70 * S, headroom }] : []
  const one = scenarioLoad({ fate, hasRate: true })
  const load = {
    ...withoutSearches(one.load, searches),
    logged: asBackground(one.load.logged, searches),
  }
  const demands = { goals: { rtoMs: 5000, p99Ms }, headroom: factor }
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

test('a bad second just before a search does not last through it', () => {
  expect(judged(({ at }) => (Math.floor(at) === 29 ? 1500 : undefined), 1, true, 2000)).toBe('true')
})

test.for([
  [2, true, 'true'],
  [2.1, true, 'unknown'],
  [2.2, true, 'false'],
  [1, false, 'unknown'],
] as const)('a goal of %f, with a search: %s, is %s', ([factor, hasSearched, verdict]) => {
  expect(judged(() => undefined, factor, hasSearched)).toBe(verdict)
})

/** The dark lasts from second 10 to 100, and the search from 20 to 70. */
function trial(given: Given) {
  const searches = [{ fromNs: 20 * S, untilNs: 70 * S, headroom }]
  const facts = factsOf({ ...given, load: withoutSearches(NO_LOAD_FACTS, searches) })
  const history = new TrialHistory(asBackground(facts.history.records, searches), true, true)
  return evaluateClients({ ...facts, history }).row
}

const inSearch = ({ at }: { at: number }) => at >= 22 && at < 68

test('a trial passes in spite of its overload, and has the headroom', () => {
  const row = trial({ change: (one) => inSearch(one) && { outcome: 'fail' } })
  expect(row).toMatchObject({ survived: true, darkMs: 40_000, load: { headroom } })
})

test('a write that is lost in the overload fails the trial', () => {
  const row = trial({ shows: ({ at, zone }) => at !== 30 || zone !== 'b' })
  expect(row).toMatchObject({ survived: false, problemKinds: ['lost-writes'], loss: { lost: 1 } })
})

test('no goal allows that loss, nor does the return of the zone mend it', () => {
  const isLost = ({ at, zone }: { at: number; zone: string }) => at === 30 && zone === 'b'
  const allowed = trial({ plan: { rpoMs: 60_000 }, shows: (write) => !isLost(write) })
  expect(allowed.problems).toEqual([expect.stringContaining('No goal allows')])
  const mended = trial({ shows: (write, read) => !isLost(write) || read.at > 110 })
  expect(mended.problems).toEqual([expect.stringContaining('missing until a was back')])
})

test('a client that leaves no record in the overload makes the trial unknown', () => {
  const row = trial({
    change: ({ at, zone }) => at === 30 && zone === 'b' && { outcome: 'info', error: NO_RECORD },
  })
  expect(row.survived).toBeNull()
})

/** The searching trial's zone is back at second 100, and its writes are slow or fail as given from then on. */
function afterHeal(change: Partial<OperationRecord>, hasBacklog: boolean, plan = {}) {
  const backlog = { fromNs: 100 * S, untilNs: 200 * S }
  const searches = [{ fromNs: 20 * S, untilNs: 70 * S, headroom, ...(hasBacklog && { backlog }) }]
  const facts = factsOf({
    plan,
    load: withoutSearches(NO_LOAD_FACTS, searches),
    change: ({ what, at }) =>
      what === 'write' && at >= 110 && at < 180 && { doneNs: (at + 2) * S, ...change },
  })
  return evaluateClients(facts).row
}

test('a slow return after a search is unknown, but one without any answer fails', () => {
  expect(afterHeal({}, false).survived).toBe(false)
  expect(afterHeal({}, true)).toMatchObject({
    survived: null,
    problems: [expect.stringContaining('run this without a search')],
  })
  expect(afterHeal({ outcome: 'fail' }, true).survived).toBe(false)
})

test('a search after a passed outage of its zone leaves the return to that one', () => {
  expect(afterHeal({}, true, { isReturnKnown: true }).survived).toBe(true)
})

test('a time to catch up that is missed after a search is unknown', () => {
  const missed = { verdict: 'false', text: 'It took too long.', measures: [] } as const
  const span = { fromNs: 0, untilNs: S }
  const verdicts = [[span], [{ ...span, backlog: span }]].map(
    (searches) => unlessOfBacklog(missed, { searches }).verdict,
  )
  expect(verdicts).toEqual(['false', 'unknown'])
})

test('an outage that reaches into a search counts until a second after its last failure', () => {
  const logged = writesIn('b', 20, [8, 12, FAILED])
  const first = asBackground(logged, [seconds(10, 20)]).find(({ background }) => background)
  expect(first?.dueNs).toBe(13 * S)
})

test('what was measured in a search is left out, and what reaches beyond it stays', () => {
  const [inside, across, outside] = [seconds(12, 14), seconds(18, 22), seconds(30, 32)]
  const spans = [inside, across, outside]
  const facts = {
    ...NO_LOAD_FACTS,
    busy: spans.map((span) => ({ of: 'host' as const, ...span })),
    servers: spans.map((span) => ({ pod: 'db-0', zone: 'b', ...span })),
  }
  expect(withoutSearches(facts, [seconds(10, 20)])).toMatchObject({
    busy: [across, outside],
    servers: [outside],
  })
})

test('a backlog takes nothing from a time to catch up that is met', () => {
  const met = { verdict: 'true', text: 'It was quick.', measures: [] } as const
  const span = seconds(0, 1)
  expect(unlessOfBacklog(met, { searches: [{ ...span, backlog: span }] })).toEqual(met)
})

test('a fault gets the result of its own search, and of no other', () => {
  const searches = [seconds(5, 6), { ...seconds(10, 20), headroom }]
  const found = [seconds(0, 30), seconds(30, 60)].map((span) => headroomIn({ searches }, span))
  expect(found).toEqual([headroom, undefined])
})

test('a load without a search is not copied', () => {
  const records = writesIn('b', 5)
  expect(asBackground(records, [])).toBe(records)
  expect(withoutSearches(NO_LOAD_FACTS, [])).toBe(NO_LOAD_FACTS)
})

test('a prompt write of the background load does not end an outage that a search begins in', () => {
  const [prompt] = writesIn('b', 1)
  const failed = writesIn('b', 5, [0, 5, FAILED]).slice(1)
  const records = asBackground([{ ...prompt!, background: true }, ...failed], [seconds(0, 5)])
  expect(records.slice(1)).toEqual(failed)
})
