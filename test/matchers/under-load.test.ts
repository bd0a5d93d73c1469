import { expect, test } from 'vitest'
import type { FaultName } from '../../lib/base/model/built-in-faults.ts'
import { faultNumbers } from '../../lib/report/fault-numbers.ts'
import type { Clients } from '../../lib/runner/scenario/clients/clients.ts'
import { sparedZones } from '../../lib/runner/scenario/clients/spared-zones.ts'
import { judgeGoals } from '../../lib/verdict/scenario/goals.ts'
import { load, type Options } from './played-load.ts'
import { play, SCENARIO, seconds, type Stage } from './played-scenario.ts'

interface Case extends Options {
  readonly fault?: FaultName
  readonly run?: object
  readonly container?: object
  readonly before?: (stage: Stage) => Promise<unknown>
  readonly body?: (stage: Stage, clients: Clients) => Promise<unknown>
  readonly judge?: (checks: Clients['checks']) => Promise<unknown>
}

const available: NonNullable<Case['judge']> = (checks) =>
  checks.toHaveBeenAvailable({ maxOutageMs: 100_000 })
const durable: typeof available = (checks) => checks.toHaveLostNothing()

async function playLoad({ fault = 'cordon-zone', judge = available, ...given }: Case) {
  let clients: Clients | undefined
  const played = await play(async (stage) => {
    Object.assign(stage.context.run.options, given.run)
    stage.pods.get('db-1')?.spec?.containers.push({ name: 'db', ...given.container })
    await given.before?.(stage)
    clients = await load(
      stage,
      (own) => given.body?.(stage, own) ?? stage.inject(fault, 'a'),
      given,
    )
    await judge(clients.checks)
  })
  const lasted = played.faults.map(
    ({ beganAtMs, healing }) => healing && Math.floor((healing.atMs - beganAtMs) / 1000),
  )
  const ranFor = Math.floor(
    ((clients?.lastReadsAtMs ?? 0) - (played.faults[0]?.beganAtMs ?? 0)) / 1000,
  )
  return { ...played, lasted, ranFor, clients: clients! }
}

const withProxy = (isOwned: boolean) => async (stage: Stage) => {
  stage.pods.set('proxy', { spec: { containers: [{ name: 'proxy', readinessProbe: {} }] } })
  if (!isOwned) Object.assign(await stage.context.deployment(), { owned: undefined })
}
const limited = (stage: Stage) => stage.inject('zone-outage', 'a', { limitSeconds: 70 })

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
    const { told, lasted, ranFor } = await playLoad({ fault, judge: durable })
    expect([told, ranFor]).toEqual(['pass', 60])
    expect(lasted[0] ?? 5).toBe(5)
  },
)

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

test('nothing waits for clients that the body has stopped', async () => {
  const { stage } = await playLoad({
    body: async (on, clients) => [
      await on.inject('cordon-zone', 'a'),
      await on.inject('cordon-zone', 'b'),
      await clients.stop(),
    ],
  })
  expect(stage.events.at(-1)?.atMs).toBeLessThan(10_000)
})

