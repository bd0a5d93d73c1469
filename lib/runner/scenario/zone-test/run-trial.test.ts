import { describe, expect, test } from 'vitest'
import { DEFAULT_RTO_MS } from '../../../base/model/zone-trial.ts'
import { seededRandom } from '../../../base/std/random.ts'
import { findCauses } from '../../../verdict/trial/find-causes.ts'
import { evaluateClients } from '../../../verdict/trial/evaluate-clients.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import { runTrial } from './run-trial.ts'
import { type Model, modelWorld } from './testing/model-world.ts'

async function trial(model: Model, given: Partial<TrialPlan> = {}) {
  const plan: TrialPlan = {
    zone: 'a',
    others: ['b', 'c'],
    fault: 'zone-outage',
    hasOneWriter: true,
    hasPrimary: true,
    limitMs: DEFAULT_RTO_MS,
    rpoMs: 0,
    holdMs: 0,
    ...given,
  }
  const world = modelWorld(model, plan.hasOneWriter)
  const course = await runTrial(world, plan)
  const history = world.history()
  const verdict = evaluateClients({ plan, course, history, clockUncertaintyNs: 5e6, doubts: [] })
  return { ...verdict.row, verdict, course, first: verdict.row.problems[0] }
}

const noWrites: Model['serves'] = ({ kind }, { isDark }) => !(isDark && kind === 'insert')
const losesAllEarlier: Model['shows'] = (row, _, { since }) => since < 0 || row.since > 0
const failsInC: Model['serves'] = ({ zone }, { isDark }) => !(isDark && zone === 'c')
/** The three clients take turns with the indexes. */
const stepOf = (index: number): number => Math.floor(index / 3)
const flaky: Model['serves'] = ({ index }, { isDark }) => !isDark || stepOf(index) % 3 > 0
const goesOnAlone: Model = {
  failover: 0,
  oldPrimaryGoesOn: true,
  shows: (row, read, { isDark }) =>
    !(isDark && row.isDark && row.zone === 'a' && read.zone !== 'a'),
}
const manyWriters = { fault: 'zone-partition', hasOneWriter: false, rpoMs: 100_000 } as const
const quick = { limitMs: 60_000 }
const cause = { id: 'majority-in-one-zone', reason: 'No majority.', fix: 'Spread the pods.' }

test('safety checks before the fault neither shorten the hold nor count as time of the fault', async () => {
  const plain = await trial({ failover: 10 }, { holdMs: 120_000 })
  const { course, darkMs } = await trial({ failover: 10, prepares: 80 }, { holdMs: 120_000 })
  expect(course.dark.fromNs - plain.course.dark.fromNs).toBe(80e9)
  expect(darkMs).toBeGreaterThanOrEqual(120_000)
})

describe('survives', () => {
  test.each([
    [85, {}],
    [10, {}],
    [40, { limitMs: 120_000 }],
    [160, { limitMs: 200_000 }],
  ])('a failover of %i s with the goals %j', async (failover, goals) => {
    const { survived, writes, reads, loss, darkMs } = await trial({ failover }, goals)

    expect([survived, reads?.stoppedMs, loss?.lost]).toEqual([true, 0, 0])
    expect(writes?.stoppedMs).toBeCloseTo(failover * 1000, -3)
    expect(darkMs).toBeGreaterThan((Math.max(52, failover) + 19) * 1000)
  })

  test('a loss that the goal allows', async () => {
    const shows: Model['shows'] = (row, _, { since }) =>
      since < 0 || row.since > 0 || row.since < -2
    const { survived, loss } = await trial({ shows }, { rpoMs: 10_000 })

    expect([survived, loss?.lost]).toEqual([true, 81])
  })

  test('a cut-off zone that stops taking writes within the goal', async () => {
    const serves: Model['serves'] = ({ zone }, at) => !at.isDark || zone !== 'a' || at.since < 10
    const { survived, loss } = await trial({ ...goesOnAlone, serves }, manyWriters)

    expect(survived).toBe(true)
    expect(loss?.lostMs).toBeCloseTo(10_000, -3)
  })

  test('a second short stop during a hold adds only its own length', async () => {
    const serves: Model['serves'] = (_, { since }) => since < 100 || since > 103
    const { survived, writes, darkMs } = await trial({ serves }, { ...quick, holdMs: 130_000 })

    expect(survived).toBe(true)
    expect(writes?.stoppedMs).toBeCloseTo(13_000, -3)
    expect(darkMs).toBeGreaterThanOrEqual(130_000)
  })
})

