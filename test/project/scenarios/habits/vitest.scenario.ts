import { setTimeout } from 'node:timers/promises'
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  scenario as plain,
} from '../../../../fixtures/index.ts'
import { offTheClock } from '../../../../lib/base/std/deadline.ts'

/** Scenarios with vitest's habits. The last one looks at what the others did. None has tags. */

const steps: string[] = []
const faults = ['cordon-zone'] as const

const scenario = plain
  .extend<{ cordoned: () => Promise<number> }>({
    // `migration` is the fixture that gives a context and deploys nothing.
    cordoned: async ({ migration }, use) => {
      const { target, cluster } = migration.context.run
      // The tests' cluster has no consent, from which a run would get the nodes for its faults.
      Object.assign(target, { scope: { nodeGroups: ['*'], maxBlastRadius: 1 } })
      steps.push('set up')
      await use(async () => {
        const { items } = await cluster.core.listNode()
        return items.filter(({ spec }) => spec?.unschedulable).length
      })
      steps.push('tear down')
    },
  })
  .extend('zone', ({ zones, cordoned: _scope }) => zones[0]?.name ?? '')

beforeAll(() => void steps.push('beforeAll'))
beforeEach(() => void steps.push('beforeEach'))
afterEach(() => void steps.push('afterEach'))
afterAll(() => console.log(steps.join(', ')))

scenario.skip('skipped', { title: 'it is skipped', faults }, async ({ faults: cause, zone }) => {
  await cause.cordonZone(zone)
})

scenario.todo('Still to write')

const wakes = Promise.withResolvers<void>()

scenario(
  'hangs',
  { title: 'it hangs during a fault', faults, timeout: 500 },
  async ({ faults: cause, zone, cordoned, check, expect }) => {
    // The tests' cluster has no scheduler, so this waits in vain for the cordon's effect.
    const cordoning = cause.cordonZone(zone)
    // On a busy machine, the limit would otherwise come before the cordon.
    await offTheClock(() => check('it is cordoned', async () => (await cordoned()) === 1))
    await cordoning.catch(() => undefined)
    await wakes.promise
    await cause.cordonZone(zone).catch(() => steps.push('refused'))
    expect('too late').toBe('false')
  },
)

scenario('next', { title: 'the hang has left no cordon' }, async ({ cordoned, expect }) => {
  wakes.resolve()
  await setTimeout(1000)
  expect(await cordoned()).toBe(0)
})

scenario.each(['ONE', 'LOCAL_QUORUM'])(
  'level-%s',
  { title: 'it reads with %s' },
  (level, { expect, skip }) => {
    skip(level === 'ONE', 'one is not enough')
    expect(level).toBe('LOCAL_QUORUM')
  },
)
