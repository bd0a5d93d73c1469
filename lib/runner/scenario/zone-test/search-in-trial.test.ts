import { expect, test } from 'vitest'
import { evaluateTrial } from '../../../verdict/trial/evaluate-trial.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import { runTrial } from './run-trial.ts'
import { type Model, modelWorld, recordOf } from './testing/model-world.ts'

const PLAN: TrialPlan = {
  zone: 'a',
  others: ['b', 'c'],
  fault: 'zone-outage',
  hasOneWriter: true,
  hasPrimary: true,
  limitMs: 60_000,
  rpoMs: 0,
  holdMs: 0,
}

async function trial(model: Model, search: () => void, plan = PLAN) {
  const world = modelWorld(model, true)
  const searchHeadroom = async () => {
    search()
    return true
  }
  const course = await runTrial({ ...world, searchHeadroom }, plan)
  return evaluateTrial(recordOf(world, plan, course)).test.trial
}

test('a database that a search has taken down is not rescued by an early heal', async () => {
  let isDown = false
  const model: Model = { serves: (_, { isDark }) => !(isDown && isDark) }
  const { survived, problemKinds } = await trial(model, () => (isDown = true))
  expect([survived, problemKinds?.[0]]).toEqual([false, 'over-limit'])
})

test('a trial that has failed makes no search', async () => {
  let searches = 0
  await trial({ serves: (_, { isDark }) => !isDark }, () => (searches += 1))
  expect(searches).toBe(0)
})

test('a trial without a result of its search meets no goal for the headroom', async () => {
  const found = await trial({}, () => undefined, { ...PLAN, headroom: 1 })
  expect(found).toMatchObject({ survived: null, problemKinds: ['headroom-unknown'] })
})