describe('random errors', () => {
  const failing = (seed: number, share: number, kinds = ['insert', 'read-set']): Model => {
    const dice = seededRandom(`${seed}`)
    const isSpared = (kind: string, since: number) => since < 0 || !kinds.includes(kind)
    return { serves: ({ kind }, { since }) => isSpared(kind, since) || dice.next() >= share }
  }

  test.for(Array.from({ length: 12 }, (_, seed) => seed))(
    '0.5 %% of them pass and are reported, with seed %i',
    async (seed) => {
      const { survived, writes } = await trial(failing(seed, 0.005), { limitMs: 15_000 })

      expect(survived).toBe(true)
      expect(writes?.outage?.errorRate).toBeGreaterThan(0)
    },
  )

  test.for(['insert', 'read-set'])('15 %% of them fail, also if only of %s', async (kind) => {
    expect((await trial(failing(1, 0.15, [kind]), quick)).survived).toBe(false)
  })
})

describe('after the heal', () => {
  test('a stop is in the row', async () => {
    const serves: Model['serves'] = (_, { since }) => since < 110 || since > 125
    const { survived, writes } = await trial({ serves }, { holdMs: 80_000 })

    expect(survived).toBe(true)
    expect(writes?.afterHeal?.badMs).toBeCloseTo(15_000, -3.5)
  })

  test('the zone that came back must be served too', async () => {
    const serves: Model['serves'] = ({ zone }, { since }) => since < 0 || zone !== 'a'
    const { survived, first } = await trial({ serves }, quick)

    expect(survived).toBe(false)
    expect(first).toMatch(/^When a came back, writes were unreliable/)
  })

  test('the time in which our client is still down does not count', async () => {
    const isDead: Model['isDead'] = ({ zone }, { since }) =>
      zone === 'a' && since > 0 && since < 125
    const { survived, writes } = await trial({ isDead }, { limitMs: 15_000 })

    expect([survived, writes?.afterHeal?.badMs]).toEqual([true, 0])
  })
})

