import { expect, test } from 'vitest'
import type { FaultNumbers, ZoneService } from '../model/fault-numbers.ts'
import type { Evidence } from '../model/scenario.ts'
import { judgeGoals } from './goals.ts'

const service = (zone: string, rest: Partial<ZoneService>): ZoneService => ({
  zone,
  due: 100,
  ok: 90,
  fail: 10,
  info: 0,
  longestGapMs: 0,
  clockUncertaintyMs: 1,
  ...rest,
})
/**
 * Zone b fails for 16 s. The fault takes zone a away, and its clients are served again 40 s after
 * it is back.
 */
const fault: FaultNumbers = {
  startedAtMs: 0,
  phases: [{ phase: 'heal-begun', atMs: 60_000, deltaMs: 0, evidence: '' }],
  zones: [
    service('a', { firstFailureMs: 10, rtoMs: 99_990, servedAgainMs: 100_000 }),
    service('b', { firstFailureMs: 10, rtoMs: 16_000, servedAgainMs: 16_010 }),
    service('c', { rtoMs: 0 }),
  ],
  rpo: { acknowledged: 3725, lost: 3, lostMs: 4000 },
}
const evidence: readonly Evidence[] = [
  {
    check: 'clients are served during',
    verdict: 'true',
    summary: '',
    measures: ['b', 'c'].map((of) => ({
      of,
      what: 'longest gap',
      value: '1.6 s',
      limit: 'at most 5 s',
      holds: true,
    })),
  },
]
const judge = (goals: Parameters<typeof judgeGoals>[0], numbers = [fault]) =>
  judgeGoals(goals, { evidence, numbers })
const missed = (goals: Parameters<typeof judgeGoals>[0], numbers = [fault]) =>
  judge(goals, numbers)?.measures?.flatMap(({ of, holds }) => (holds ? [] : of))

test.for([
  [41_000, []],
  [39_000, ['a']],
  [15_000, ['a', 'b']],
] as const)('the goal of %i ms without an answer is missed in %j', ([rtoMs, zones]) => {
  expect(missed({ rtoMs })).toEqual(zones)
  expect(judge({ rtoMs })?.verdict).toBe(zones.length === 0 ? 'true' : 'false')
})

test('in a zone with a limit, the time starts at the first failure', () => {
  const late = service('b', { firstFailureMs: 10, rtoMs: 90_000, servedAgainMs: 90_010 })
  expect(missed({ rtoMs: 60_000 }, [{ ...fault, zones: [late] }])).toEqual(['b'])
})

test('a zone that never gets answers again misses every goal', () => {
  const gone = service('c', { firstFailureMs: 10 })
  const seen = judge({ rtoMs: 3_600_000 }, [{ ...fault, zones: [gone] }])
  expect(seen).toMatchObject({
    verdict: 'false',
    summary: 'c: longest time without an answer: until the end (goal: at most 1 h 00 min).',
  })
})

test('the goal for lost writes is none, or only those from a time before the fault', () => {
  expect(judge({ rpoMs: 0 })?.summary).toBe(
    'all zones: loss of acknowledged writes: 3 of 3,725, up to 4.0 s old (goal: none).',
  )
  expect(missed({ rpoMs: 3_000 })).toEqual(['all zones'])
  expect(missed({ rpoMs: 5_000 })).toEqual([])
  const none = { ...fault, rpo: { acknowledged: 9, lost: 0, lostMs: 0 } }
  expect(missed({ rpoMs: 0 }, [none])).toEqual([])
})

test('without a goal or a fault, there is no result', () => {
  expect(judge({})).toBeUndefined()
  expect(judge({ rtoMs: 1, rpoMs: 0 }, [])).toBeUndefined()
})
