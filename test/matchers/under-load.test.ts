import { expect, test } from 'vitest'
import type { FaultName } from '../../lib/base/model/built-in-faults.ts'
import type { Clients } from '../../lib/runner/scenario/clients/clients.ts'
import { sparedZones } from '../../lib/runner/scenario/clients/spared-zones.ts'
import { type Case, durable, limited, load, losingVolume, playLoad } from './played-load.ts'
import { play, seconds, type Stage } from './played-scenario.ts'

const withProxy = (isOwned: boolean) => async (stage: Stage) => {
  stage.pods.set('proxy', { spec: { containers: [{ name: 'proxy', readinessProbe: {} }] } })
  if (!isOwned) Object.assign(await stage.context.deployment(), { owned: undefined })
}

test.for<[string, Case, (number | undefined)[]]>([
  ['by default', {}, [60]],
  ['for a readiness probe', { container: { readinessProbe: {} } }, [85]],
  [
    'for a liveness probe and the shutdown',
    { container: { livenessProbe: { periodSeconds: 2 } } },
    [91],
  ],
  [
    "for a sidecar's probe",
    {
      before: async (on) =>
        Object.assign(on.pods.get('db-0')!.spec!, { initContainers: [{ readinessProbe: {} }] }),
    },
    [85],
  ],
  [
    'with no wait for writes that may be down',
    { holdSeconds: 10, downUntilHeal: 'writes', isDown: (_age, { kind }) => kind === 'insert' },
    [12],
  ],
  [
    'with one wait for a service that stays down',
    { holdSeconds: 10, isDown: () => true, judge: durable },
    [20],
  ],
  ["for a proxy's probe", { before: withProxy(true) }, [85]],
  ["but not for a stranger's probe", { before: withProxy(false) }, [60]],
  ['for holdSeconds', { holdSeconds: 20, container: { readinessProbe: {} } }, [20]],
  ['for --hold', { run: { holdMs: 15_000 } }, [15]],
  ['for the longer of both', { holdSeconds: 10, run: { holdMs: 25_000 } }, [25]],
  ['until service is steady', { holdSeconds: 0, isDown: (age) => age < 8 }, [13]],
  [
    'for 15 s of steady service at a stated rate',
    { isRateStated: true, holdSeconds: 0, isDown: (age) => age < 8 },
    [28],
  ],
  ['for its whole time at a stated rate', { isRateStated: true }, [60]],
  ['until it is steady again', { holdSeconds: 20, isDown: (age) => age > 15 && age < 25 }, [30]],
  [
    'through an expected outage',
    { holdSeconds: 10, downUntilHeal: true, isDown: () => true },
    [10],
  ],
  ['although the clients were to end sooner', { durationSeconds: 25 }, [60]],
  ['no longer than it may last', { body: limited }, [40]],
  ['as asked, within its limit', { body: limited, holdSeconds: 20 }, [20]],
  [
    'whatever limit a healed one had',
    { body: async (on) => [await (await limited(on)).heal(), await on.inject('cordon-zone', 'a')] },
    [5, 60],
  ],
  [
    'from the last fault on',
    {
      holdSeconds: 10,
      body: async (on) => [
        await on.inject('cordon-zone', 'a'),
        await seconds(9),
        await on.inject('delete-pod', 'a'),
      ],
    },
    [19, undefined],
  ],
  [
    'once for two faults',
    {
      holdSeconds: 10,
      body: async (on) => [
        await on.inject('cordon-zone', 'a'),
        await on.inject('cordon-zone', 'b'),
      ],
    },
    [15, 10],
  ],
  [
    'after the heal of another',
    {
      holdSeconds: 20,
      body: async (on) => [
        await on.inject('cordon-zone', 'a'),
        await (await on.inject('cordon-zone', 'b')).heal(),
      ],
    },
    [20, 5],
  ],
])('a fault is held %s', async ([, given, wanted]) => {
  const { told, lasted, stage } = await playLoad(given)
  expect([told, lasted]).toEqual(['pass', wanted])
  expect(stage.events.filter(({ kind }) => kind === 'clients.held')).toHaveLength(1)
})

test('a service that stays down is held no longer for a stated rate, and has not carried it', async () => {
  const given = { isRateStated: true, holdSeconds: 10, isDown: () => true, judge: durable } as const
  const { told, lasted } = await playLoad(given)
  expect([told, lasted]).toEqual([expect.stringMatching(/^fail The load was not carried/), [20]])
})

test("the author's own heal waits only for steady service", async () => {
  const { told, lasted, ranFor } = await playLoad({
    body: async (stage) => {
      const cordon = await stage.inject('cordon-zone', 'a')
      await stage.inject('delete-pod', 'a')
      await cordon.heal()
    },
  })
  expect([told, lasted, ranFor]).toEqual(['pass', [5, undefined], 13])
})

test.for(['kill-process', 'delete-pod'] as const)(
  'the clients go on after a fault that nothing can hold: %s',
  async (fault) => {
    const { told, lasted, ranFor } = await playLoad({
      fault,
      container: { readinessProbe: {} },
      judge: durable,
    })
    expect([told, ranFor]).toEqual(['pass', 60])
    expect(lasted[0] ?? 5).toBe(5)
  },
)

test('holdSeconds also says how long the clients go on after a kill', async () => {
  const { ranFor } = await playLoad({ fault: 'kill-process', holdSeconds: 20, judge: durable })
  expect(ranFor).toBe(20)
})

test('a hold that is over before service is steady has not given up', async () => {
  const { told, clients } = await playLoad({ holdSeconds: 0 })
  expect([told, clients.notes?.gaveUp]).toEqual(['pass', undefined])
})

