import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import type { Counted } from '../../base/model/rate.ts'
import { casesOf } from '../judge/cases.ts'
import { FAILED, seconds, UNRECORDED, writeAt } from '../testing/small-load.ts'
import { checkAvailability } from './availability.ts'
import { divideIntoPhases, type Phase } from './phases.ts'
import { answeredShare, unservedShare } from './served-share.ts'
import { checkService } from './service.ts'
import { loadOf, record } from './testing/records.ts'

const S = 1e9
/** In seconds: when a fault began, when it was seen to act, and its heal. */
type Fault = [number, number, number]
/** So many operations of the background load, with the second in which they were due, and in which they ended. */
type Some = [count: number, due: number, done?: number]

/**
 * Judges a load of 100 operations a second in the background. They and the logged ones all do what the claim
 * expects, but for some in the background.
 */
function verdictOf(
  claim: { minRatio: number } | { maxRatio: number },
  faults: Fault[],
  [count, due, done = due + 0.01]: Some,
): string {
  const isRefusal = 'maxRatio' in claim
  const usual = (second: number) =>
    ({
      zone: 'a',
      kind: 'insert',
      dueNs: second * S,
      doneNs: (second + 0.01) * S,
      outcome: isRefusal && second >= 10 && second < 50 ? 'fail' : 'ok',
    }) as const
  const history = Array.from({ length: 240 }, (_, at) =>
    record({ ...usual(at / 4), sentNs: (at / 4) * S }),
  )
  const background: Counted[] = [
    ...Array.from({ length: 60 }, (_, second) => Object.assign(usual(second), { count: 100 })),
    { ...usual(due), doneNs: done * S, outcome: isRefusal ? 'ok' : 'fail', count },
  ]
  const times = faults.map(([begin, seen, end]) => ({
    beginNs: begin * S,
    seenNs: seen * S,
    endNs: end * S,
    backNs: end * S,
  }))
  const phases = divideIntoPhases(times, [], 60 * S)
  const clock = { clockUncertaintyNs: 0, phases }
  return checkService(
    loadOf(history, { background }),
    { zones: ['a'], phase: 'during', ...claim },
    clock,
  ).verdict
}

const SEEN_LATE: Fault = [10, 30, 50]
const MID_SECOND: Fault = [10.5, 30.5, 49.5]

test.for<[string, Fault[], Some, string]>([
  ['one answer under the fault', [SEEN_LATE], [1, 40], 'false'],
  ['answers before the fault was seen to act', [SEEN_LATE], [50, 20], 'true'],
  ['answers from just before it was seen to act', [MID_SECOND], [50, 30.2], 'true'],
  ['one answer just after it was seen to act', [MID_SECOND], [1, 30.5], 'false'],
  ['one answer under a short fault', [[10, 10, 11.1]], [1, 10.5], 'false'],
  ['answers that came only after the heal', [SEEN_LATE], [50, 48, 51], 'true'],
  [
    'one answer before a second fault',
    [
      [10, 11, 50],
      [29, 30, 50],
    ],
    [1, 20],
    'false',
  ],
])('a claim that all were refused, with %s in the background', ([, faults, some, verdict]) => {
  expect(verdictOf({ maxRatio: 0 }, faults, some)).toBe(verdict)
})