describe('does not survive', () => {
  test.each<[string, Model, RegExp]>([
    ['no write in the dark', { serves: noWrites }, /^Writes stopped for at least 6/],
    ['the same, and the fault lands late', { serves: noWrites, lands: 2 }, /^Writes stopped/],
    ['no answer in the dark', { serves: (_, { isDark }) => !isDark }, /^Writes stopped/],
    [
      'a trickle of writes',
      {
        serves: ({ kind, index }, { since }) =>
          since < 0 || kind !== 'insert' || stepOf(index) % 20 === 0,
      },
      /^Writes stopped for at least/,
    ],
    [
      'writes that stop for good after the failover',
      { serves: ({ kind }, { since }) => since < 45 || kind !== 'insert' },
      /^Writes stopped/,
    ],
    [
      'writes that stop when the zone is back',
      { serves: ({ kind }, { since, isDark }) => since < 0 || isDark || kind !== 'insert' },
      /^When a came back, writes stopped/,
    ],
    [
      'one lane without a quorum',
      { failover: 0, serves: ({ lane }, { isDark }) => !isDark || lane !== 7 },
      /^Writes were unreliable/,
    ],
    [
      'replicas that answer with nothing',
      { shows: (_, { latest }, { isDark }) => !isDark || latest === true },
      /^Reads (stopped|were unreliable)/,
    ],
    [
      'one second in five is served',
      { serves: (_, { since }) => since < 0 || since % 5 < 1 },
      /^Writes stopped for at least/,
    ],
    ['one zone whose client is not served', { serves: failsInC }, /^Writes were unreliable/],
    ['failures beside a starved client', { serves: flaky, starved: ['c'] }, /^Writes were unrel/],
    ['no write, and starved clients', { serves: noWrites, starved: ['b', 'c'] }, /^Writes stopped/],
    ['a failover that is slower than the goal', { failover: 85 }, /limit: 60 s/],
    [
      'an old primary that answers the reads of another zone until the heal',
      { reachesOldPrimary: ({ zone, latest }, at) => at.isDark && zone === 'b' && latest === true },
      /^Reads were unreliable/,
    ],
    ['an old primary that goes on', { oldPrimaryGoesOn: true }, /^Two servers took writes/],
  ])('%s', async (_, model, problem) => {
    const { survived, first } = await trial(model, quick)

    expect(survived).toBe(false)
    expect(first).toMatch(problem)
  })

  test('writes that take 4.5 s throughout break a goal of 10 s', async () => {
    const takes: Model['takes'] = ({ kind }, { isDark }) => (isDark && kind === 'insert' ? 4.5 : 0)
    const { survived, first } = await trial({ failover: 0, takes }, { limitMs: 10_000 })

    expect(survived).toBe(false)
    expect(first).toMatch(/^Writes took over a second each for at least .*limit: 10 s/)
  })

  test.each([{ rpoMs: 10_000 }, { rpoMs: 1000 }, quick])(
    'the loss of all earlier writes comes first, with the goals %j',
    async (goals) => {
      const { survived, first } = await trial({ failover: 85, shows: losesAllEarlier }, goals)

      expect(survived).toBe(false)
      expect(first).toMatch(/^\d+ of [\d,]+ acknowledged writes were lost/)
    },
  )

  test('writes that only the return of the zone brings back', async () => {
    const shows: Model['shows'] = (row, _, { isDark }) => !isDark || row.since > 0
    const { survived, first } = await trial({ shows }, { rpoMs: 1000 })

    expect(survived).toBe(false)
    expect(first).toContain('were missing until a was back')
  })

  test('a cut-off zone that takes writes for longer than the goal', async () => {
    const { survived, first } = await trial(goesOnAlone, { ...manyWriters, holdMs: 130_000 })

    expect(survived).toBe(false)
    expect(first).toContain('were missing until a was back')
  })

  test('a cause that nothing can end saves the wait for the limit, and is named', async () => {
    const diagnoses = [{ ...cause, isFinal: true as const }]
    const { survived, darkMs, verdict, course } = await trial({ serves: noWrites, diagnoses })
    const risk = { ...cause, id: 'other', severity: 'high', effect: 'outage' } as const

    expect([survived, darkMs < 70_000]).toEqual([false, true])
    expect(findCauses({ zone: 'a', fault: 'zone-outage' }, verdict, course, [risk])).toEqual([
      cause,
    ])
  })

  test('a risk that needs luck is a cause if nobody was promoted for its zone', async () => {
    const { verdict, course } = await trial({ failover: Infinity })
    const risks = [
      { ...cause, id: 'luck', severity: 'high', zones: ['a'], needsLuck: true } as const,
    ]
    const ids = (zone: string, id: string): string[] =>
      findCauses(
        { zone, fault: 'zone-outage' },
        verdict,
        { ...course, diagnoses: [{ ...cause, id }] },
        risks,
      ).map((one) => one.id)
    expect(ids('a', 'no-failover')).toEqual(['no-failover', 'luck'])
    expect(ids('b', 'no-failover')).toEqual(['no-failover'])
    expect(ids('a', 'slow-failover')).toEqual(['slow-failover'])
  })

  test('a risk of the outage is not the cause of a failure after the heal', async () => {
    const serves: Model['serves'] = (_, { since, isDark }) => since < 0 || isDark
    const risks = [{ ...cause, severity: 'high', effect: 'outage' } as const]
    const later = await trial({ serves }, quick)
    const dark = await trial({ serves: noWrites }, quick)

    expect(later.survived).toBe(false)
    expect(
      findCauses({ zone: 'a', fault: 'zone-outage' }, later.verdict, later.course, risks),
    ).toEqual([])
    expect(
      findCauses({ zone: 'a', fault: 'zone-outage' }, dark.verdict, dark.course, risks),
    ).toEqual([cause])
  })

  test('the user’s own data has no service, although ours has', async () => {
    const { survived, writes } = await trial({ failover: 0, unavailable: [cause] })

    expect([survived, writes]).toEqual([false, undefined])
  })

  test('a failure counts although the heal fails too', async () => {
    expect((await trial({ serves: noWrites, healFails: true }, quick)).survived).toBe(false)
  })
})