test('a body that heals and then ends the load gets no hold', async () => {
  const { ranFor } = await playLoad({
    judge: durable,
    body: async (on, clients) => [
      await (await on.inject('cordon-zone', 'a')).heal(),
      await clients.stop(),
    ],
  })
  expect(ranFor).toBeLessThan(20)
})

test('no heal waits for the service of clients that have stopped', async () => {
  const { lasted, ranFor } = await playLoad({
    isDown: () => true,
    judge: durable,
    body: async (on, clients) => [
      await on.inject('cordon-zone', 'a'),
      await on.inject('cordon-zone', 'b'),
      await clients.stop(),
    ],
  })
  expect(lasted).toEqual([ranFor + 2, ranFor])
})

test('the clients stop soon after a kill that the author has healed', async () => {
  const { ranFor, evidence } = await playLoad({
    body: async (on) => (await on.inject('kill-process', 'a')).heal(),
  })
  expect(ranFor).toBeLessThan(20)
  expect(evidence.map(({ check }) => check)).toEqual(['clients are served throughout'])
})

test("a fault's own timers allow for the hold", async () => {
  const observe = async ({ holdMs }: { holdMs?: number | undefined }) => ({
    text: '',
    data: { holdMs },
  })
  const { faults } = await playLoad({
    holdSeconds: 7,
    body: (on) => on.inject('stall-volume', 'a', { observe }),
  })
  expect(faults[0]?.observed?.data).toMatchObject({ holdMs: 7000 })
})

test.for<[string, Parameters<Stage['inject']>[2]]>([
  ['somebody else', { endedEarly: async () => 'It was uncordoned.' }],
  ['a guard', { guard: (early) => void seconds(7).then(() => early.end({ text: 'Enough.' })) }],
])('the hold ends when %s ends the fault', async ([, steps]) => {
  const { stage } = await playLoad({ body: (on) => on.inject('cordon-zone', 'a', steps) })
  expect(stage.events.at(-1)?.atMs).toBeLessThan(30_000)
})

test('a body that ends the load waits for the hold, and nothing waits afterwards', async () => {
  const { told, lasted, ranFor } = await playLoad({
    judge: durable,
    body: async (on, clients) => [
      await on.inject('cordon-zone', 'a'),
      await on.inject('cordon-zone', 'b'),
      await clients.stop(),
    ],
  })
  expect([told, ranFor, lasted]).toEqual(['pass', 60, [62, 60]])
})

test('nothing waits for clients that have all lost their nodes', async () => {
  const { lasted, ranFor } = await playLoad({
    holdSeconds: 0,
    body: async (on) => [await on.inject('power-cut', 'a'), await on.inject('power-cut', 'b')],
  })
  expect([lasted, ranFor]).toEqual([[7, 5], 9])
})

test('the wait for steady service ends at the limit of the fault', async () => {
  const { lasted } = await playLoad({ body: limited, waitSeconds: 160, isDown: (age) => age > 30 })
  expect(lasted).toEqual([70])
})

test.for<[FaultName, during: string, healed: string, throughout: string]>([
  ['cordon-zone', 'a,b', 'a,b', 'a,b'],
  ['drain-zone', 'a,b', 'a,b', 'a,b'],
  ['zone-partition', 'b', 'a,b', 'b'],
  ['power-cut', 'b', 'b', 'b'],
])('the zones that %s spares', async ([name, ...wanted]) => {
  const seen: string[][] = []
  await play(async (stage) => {
    const plan = async () => ({
      subject: 'zone/a',
      text: '',
      touches: [name === 'power-cut' ? 'node/node-a' : 'zone/a'],
    })
    const body = async (clients: Clients) => {
      await stage.inject(name, 'a', { plan, closesNodesBy: 'nothing' })
      seen.push(sparedZones(clients, 'now'))
    }
    const first = await load(stage, body, { holdSeconds: 0 })
    const second = await load(stage, async () => {})
    seen.push(
      sparedZones(first, 'now'),
      sparedZones(first, 'throughout'),
      sparedZones(second, 'throughout'),
    )
  })
  expect(seen.map(String)).toEqual([...wanted, 'a,b'])
})

test('afterHeal runs after the hold and the heal, with running clients', async () => {
  let seen: unknown
  const { told, lasted } = await playLoad({
    afterHeal: async ({ context, isRunning }) => {
      seen = [isRunning, context.faultState.caused[0]?.state]
    },
  })
  expect([told, lasted, seen]).toEqual(['pass', [60], [true, 'healed']])
})

test.for(['cordon-zone', 'delete-pod'] as const)(
  'a check in afterHeal that ends the load cuts nothing short: %s',
  async (fault) => {
    const given: Case = { fault, isDown: (age) => age < 3, judge: durable }
    const plain = await playLoad(given)
    const ended = await playLoad({ ...given, afterHeal: (clients) => clients.stop() })
    expect([ended.told, ended.ranFor]).toEqual(['pass', plain.ranFor])
    expect(ended.stage.events.filter(({ kind }) => kind === 'database.up')).toHaveLength(
      plain.stage.events.filter(({ kind }) => kind === 'database.up').length,
    )
  },
)

test('the loss of a volume is not held, but the clients go on', async () => {
  const { told, lasted, ranFor } = await playLoad({ body: losingVolume, judge: durable })
  expect([told, lasted, ranFor]).toEqual(['pass', [5], 60])
})

test('a hold that the cluster allows is not called too short because its fault took time to act', async () => {
  const observe = () => seconds(10).then(() => ({ text: '', data: {} }))
  const { evidence } = await playLoad({
    holdSeconds: 40,
    body: (on) => on.inject('zone-outage', 'a', { limitSeconds: 70, observe }),
  })
  expect(evidence.map(({ check }) => check)).toEqual(['clients are served throughout'])
})
