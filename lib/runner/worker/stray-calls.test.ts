import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { expect as checksOf } from '../../../fixtures/expect.ts'
import { InconclusiveError, PlacementError, UnmetNeedError } from '../../base/model/errors.ts'
import type { Evidence } from '../../base/model/scenario.ts'
import { outcomeOfError } from './outcome.ts'
import { runToEnd } from './stray-calls.ts'

/** Has the forms of the real fixtures: private fields, a getter for checks, handles and callbacks. */
class Ring {
  readonly #log: string[]
  constructor(log: string[]) {
    this.#log = log
  }
  async #work(name: string) {
    await sleep(5)
    this.#log.push(name)
  }
  async pods() {
    await this.#work('pods')
    return [new Ring(this.#log)]
  }
  async cordon() {
    await this.#work('cordon')
    return { heal: () => this.#work('heal') }
  }
  async broken() {
    await this.#work('broken')
    throw new InconclusiveError('No effect.')
  }
  start() {
    void this.pods()
    return Promise.resolve()
  }
  get checks() {
    return {
      toHold: async (holds: boolean, options: { meanwhile?: () => Promise<void> } = {}) => {
        await options.meanwhile?.()
        await this.#work('check')
        if (!holds) throw new PlacementError('It does not hold.')
      },
    }
  }
}

type Body = (fixtures: { ring: Ring; expect: typeof checksOf }) => Promise<void>

async function conduct(body: Body) {
  const log: string[] = []
  const evidence: Evidence[] = []
  const fixtures = { ring: new Ring(log), expect: checksOf }
  const verdict = await runToEnd(body, fixtures, (item) => evidence.push(item)).then(
    () => ({ outcome: 'pass', reason: '' }),
    outcomeOfError,
  )
  return { ...verdict, log, evidence }
}

test('a false check without await fails, and the reason names its line', async () => {
  const { outcome, reason } = await conduct(async ({ ring, expect: check }) => {
    await ring.pods()
    void check(ring).toHold(false)
  })
  expect(outcome).toBe('fail')
  expect(reason).toMatch(
    /^It does not hold. · An await is missing: toHold\(\) \(stray-calls.test.ts:\d+\) was still running/,
  )
})

test.for<[string, string, string[], Body]>([
  [
    'a true check',
    'unknown',
    ['check'],
    async ({ ring, expect: check }) => void check(ring).toHold(true),
  ],
  ['a fault', 'unknown', ['cordon'], async ({ ring }) => void ring.cordon()],
  ['a heal', 'unknown', ['cordon', 'heal'], async ({ ring }) => void (await ring.cordon()).heal()],
  [
    'a call that was rejected earlier',
    'unknown',
    ['broken', 'pods'],
    async ({ ring }) => {
      void ring.broken()
      await sleep(1)
      await ring.pods()
    },
  ],
  [
    'a chain',
    'fail',
    ['pods', 'check'],
    async ({ ring, expect: check }) => {
      void ring.pods().then(([pod]) => check(pod!).toHold(false))
    },
  ],
  [
    'an async callback',
    'fail',
    ['pods', 'cordon', 'check'],
    async ({ ring, expect: check }) => {
      const each = async (pod: Ring) => {
        await pod.cordon()
        await check(pod).toHold(false)
      }
      for (const pod of await ring.pods()) void each(pod)
    },
  ],
  [
    'a check within meanwhile',
    'fail',
    ['check', 'check'],
    async ({ ring, expect: check }) => {
      await check(ring).toHold(true, { meanwhile: async () => void check(ring).toHold(false) })
    },
  ],
  [
    'a rejection of the own code',
    'unknown',
    [],
    async () => void Promise.reject(new Error('Mine.')),
  ],
])('%s without await gives %s, and has ended', async ([, outcome, log, body]) => {
  expect(await conduct(body)).toMatchObject({
    outcome,
    log,
    reason: expect.stringContaining('An await is missing'),
  })
})

test.for<[string, Body]>([
  ['awaited and caught', ({ ring }) => ring.broken().catch(() => undefined)],
  [
    'awaited and caught later',
    async ({ ring }) => {
      const started = ring.broken()
      await sleep(30)
      await started.catch(() => undefined)
    },
  ],
  ['awaited together', async ({ ring }) => void (await Promise.all([ring.pods(), ring.cordon()]))],
  ['left running by a fixture itself', ({ ring }) => ring.start()],
])('a call that is %s is no mistake', async ([, body]) => {
  expect(await conduct(body)).toMatchObject({ outcome: 'pass', evidence: [] })
})

test('a skip stays a skip, unless a check that was still running fails', async () => {
  const skipping =
    (holds: boolean): Body =>
    async ({ ring, expect: check }) => {
      void check(ring).toHold(holds)
      throw new UnmetNeedError('needs luck')
    }
  expect(await conduct(skipping(true))).toMatchObject({ outcome: 'skipped', log: ['check'] })
  expect(await conduct(skipping(false))).toMatchObject({ outcome: 'fail' })
})

test('an endless loop is stopped', async () => {
  const { outcome, log } = await conduct(async ({ ring }) => {
    void (async () => {
      for (;;) await ring.pods()
    })()
  })
  await sleep(300)
  expect([outcome, log.length]).toEqual(['unknown', 26])
})

test('a call after the end is refused, and told as evidence', async () => {
  const wake = Promise.withResolvers<void>()
  let late: Promise<unknown> = Promise.resolve()
  const { log, evidence } = await conduct(async ({ ring }) => {
    late = wake.promise.then(() => ring.cordon())
  })
  wake.resolve()
  await expect(late).rejects.toThrow('was refused, because its scenario has ended')
  expect(log).toEqual([])
  expect(evidence).toMatchObject([
    { verdict: 'unknown', summary: expect.stringContaining("after the scenario's end") },
  ])
})
