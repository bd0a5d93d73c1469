import { expect, test } from 'vitest'
import { load } from './played-load.ts'
import { play, seconds, type Stage } from './played-scenario.ts'

async function cordonAndHeal(stage: Stage): Promise<void> {
  const cordon = await stage.inject('cordon-zone', 'a', {
    observe: () => seconds(1).then(() => ({ text: '', data: {} })),
  })
  await seconds(5)
  await cordon.heal()
}

test.for<[string, (stage: Stage) => Promise<unknown>, RegExp]>([
  ['a fault that was seen to act, and no check', cordonAndHeal, /ended without a single check/],
  [
    'clients that stopped before the fault',
    async (stage) => {
      const clients = await load(stage, () => seconds(10))
      await seconds(1)
      await cordonAndHeal(stage)
      await clients.checks.toHaveLostNothing()
    },
    /judged what was read before the fault/,
  ],
  [
    'a check of only the time before the fault',
    async (stage) => {
      const clients = await load(stage, () => cordonAndHeal(stage))
      await clients.checks.toHaveBeenAvailable({ phase: 'before' })
    },
    /No check looked after the fault/,
  ],
])('a scenario is unknown with %s', async ([, body, reason]) => {
  const { told } = await play(body)
  expect(told).toMatch(/^unknown/)
  expect(told).toMatch(reason)
})
