import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { FAILED, UNRECORDED, writeAt } from '../testing/small-load.ts'
import type { TrialPlan } from './record.ts'
import { during, factsOf, type Given, judge } from './testing/small-trial.ts'
import { TrialHistory } from './trial-history.ts'
import { evaluateUnservedSets } from './unserved-sets.ts'

/** Zone a is dark from second 10 to 100, and the limit is 30 s. */
const FACTS = factsOf({})

function kindsFound(records: OperationRecord[], plan: Partial<TrialPlan> = {}) {
  const history = new TrialHistory(records, true, true)
  const found = evaluateUnservedSets({ ...FACTS, plan: { ...FACTS.plan, ...plan }, history })
  return {
    wrong: found.wrong.map(({ kind }) => kind),
    unknown: found.unknown.map(({ kind }) => kind),
  }
}

/** Inserts of one set in zone b, which fail at these seconds. */
function writes(seconds: number[], more: Partial<OperationRecord> = {}): OperationRecord[] {
  return seconds.map((at) =>
    writeAt(at, 2, { kind: 'insert', zone: 'b', lane: 0, ...FAILED, ...more }),
  )
}

function reads(seconds: number[], more: Partial<OperationRecord> = {}): OperationRecord[] {
  return writes(seconds, { kind: 'read-set', ...more })
}

const LONG = [20, 40, 60]
const SERVED = { outcome: 'ok' } as const

test('A set whose reads fail for longer than the limit, and never resume, fails the trial', () => {
  expect(kindsFound(reads(LONG))).toEqual({ wrong: ['over-limit'], unknown: [] })
})

test('A trial without a limit allows that', () => {
  expect(kindsFound(reads(LONG), { hasNoLimit: true })).toEqual({ wrong: [], unknown: [] })
})

test.for<[string, OperationRecord[]]>([
  ['last no longer than the limit', reads([20, 40, 50])],
  ['are only two', reads([20, 60])],
  ['are followed by an answer', [...reads([70], SERVED), ...reads(LONG)]],
  ['are in the lost zone', reads(LONG, { zone: 'a' })],
  ['come after the heal', reads([110, 130, 150])],
  ['have no record', reads(LONG, UNRECORDED)],
  ['belong to no lane', reads(LONG).map(({ lane: _lane, ...read }) => read)],
])('Failed reads say nothing against a set if they %s', ([, records]) => {
  expect(kindsFound(records)).toEqual({ wrong: [], unknown: [] })
})

test.for<[string, OperationRecord[]]>([
  ['no other set is written', []],
  ['another set is served', writes([55, 58], { key: 'other', ...SERVED })],
  ['another set fails once', writes([58], { key: 'other' })],
  ['another set has failed long before', writes([45, 48], { key: 'other' })],
])('A set whose last writes fail makes the trial unknown if %s', ([, others]) => {
  expect(kindsFound([...writes([56, 58, 60]), ...others])).toEqual({
    wrong: [],
    unknown: ['not-steady'],
  })
})

test('A set whose last writes fail together with those of another was stopped by the failover', () => {
  const other = [
    ...writes([55, 58], { key: 'other' }),
    ...writes([62], { key: 'other', ...SERVED }),
  ]
  expect(kindsFound([...writes(LONG), ...other])).toEqual({ wrong: [], unknown: [] })
})

const FAILING = { latest: [21, 41, 61], write: [56, 58, 60] }
/** Another set of zone b, whose only operations fail. */
const otherSet =
  (failing: keyof typeof FAILING): NonNullable<Given['change']> =>
  ({ what, zone, at }) =>
    what === failing &&
    zone === 'b' &&
    FAILING[failing].includes(at) && { key: 'other', lane: 0, ...FAILED, found: [] }

test.for([
  ['latest', false, 'over-limit'],
  ['write', null, 'not-steady'],
] as const)(
  'A trial in which each %s of one set fails was not served in the dark',
  ([what, survived, kind]) => {
    const row = judge({ change: otherSet(what), plan: { acceptsErrors: true } })
    expect([row.survived, row.problemKinds, row.verdict.wasServedInDark]).toEqual([
      survived,
      [kind],
      false,
    ])
  },
)

test('Downtime that has broken its limit gets no second message about a set', () => {
  const change: Given['change'] = (one) =>
    otherSet('latest')(one) || during('write', 10, 50, FAILED)(one)
  expect(judge({ change }).problemKinds).toEqual(['over-limit'])
})
