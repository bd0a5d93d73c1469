import { describe, expect, test } from 'vitest'
import { UnmetNeedError } from '../../../base/model/errors.ts'
import type { Risk } from '../../../base/model/risk.ts'
import type { RunOptions } from '../../run/records.ts'
import type { SurviveOptions } from './plan-trial.ts'
import { type TurnDatabase, Turns } from './turns.ts'

interface Model {
  readonly pods?: string
  readonly primaries?: string
  readonly canSwitchOver?: boolean
  readonly canPartition?: boolean
  readonly partitionAt?: number
  readonly options?: Partial<RunOptions>
  readonly risks?: readonly Risk[]
  /** Each bit chooses the winner of one election. */
  readonly elections?: number
}

/** Runs the turns on a database whose primary begins in a. A capital letter is a zone with the primary. */
async function trialsOf(model: Model) {
  const {
    pods = 'abc',
    primaries = pods,
    canSwitchOver = true,
    partitionAt = 0,
    risks = [],
  } = model
  let [primary, elections] = [primaries[0], model.elections ?? 0]
  const trials: string[] = []
  const options = { tier: 'full', keep: false, manifests: {}, require: [], ...model.options }
  const database: TurnDatabase = {
    context: { run: { options: { ...options, tier: 'full' } } },
    outlook: async () => ({
      zones: ['a', 'b', 'c'],
      podZones: pods.split(''),
      primaryZone: primary,
      primaryZones: primaries.split(''),
      risks,
    }),
    movePrimaryTo: async (zones) => {
      const to = zones.find((zone) => primaries.includes(zone))
      if (canSwitchOver && to) primary = to
      return primary === to
    },
    survive: async (zone, { fault, long }: SurviveOptions) => {
      if (fault && model.canPartition === false) throw new UnmetNeedError('needs EC2')
      const name = zone === primary ? zone.toUpperCase() : zone
      trials.push(`${fault ? 'cut ' : long && !options.quick ? 'long ' : ''}${name}`)
      if (zone !== primary) return
      const others = primaries.replace(zone, '')
      primary = others[elections % others.length]
      elections >>= 1
    },
  }
  const turns = new Turns()
  for (let turn = 0; turn < 4; turn++) {
    const trial = turn === partitionAt ? turns.partition(database) : turns.outage(database)
    await trial.catch((error: unknown) => {
      if (!(error instanceof UnmetNeedError)) throw error
    })
  }
  return trials
}

const zonesIn = (trials: readonly string[]) => trials.map((one) => one.at(-1)!).toSorted()

describe.for([0, 1])('with the partition at turn %i, whoever wins the elections', (partitionAt) => {
  const runs = (model: Model) =>
    Promise.all(
      Array.from({ length: 16 }, (_, elections) => trialsOf({ ...model, partitionAt, elections })),
    )

  test('each zone is lost with the primary, one also with a replica, and one with the primary follows the long outage', async () => {
    for (const trials of await runs({})) {
      expect(zonesIn(trials).join('')).toMatch(/^ABC[abc]$/)
      expect(trials.findIndex((one) => one.startsWith('long'))).toBe(2)
      expect(trials.slice(2).join()).toMatch(/^long [abc],[ABC]$/)
    }
  })

  test.for<Model>([
    { canSwitchOver: false },
    { canPartition: false },
    { pods: 'ab' },
    { pods: 'ac', canSwitchOver: false },
    { pods: 'bc', primaries: '' },
    { primaries: 'ab' },
    { risks: [{ id: 'r', severity: 'high', reason: '', fix: '', effect: 'outage', zones: ['c'] }] },
  ])('with %j, another zone with pods is lost after the one long outage', async (model) => {
    for (const trials of await runs(model)) {
      const outages = trials.filter((one) => !one.startsWith('cut')).join()
      expect(outages.match(/long/g)).toHaveLength(1)
      const pods = `[${model.pods ?? 'abc'}]`
      expect(outages).toMatch(new RegExp(`long (${pods}).*,(?!\\1)${pods}`, 'i'))
    }
  })

  test('--quick loses each zone once, with the primary', async () => {
    for (const trials of await runs({ options: { quick: true } })) {
      expect(zonesIn(trials)).toEqual(['A', 'B', 'C'])
    }
  })

  test('without a switchover, each zone still has an outage', async () => {
    for (const trials of await runs({ canSwitchOver: false })) {
      const outages = trials.filter((one) => !one.startsWith('cut'))
      expect(zonesIn(outages.map((one) => one.toLowerCase()))).toEqual(['a', 'b', 'c'])
    }
  })
})