// Of the sets that the new primary has written to, there are 78 at the end, or 72 after a failure.
describe('an old primary answers some of the last reads', () => {
  const inRounds =
    (rounds: number, zones = ['b', 'c']): NonNullable<Model['reachesOldPrimary']> =>
    ({ zone }, { round }) =>
      round > 0 && round <= rounds && zones.includes(zone)

  test('they are repeated, and count as stale reads, not as lost writes', async () => {
    const { survived, loss, staleReads, verdict } = await trial({ reachesOldPrimary: inRounds(2) })

    expect([survived, loss?.lost, staleReads]).toEqual([true, 0, 2 * 2 * 78])
    expect(verdict.data.data).toMatchObject({ counts: { lost: 0, stale: 0 } })
  })

  test('the verdict is unknown if it goes on', async () => {
    const { survived, loss, first } = await trial({ reachesOldPrimary: inRounds(Infinity) })

    expect([survived, loss?.lost]).toEqual([null, 0])
    expect(first).toContain('An old primary still answered reads at the end')
  })

  test('they do not hide writes that the current primary has lost', async () => {
    const shows: Model['shows'] = (row, _, { since, isDark }) =>
      since < 0 || isDark || row.since > 0
    const reachesOldPrimary = inRounds(1, ['a', 'b', 'c'])
    const { survived, first } = await trial({ shows, reachesOldPrimary })

    expect(survived).toBe(false)
    expect(first).toMatch(/^\d+ of [\d,]+ acknowledged writes were lost/)
  })

  test.each([
    [['b', 'c'], 2 * 72],
    [['a', 'b', 'c'], 2 * 3 * 72],
  ])('after a failure, they are repeated only to count the loss: %j', async (zones, stale) => {
    const model = { failover: 40, reachesOldPrimary: inRounds(2, zones) }
    const { survived, loss, staleReads } = await trial(model, { limitMs: 30_000 })

    expect([survived, loss?.lost, staleReads]).toEqual([false, 0, stale])
  })
})

describe('is unknown', () => {
  test.each<[string, Model, Partial<TrialPlan>, string]>([
    [
      'a client of ours is dead for 8 s',
      { isDead: ({ zone }, { since }) => zone === 'b' && since > 30 && since < 38 },
      {},
      'Our client in b left no record',
    ],
    [
      'the client in a zone that is cut off is dead',
      { isDead: ({ zone }, { isDark }) => zone === 'a' && isDark },
      { fault: 'zone-partition' },
      'Our client in a left no record',
    ],
    [
      'the loss could not be counted',
      { serves: ({ latest }, { since, isDark }) => since < 0 || isDark || !latest },
      { rpoMs: 1000 },
      'Not all writes could be looked for after the heal',
    ],
    [
      'everything is lost, and the goal is longer than the run',
      { shows: losesAllEarlier },
      { rpoMs: 3_600_000 },
      'may reach further back',
    ],
    ['only the end of the partition ends the loss', goesOnAlone, manyWriters, 'still growing'],
    [
      'only a starved client fails',
      { serves: failsInC, starved: ['c'] },
      quick,
      'in c stood still',
    ],
    ['all clients are starved', { serves: flaky, starved: ['b', 'c'] }, quick, 'short of CPU'],
    [
      'only a starved client fails, after the heal',
      { serves: ({ zone }, at) => at.since < 0 || at.isDark || zone !== 'c', starved: ['c'] },
      quick,
      'short of CPU',
    ],
    ['the heal fails', { healFails: true }, {}, 'after the heal'],
  ])('%s', async (_, model, plan, problem) => {
    const { survived, first } = await trial(model, plan)

    expect(survived).toBeNull()
    expect(first).toContain(problem)
  })

  test('clients that are not served before the fault', async () => {
    await expect(trial({ serves: () => false })).rejects.toThrow('most common error was timeout')
  })
})

describe('a sick zone', () => {
  const sick = { fault: 'zone-volume-stall', hasPrimary: false, holdMs: 90_000 } as const
  const noLimit = { ...sick, hasNoLimit: true, limitMs: 60_000 } as const
  const hangs: Model = { serves: (_, { isDark }) => !isDark }

  test('may stop the service, unless a goal limits that', async () => {
    const { darkMs, ...row } = await trial(hangs, noLimit)
    expect(row).toMatchObject({ survived: true, writes: { outage: { recovered: false } } })
    expect(Math.round(darkMs / 10_000)).toBe(9)
    expect(await trial(hangs, { ...sick, limitMs: 60_000 })).toMatchObject({ survived: false })
  })

  test('may not lose writes, have two primaries, or stay down after the heal', async () => {
    const models: Model[] = [
      { shows: losesAllEarlier },
      { oldPrimaryGoesOn: true },
      { serves: (_, { since }) => since < 0 },
    ]
    for (const model of models)
      expect(await trial(model, noLimit)).toMatchObject({ survived: false })
  })
})
