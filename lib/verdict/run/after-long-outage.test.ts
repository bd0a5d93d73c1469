import { expect, test } from 'vitest'
import { ASYNC, ended, summaryOf, tried, turn } from '../../../test/benches/zone-trials.ts'
import type { ScenarioResult } from '../../base/model/scenario.ts'
import type { ZoneTrial } from '../../base/model/zone-trial.ts'

const DOWN = { survived: false, problems: ['Writes stopped.'] }
const LONG = { isLong: true } as const
const asked = ['partition', 'outage-1', 'outage-2'].map(turn)
const answerOf = (...outages: ScenarioResult[]) =>
  summaryOf([tried('partition', 'a'), ...outages], {}, asked).zoneLoss![0]!
const answer = (first: Partial<ZoneTrial>, second: Partial<ZoneTrial>) =>
  answerOf(tried('outage-1', 'a', first), tried('outage-2', 'b', second))

test.for<[string, Partial<ZoneTrial>, Partial<ZoneTrial>, boolean]>([
  ['only the later outage failed', LONG, DOWN, true],
  ['no outage was long', {}, DOWN, false],
  ['the long outage failed', {}, { ...LONG, ...DOWN }, false],
  ['the long outage came later', DOWN, LONG, false],
  ['the long outage was unknown', { ...LONG, survived: null }, DOWN, false],
  ['the database was deployed again', { ...LONG, notRejoined: 'It is down.' }, DOWN, false],
  ['the later outage had a second failure', LONG, { ...DOWN, secondFailure: 'restart' }, false],
])('whether a failure may be due to the evictions if %s', ([, first, second, isBlamed]) => {
  const { survives, text } = answer(first, second)
  expect([survives, text.includes('up to the long outage of a')]).toEqual([false, isBlamed])
})

test('the answer says so if no outage followed the long one', () => {
  const notTried = (...trials: Parameters<typeof answer>) => answer(...trials).notTried?.join()
  expect(notTried({}, LONG)).toContain('after the evictions of the long outage of b')
  expect(notTried(LONG, {})).not.toContain('evictions')
})

test('the risk that stopped a run is the reason of its answer, unless the trial has its own', () => {
  const textAfter = (trial: Partial<ZoneTrial>) => {
    const long = tried('outage-1', 'a', trial)
    return answerOf(
      { ...long, zoneTest: { ...long.zoneTest!, newRisks: [ASYNC] } },
      ended('outage-2', 'unknown', 'The run stops.'),
    ).text
  }
  expect(textAfter(LONG)).toContain('Outage of a: The trial raised the risk async-commits.')
  expect(textAfter({ survived: null, problems: ['A client died.'] })).toContain('A client died.')
})
