import { expect, test } from 'vitest'
import { planTrial } from './plan-trial.ts'
import { runTrial } from './run-trial.ts'
import { modelWorld } from './testing/model-world.ts'

test('a zonal shift is held from its effect on, however late that comes', async () => {
  const setting = { zones: ['a', 'b', 'c'], review: { members: [] }, runOptions: {} }
  const plan = planTrial('a', { fault: 'zonal-shift' }, setting)
  const { dark, settledNs = 0 } = await runTrial(modelWorld({ lands: 60 }, false), plan)
  expect(settledNs - dark.fromNs).toBeGreaterThan(60e9)
  expect(dark.untilNs - settledNs).toBeGreaterThanOrEqual(90e9)
})