test("without a switchover, the run keeps taking the primary's zone", async () => {
  const trials = await trialsOf({ canSwitchOver: false, elections: 0b100 })
  expect(trials).toEqual(['cut A', 'B', 'long A', 'C'])
})

test('the long outage takes a zone with pods', async () => {
  expect(await trialsOf({ pods: 'ab' })).toEqual(['cut A', 'long a', 'B', 'c'])
})

test('a database without a primary has three outages', async () => {
  expect(await trialsOf({ primaries: '' })).toEqual(['a', 'long c', 'b'])
})

test('--zone moves the primary into that zone', async () => {
  expect(await trialsOf({ options: { zone: 'c' } })).toEqual(['cut C', 'long c'])
  expect(await trialsOf({ options: { zone: 'c' }, canSwitchOver: false })).toEqual(['long c'])
})

const risk: Risk = { id: 'r', severity: 'high', reason: '', fix: '', effect: 'outage' }

test('a risk that shows late gets the one long outage at once', async () => {
  const risks = [{ ...risk, zones: ['c'], needs: { darkMs: 300_000 } }]
  expect(await trialsOf({ risks })).toEqual(['cut A', 'long C', 'B', 'a'])
})

test('--quick leaves out no outage of a zone with a risk', async () => {
  const trials = await trialsOf({ risks: [{ ...risk, zones: ['a'] }], options: { quick: true } })
  expect(trials).toEqual(['cut A', 'a', 'B', 'C'])
})

test('the partition goes to the zone in which writes are at risk', async () => {
  const [first] = await trialsOf({ risks: [{ ...risk, effect: 'data-loss', zones: ['b'] }] })
  expect(first).toBe('cut B')
})

test('each zone with a risk that shows late gets a long outage', async () => {
  const risks = [{ ...risk, zones: ['b', 'c'], needs: { darkMs: 300_000 } }]
  expect(await trialsOf({ risks })).toEqual(['cut A', 'long B', 'long C', 'a'])
})

test('a partition that was skipped does not count as the loss of the primary’s zone', async () => {
  const trials = await trialsOf({ canPartition: false })
  expect(zonesIn(trials)).toEqual(['A', 'B', 'C'])
})

test.for([
  [{}, []],
  [{ partition: true }, ['cut b']],
  [{ partition: true, zone: 'c' }, ['cut c']],
] as const)('with %j, a database without a primary gets %j', async ([options, cuts]) => {
  const trials = await trialsOf({ pods: 'abbc', primaries: '', options })
  expect(trials.filter((one) => one.startsWith('cut'))).toEqual(cuts)
})

test.for([
  ['has passed', undefined, 'again'],
  ['has failed', new Error('It is down.'), 'whole'],
  ['was skipped', new UnmetNeedError('needs EC2'), 'whole'],
] as const)('after an outage that %s, the search is judged as %s', async ([, error, expected]) => {
  let last = ''
  const database: Parameters<Turns['headroom']>[0] = {
    context: { run: { options: { tier: 'full', keep: false, manifests: {}, require: [] } } },
    outlook: async () => ({
      zones: ['a', 'b', 'c'],
      podZones: ['a', 'b', 'c'],
      primaryZone: undefined,
      primaryZones: [],
      risks: [],
    }),
    movePrimaryTo: async () => false,
    survive: async () => {
      last = 'whole'
      if (error) throw error
    },
    surviveAgain: async () => void (last = 'again'),
  }
  const turns = new Turns()
  await turns.outage(database).catch(() => undefined)
  last = ''
  await turns.headroom(database).catch(() => undefined)
  expect(last).toBe(expected)
})
