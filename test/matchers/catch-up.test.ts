import { expect, test } from 'vitest'
import type { FaultName } from '../../lib/base/model/built-in-faults.ts'
import { durable, playLoad } from './played-load.ts'
import { seconds, type Stage } from './played-scenario.ts'

/** The server in zone a has every earlier write 20 s after it is free to return. The goal is in seconds. */
function withGoal(goal: number, body: (stage: Stage) => Promise<unknown>) {
  return playLoad({
    run: { goals: { catchUpMs: goal * 1000 }, manifests: {} },
    holdSeconds: 30,
    judge: durable,
    body,
    before: async ({ context, timeline }) => {
      const deployment = await context.deployment()
      const isBack = () =>
        context.faultState.caused.every(
          (fault) =>
            timeline.nowMs() > (fault.canBeHeld ? fault.healBeganAtMs : fault.beganAtMs) + 20_000,
        )
      const catchUp = { mark: async () => async () => isBack() || '', kept: async () => undefined }
      Object.assign(deployment.database, { catchUp })
      Object.assign(context.state, { deployment })
      Object.assign(context.faultState, { loggedIds: () => undefined })
      Object.assign(context, { aside: () => context, closeConnections() {} })
    },
  })
}

function hit(stage: Stage, name: FaultName) {
  const plan = async () => ({ subject: 'pod/db-0', text: name, touches: ['pod/db-0'] })
  return stage.inject(name, 'a', { plan })
}

test.for(['delete-pod', 'kill-process', 'terminate-instance'] as const)(
  'the goal limits the time from the effect of %s',
  async (name) => {
    const missed = await withGoal(18, (stage) => hit(stage, name))
    expect(missed.told).toMatch(/^fail db-0 had all earlier writes 2\d s after the fault\./)
    expect((await withGoal(25, (stage) => hit(stage, name))).told).toBe('pass')
  },
)

test.for([
  ['cordon-zone', 'delete-pod'],
  ['delete-pod', 'cordon-zone'],
  ['kill-process', 'zone-outage'],
] as const)('the hold of %s and %s is no part of that time', async ([first, second]) => {
  const body = async (stage: Stage) => [
    await hit(stage, first),
    await seconds(2),
    await hit(stage, second),
  ]
  expect((await withGoal(25, body)).told).toBe('pass')
  expect((await withGoal(15, body)).told).toMatch(/^fail .* after the heal began\./)
})
