import { expect, test } from 'vitest'
import { HOLD_EVIDENCE } from '../../lib/base/model/scenario.ts'
import { type Case, durable, losingVolume, playLoad } from './played-load.ts'
import type { Stage } from './played-scenario.ts'

const cordon = (stage: Stage) => stage.inject('cordon-zone', 'a')
const healed = async (stage: Stage) => (await cordon(stage)).heal()

test.for<[string, Case, RegExp[]]>([
  ['a fault that was held', {}, []],
  ['a run without --hold', { body: healed, run: {} }, []],
  [
    'a deletion under a held cordon',
    { body: async (on) => [await cordon(on), await on.inject('delete-pod', 'a')] },
    [],
  ],
  [
    'a body that ends the load, and then heals',
    {
      body: async (on, clients) => {
        const fault = await cordon(on)
        await clients.stop()
        await fault.heal()
      },
    },
    [],
  ],
  ['a body that fails', { body: (on) => cordon(on).then(() => Promise.reject(new Error())) }, []],
  [
    'a trial',
    { before: (on) => healed(on).then(() => (on.context.faultState.hasTrial = true)) },
    [],
  ],
  ['a body that heals', { body: healed }, [/no effect on cordon-zone.*ended it by itself/]],
  [
    'one of two faults that the body heals',
    { body: async (on) => [await healed(on), await on.inject('zone-partition', 'a')] },
    [/no effect on cordon-zone/],
  ],
  ['a fault outside the load', { before: healed }, [/no effect on cordon-zone.*outside/]],
  [
    'a fault after the clients have stopped',
    { body: async (on, clients) => [await clients.stop(), await cordon(on)] },
    [/no effect on cordon-zone.*had stopped the clients/],
  ],
  ['a longer holdSeconds', { holdSeconds: 20 }, [/no effect on cordon-zone.*holdSeconds/]],
  ['the loss of a volume', { body: losingVolume }, [/can't prolong lose-volume/]],
  ['a kill', { fault: 'kill-process' }, [/can't prolong kill-process/]],
])('what a result says of --hold after %s', async ([, given, wanted]) => {
  const { evidence } = await playLoad({ run: { holdMs: 15_000 }, judge: durable, ...given })
  expect(evidence.filter(({ check }) => check === HOLD_EVIDENCE)).toEqual(
    wanted.map((text) => ({
      check: HOLD_EVIDENCE,
      atMs: expect.any(Number),
      verdict: 'true',
      summary: expect.stringMatching(text),
    })),
  )
})
