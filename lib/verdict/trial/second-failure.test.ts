import { expect, test } from 'vitest'
import { ASYNC, summaryOf, tried, turn, TURNS } from '../../../test/benches/zone-trials.ts'
import type { ZoneTrial } from '../../base/model/zone-trial.ts'
import { hadOutage } from '../run/zone-coverage.ts'
import { evaluateSecondFailure } from './second-failure.ts'

const second = { pods: ['db-0'], stuck: [] }
const notRejoined = 'Pod db-0 is not ready.'

test.for<[NonNullable<ZoneTrial['secondFailure']>, object, string[]]>([
  ['restart', {}, ['no-second-failure']],
  ['restart', { second, notRejoined }, []],
  ['empty-disks', { second }, []],
  ['empty-disks', { second, notRejoined }, ['not-rejoined']],
])('%s with %j gives %j', ([secondFailure, course, kinds]) => {
  const { wrong, unknown } = evaluateSecondFailure({ plan: { zone: 'a', secondFailure }, course })
  expect([...wrong, ...unknown].map(({ kind }) => kind)).toEqual(kinds)
})

const restart = { secondFailure: 'restart', secondPods: ['db-2'] } as const
const asked = [...TURNS, turn('outage-3')]
const [a, b, cut] = [tried('outage-1', 'a'), tried('outage-2', 'b'), tried('partition', 'a')]

test.for<[Partial<ZoneTrial>, string]>([
  [restart, 'With a second failure: '],
  [
    { ...restart, survived: false },
    'does not survive a second failure. Outage of a with a restart',
  ],
  [{ secondFailure: 'restart', survived: false }, 'does not survive the loss of a zone'],
  [
    { ...restart, survived: false, loss: { acknowledged: 9, lost: 1, lostMs: 1 } },
    'does not survive the loss of a zone',
  ],
])('the answer to %j', ([trial, text]) => {
  const { zoneLoss } = summaryOf([a, b, cut, tried('outage-3', 'a', trial)], {}, asked)
  expect(zoneLoss?.[0]?.text).toContain(text)
})

test("it replaces no zone's outage, and clears no risk", () => {
  expect(summaryOf([a, tried('outage-2', 'b', restart), cut]).exitCode).toBe(2)
  expect(hadOutage([tried('outage-2', 'b', restart).zoneTest!.trial])).toBe(false)
  const risks = [{ ...ASYNC, effect: 'outage', zones: ['a'] }] as const
  const results = [
    a,
    tried('outage-2', 'b', {}, [...risks]),
    cut,
    tried('outage-3', 'a', restart, [...risks]),
  ]
  expect(summaryOf(results, {}, asked).exitCode).toBe(2)
})

test('a pod that was never made again gets another fix than one that does not start', () => {
  const stuck = [
    { pod: 'db-1', state: '', isUncreated: true },
    { pod: 'db-2', state: '' },
  ] as const
  const { causes } = evaluateSecondFailure({
    plan: { zone: 'a', secondFailure: 'restart' },
    course: { second: { ...second, stuck } },
  })
  expect(causes.map(({ fix }) => fix.includes('Parallel'))).toEqual([true, false])
})

test('an answer without a second failure has no figures of one', () => {
  expect(summaryOf([a, b, cut]).zoneLoss?.[0]?.text).not.toContain('With a second failure')
})

test('a trial without a second failure needs none', () => {
  expect(evaluateSecondFailure({ plan: { zone: 'a' }, course: {} }).unknown).toEqual([])
})