test('nor for clients that have all lost their nodes', async () => {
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

const late: Case = { holdSeconds: 20, waitSeconds: 8, isDown: (age) => age > 15 }
const lateWrites: Case = { ...late, isDown: (age, { kind }) => age > 15 && kind === 'insert' }
const LATE = /^fail The writes were served steadily until about 1\d.* when the hold ended/
const loss: Case = { holdSeconds: 0, losesWrites: true }
const LOSS = /^fail .*7 of \d+ acknowledged writes were lost.* set the goal rpo, or call/
const sickAfter = (after: number) => async (stage: Stage) =>
  void seconds(after).then(() => (stage.problems = ['A replica has stopped.']))

test.for<[string, Case, RegExp]>([
  ['late harm below the limit', late, LATE],
  [
    'late harm after a slow body',
    { ...late, body: async (on) => [await on.inject('cordon-zone', 'a'), await seconds(30)] },
    LATE,
  ],
  [
    'late harm in the phase during',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'during', maxGapMs: 100_000 }) },
    LATE,
  ],
  [
    'an outage that only the heal ends within its limit',
    {
      ...late,
      isDown: (age) => age > 2,
      judge: (it) => it.toHaveBeenAvailable({ maxGapMs: 150_000, minAcknowledged: 5 }),
    },
    /^fail The writes were still down 20 s after the fault/,
  ],
  ['late harm without its matcher', { ...late, judge: durable }, LATE],
  [
    'late harm after a kill',
    { ...late, fault: 'kill-process', staysDown: true, judge: durable },
    LATE,
  ],
  [
    'late harm before the judged phase',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'after' }) },
    LATE,
  ],
  [
    'late harm after the judged phase',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'before' }) },
    LATE,
  ],
  [
    'late harm beside the judged reads',
    { ...lateWrites, judge: (it) => it.toHaveBeenAvailable({ of: 'reads' }) },
    LATE,
  ],
  ['late harm beside expected reads', { ...late, downUntilHeal: 'reads', judge: durable }, LATE],
  [
    'late harm beside a zone that is cut off',
    {
      ...late,
      fault: 'zone-partition',
      judge: (it) => it.toHaveBeenAvailableIn(['a'], { downUntilHeal: true }),
    },
    LATE,
  ],
  ['late harm that is expected', { ...lateWrites, downUntilHeal: 'writes' }, /^pass/],
  [
    'late harm that the matcher expects',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ downUntilHeal: true }) },
    /^pass/,
  ],
  [
    'late harm within a given share',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'during', minRatio: 0.2 }) },
    /^pass/,
  ],
  [
    'an outage from the start, where only loss is judged',
    { ...late, isDown: () => true, judge: durable },
    /^pass/,
  ],
  [
    'a replica that applies nothing',
    { lags: true, waitSeconds: 8, holdSeconds: 40 },
    /^fail The reads were served steadily until about 30 s/,
  ],
  [
    'a hold that the cluster forbids',
    { body: limited, holdSeconds: 50 },
    /^unknown .*held for 50.* because a pod would be evicted/,
  ],
  ['a loss', loss, LOSS],
  ['a measured loss', { ...loss, judge: (it) => it.toHaveTheirLossMeasured() }, /^pass/],
  ['a loss that is left to the goal', { ...loss, run: { goals: { rpoMs: 60_000 } } }, /^pass/],
  [
    'a loss without a fault',
    { ...loss, run: { goals: { rpoMs: 60_000 } }, body: () => seconds(1), judge: async () => {} },
    LOSS,
  ],
  ['no matcher', { holdSeconds: 0, judge: async () => {} }, /^unknown .*without a single check/],
  [
    'a database that stays sick',
    { holdSeconds: 0, before: sickAfter(0) },
    /^fail .*A replica has stopped/,
  ],
  [
    'a database that is healthy too late after a kill',
    {
      fault: 'kill-process',
      before: async (on) => [
        await sickAfter(0)(on),
        void seconds(330).then(() => (on.problems = [])),
      ],
    },
    /^fail .*A replica has stopped/,
  ],
  [
    'a database that gets sick after a kill',
    { holdSeconds: 30, fault: 'kill-process', before: sickAfter(25) },
    /^fail .*A replica has stopped/,
  ],
  [
    'a database that an earlier fault keeps sick',
    {
      holdSeconds: 0,
      judge: durable,
      before: async (on) => [await sickAfter(0)(on), await on.inject('zone-outage', 'c')],
    },
    /^pass/,
  ],
])('the verdict on %s', async ([, given, wanted]) => {
  expect((await playLoad(given)).told).toMatch(wanted)
})

const down: Case = {
  holdSeconds: 40,
  waitSeconds: 8,
  isDown: (_age, { kind }) => kind === 'insert',
}

test.for<[string, Case, string]>([
  ['that underLoad expects', { ...down, downUntilHeal: 'writes' }, 'true'],
  [
    'of both kinds',
    {
      ...down,
      downUntilHeal: true,
      isDown: () => true,
      judge: (it) => it.toHaveBeenAvailable({ phase: 'after' }),
    },
    'true',
  ],
  [
    'that the matcher expects',
    { ...down, judge: (it) => it.toHaveBeenAvailable({ downUntilHeal: 'writes' }) },
    'true',
  ],
  [
    'that must happen',
    {
      ...down,
      judge: (it) => it.toHaveBeenRefusedIn(['a', 'b'], { phase: 'during', of: 'writes' }),
    },
    'true',
  ],
  [
    'that nobody expects',
    { ...down, downUntilHeal: 'reads', judge: (it) => it.toHaveBeenAvailable({ phase: 'after' }) },
    'false',
  ],
  [
    'that outlasts the heal in zones without a limit',
    {
      ...down,
      downUntilHeal: true,
      waitSeconds: 40,
      staysDown: true,
      isDown: (age) => age < 65,
      judge: durable,
    },
    'false',
  ],
  [
    'that outlasts the heal',
    { ...down, downUntilHeal: true, waitSeconds: 40, staysDown: true, isDown: (age) => age < 65 },
    'false',
  ],
  [
    'that no hold has prolonged',
    {
      ...down,
      fault: 'kill-process',
      downUntilHeal: true,
      staysDown: true,
      isDown: (age) => age < 30,
    },
    'false',
  ],
])('the goal rto and an outage %s', async ([, given, wanted]) => {
  const { told, stage, clients, evidence } = await playLoad(given)
  const zones = [...Map.groupBy(clients.records, ({ zone }) => zone)].map(([zone, records]) => ({
    zone,
    clockUncertaintyMs: 0,
    operations: records.map((one) =>
      Object.assign(one, { dueMs: one.dueNs / 1e6, doneMs: one.doneNs / 1e6 }),
    ),
  }))
  const numbers = faultNumbers(
    stage.events,
    { scenario: SCENARIO, startedAtMs: 0, endedAtMs: 1e6 },
    { zones },
  )
  expect([told, judgeGoals({ rtoMs: 15_000 }, { evidence, numbers })?.verdict]).toEqual([
    'pass',
    wanted,
  ])
  expect(numbers).toMatchObject([{ wasHeld: true }])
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
