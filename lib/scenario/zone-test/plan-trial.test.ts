import { expect, test } from 'vitest'
import { planTrial } from './plan-trial.ts'

const members = [
  { pod: 'db-0', zone: 'a' },
  { pod: 'db-1', zone: 'b' },
]
const setting = { zones: ['a', 'b'], review: { members }, runOptions: {} }

test('only a primary that is the only writer must never overlap with another', () => {
  const reviews = [{ primary: 'db-0' }, { primary: 'db-0', hasManyWriters: true }, {}] as const
  const plans = reviews.map((review) =>
    planTrial('a', {}, { ...setting, review: { ...review, members } }),
  )
  expect(plans.map(({ hasOneWriter }) => hasOneWriter)).toEqual([true, false, false])
})

test('a trial knows whether its zone has the primary', () => {
  const review = { members, primary: 'db-0' }
  const plans = ['a', 'b'].map((zone) => planTrial(zone, {}, { ...setting, review }))
  expect(plans.map(({ hasPrimary }) => hasPrimary)).toEqual([true, false])
})

test("the goal replaces the scenario's limit", () => {
  const runOptions = { goals: { rtoMs: 5000 } }
  expect(planTrial('a', { limitMs: 9000 }, setting)).toMatchObject({ limitMs: 9000, others: ['b'] })
  expect(planTrial('a', { limitMs: 9000 }, { ...setting, runOptions }).limitMs).toBe(5000)
})

test('a trial needs clients in another zone', () => {
  expect(() => planTrial('a', {}, { ...setting, zones: ['a'] })).toThrow('needs 2 zones')
})