test.for<[string, Fault[], Some, string]>([
  ['errors before the fault', [SEEN_LATE], [90, 5], 'true'],
  ['errors after the heal', [SEEN_LATE], [90, 55], 'true'],
  ['errors before the fault was seen to act', [SEEN_LATE], [90, 20], 'false'],
  ['0.5 % of errors since it was seen to act', [SEEN_LATE], [10, 40], 'true'],
  ['1.5 % of errors since it was seen to act', [SEEN_LATE], [30, 40], 'false'],
  [
    '1.5 % of errors since a second fault',
    [
      [10, 11, 50],
      [29, 30, 50],
    ],
    [30, 40],
    'false',
  ],
  ['errors from the second in which the fault began', [MID_SECOND], [90, 10.2], 'unknown'],
  ['such errors, the first of which the fault has hit', [MID_SECOND], [90, 10.4, 10.9], 'unknown'],
  ['too few errors from that second to matter', [MID_SECOND], [40, 10.2], 'true'],
  ['two more errors from that second', [MID_SECOND], [42, 10.2], 'unknown'],
  ['errors from the second before that', [MID_SECOND], [90, 9.9, 10.6], 'true'],
  ['errors from the second in which it was seen to act', [MID_SECOND], [30, 30.2], 'false'],
  ['errors that may have been due after the heal', [MID_SECOND], [90, 49.2], 'unknown'],
  ['errors from just after the heal', [MID_SECOND], [90, 49.7], 'true'],
  ['errors in the second before that', [MID_SECOND], [90, 48.2], 'false'],
  ['errors under a short fault', [[10, 10, 11.1]], [50, 10], 'false'],
  ['errors in the second of an early heal', [[10, 10, 11.1]], [50, 11], 'unknown'],
])('a claim that 99 percent succeed, with %s in the background', ([, faults, some, verdict]) => {
  expect(verdictOf({ minRatio: 0.99 }, faults, some)).toBe(verdict)
})

/** Judges some operations of the background load beside one logged operation. */
function judgeAlone(background: Counted[], logged: 'ok' | 'fail', limits: object, phases: Phase[]) {
  const one = record({
    zone: 'a',
    kind: 'insert',
    sentNs: 0.3 * S,
    doneNs: 0.4 * S,
    outcome: logged,
  })
  const expectations = [{ zone: 'a', phase: 'during', ...limits }]
  return checkAvailability(loadOf([one], { background }), {
    clockUncertaintyNs: 0,
    phases,
    expectations,
  })
}

test('refusals from before a short fault was seen to act may make up for an answer', () => {
  const times = { beginNs: 0, seenNs: 0.2 * S, endNs: 0.9 * S, backNs: 0.9 * S }
  const alike = { zone: 'a', kind: 'insert' } as const
  const background: Counted[] = [
    { ...alike, dueNs: 0, doneNs: 0.1 * S, outcome: 'fail', count: 99 },
    { ...alike, dueNs: 0.5 * S, doneNs: 0.6 * S, outcome: 'ok', count: 1 },
  ]
  const phases = divideIntoPhases([times], [], 0.9 * S)
  expect(judgeAlone(background, 'fail', { maxRatio: 0.05 }, phases)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(
      /in a .* may have broken its limit\. The background load is counted/,
    ),
  })
})

test('an answer that came just after the heal is no error', () => {
  const times = { beginNs: 0, seenNs: 0, endNs: 5 * S, backNs: 5 * S }
  const late = {
    zone: 'a',
    kind: 'insert',
    dueNs: 4.9 * S,
    doneNs: 5.1 * S,
    outcome: 'ok',
    count: 9,
  } as const
  const phases = divideIntoPhases([times], [], 9 * S)
  expect(judgeAlone([late], 'ok', { minRatio: 1 }, phases).verdict).toBe('true')
})

const DURING: Phase = { name: 'during', ...seconds(10, 50), seenNs: [30 * S] }

function unservedIn(records: OperationRecord[], isHealed = true) {
  return unservedShare(({ logged }) => logged, DURING, isHealed)(casesOf(loadOf(records)).seen)
}

test.for([
  { write: writeAt(45, 6000), isHealed: true, share: { best: 0, worst: 1, held: 1 } },
  { write: writeAt(45, 6000), isHealed: false, share: { best: 0, worst: 0, held: 0 } },
  { write: writeAt(45, 6000, FAILED), isHealed: true, share: { best: 1, worst: 1, held: 0 } },
])('A slow answer proves nothing if a heal may have let it through: $share', (given) => {
  expect(unservedIn([given.write], given.isHealed)).toMatchObject(given.share)
})

test('Answers from before a fault was seen to act measure nothing, also after an earlier error', () => {
  expect(unservedIn([writeAt(5, 2, FAILED), writeAt(20)])).toMatchObject({
    due: 0,
    worst: Infinity,
  })
})

test('The answers after a search for headroom make up for no failure before it', () => {
  const { seen } = casesOf(loadOf([writeAt(31, 2, FAILED), writeAt(32), writeAt(45), writeAt(46)]))
  const shareWith = (searches: ReturnType<typeof seconds>[]) =>
    unservedShare(({ logged }) => logged, DURING, true, searches)(seen).best
  expect([shareWith([]), shareWith([seconds(35, 44)])]).toEqual([0.25, 0.5])
})

test('An error from before a fault was seen to act counts, also if nothing was due later', () => {
  expect(unservedIn([writeAt(20, 2, FAILED)])).toMatchObject({ bad: 1, best: 1, worst: 1 })
})

test('An operation without a record may have been answered, so it proves no refusal', () => {
  const { seen } = casesOf(loadOf([writeAt(35, 2, FAILED), writeAt(40, 2, UNRECORDED)]))
  expect(answeredShare(({ logged }) => logged, DURING)(seen)).toMatchObject({ best: 0, worst: 0.5 })
})

test('A search under a later fault settles no doubt about the last second of this one', () => {
  const failed = {
    zone: 'a',
    kind: 'insert',
    ...FAILED,
    dueNs: 49.2 * S,
    doneNs: 49.3 * S,
    count: 9,
  } as const
  const { seen } = casesOf(loadOf([writeAt(45)], { background: [failed] }))
  const phase = { ...DURING, untilNs: 49.5 * S }
  const shareWith = (searches: ReturnType<typeof seconds>[]) =>
    unservedShare((one) => [...one.logged, ...one.background], phase, true, searches)(seen)
  expect(shareWith([seconds(70, 80)])).toEqual(shareWith([]))
})

function judgeDuring(logged: OperationRecord[], limits: object, isHealed = true) {
  const phases = [DURING, ...(isHealed ? [{ name: 'after', ...seconds(50, 60) }] : [])]
  const expectations = [{ zone: 'a', phase: 'during', ...limits }]
  return checkAvailability(loadOf(logged), { clockUncertaintyNs: 0, phases, expectations })
}

test('An answer after the end of a phase counts, unless a heal has ended that phase', () => {
  const slow = [writeAt(45, 6000)]
  expect([true, false].map((isHealed) => judgeDuring(slow, {}, isHealed).verdict)).toEqual([
    'unknown',
    'true',
  ])
  expect(judgeDuring(slow, { minRatio: 1 }).summary).toContain('acknowledged only after the heal')
})

test.for([
  [{ minRatio: 1 }, writeAt(27)],
  [{ maxRatio: 0 }, writeAt(20, 2, FAILED)],
] as const)('%j has no measure if nothing was due once the faults acted', ([limits, write]) => {
  const phases = [{ ...DURING, seenNs: [25 * S, 30 * S] }]
  const expectations = [{ zone: 'a', phase: 'during', ...limits }]
  const { evidence } = checkAvailability(loadOf([write]), {
    clockUncertaintyNs: 0,
    phases,
    expectations,
  })
  expect(evidence.measures).toEqual([])
})

test('A refusal that is open for a missing record names the lost client', () => {
  const logged = [writeAt(35, 2, FAILED), writeAt(40, 2, UNRECORDED)]
  expect(judgeDuring(logged, { maxRatio: 0 }).summary).toMatch(/^Service in a was not measured/)
})

test('A refusal that is open for its times blames no client', () => {
  const times = { beginNs: 0, seenNs: 0.2 * S, endNs: 0.9 * S, backNs: 0.9 * S }
  const refused = {
    zone: 'a',
    kind: 'insert',
    dueNs: 0,
    doneNs: 0.1 * S,
    ...FAILED,
    count: 99,
  } as const
  const background = [
    refused,
    { ...refused, dueNs: 0.5 * S, doneNs: 0.6 * S, outcome: 'ok', count: 1 },
  ] as const
  const phases = divideIntoPhases([times], [], 0.9 * S)
  expect(judgeAlone([...background], 'fail', { maxRatio: 0.05 }, phases).summary).toContain(
    'may have broken its limit',
  )
})
