import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { headroomSentences } from '../../../base/wording/headroom-text.ts'
import { checkHeadroom } from '../../../verdict/headroom/goal.ts'
import { BEGIN, type Model, searchOn, type Second } from './testing/model-search.ts'

const carries = (rate: number): Model => ({ capacity: () => rate })
const ratesOf = (seconds: readonly Second[]) => seconds.map(({ rate }) => rate)

test('a search says what two zones carry, and which limit broke', async () => {
  const found = await searchOn(carries(430))
  expect(headroomSentences(found)).toEqual([
    'Without a, the database carries 425 operations a second, which is 1.4 times your 300.',
    expect.stringMatching(
      /^It broke at 460: db-1 reached its CPU limit of 2000m: .* over a second/,
    ),
    'At 425, the load had 423 writes a second, and a p99 of 2 ms.',
  ])
  expect(found.steps).toContainEqual(
    expect.objectContaining({ ratePerSecond: 425, isConfirmation: true }),
  )
})

test('at any capacity, it ends within 10 minutes and 10 %, and back at the stated rate', async () => {
  const cases = fc.record({
    statedRate: fc.constantFrom(15, 60, 300, 2500),
    place: fc.double({ min: 0, max: 0.98, noNaN: true }),
  })
  const property = fc.asyncProperty(cases, async ({ statedRate, place }) => {
    const capacity = statedRate * (8900 / statedRate) ** place
    const found = await searchOn(carries(capacity), { statedRate })
    const { carriedPerSecond = 0, brokeAtPerSecond = Infinity, seconds, search } = found
    expect(carriedPerSecond).toBeLessThanOrEqual(capacity * 1.003)
    expect(brokeAtPerSecond).toBeGreaterThan(capacity)
    expect(brokeAtPerSecond).toBeLessThanOrEqual(carriedPerSecond * 1.1 + 1e-9)
    expect(seconds.length - BEGIN).toBeLessThanOrEqual(600)
    // All overload lies in the time that is left out, and 15 s of the stated rate follow it.
    const outside = seconds.filter(
      ({ at }) => at * 1e9 < search.fromNs || at * 1e9 >= search.untilNs,
    )
    expect(new Set(ratesOf(outside))).toEqual(new Set([statedRate]))
    expect(seconds.length - search.untilNs / 1e9).toBeGreaterThanOrEqual(15)
  })
  await fc.assert(property, { seed: 1, numRuns: 25 })
})

test('a rate that holds only for a short step is not the answer', async () => {
  const found = await searchOn({ capacity: ({ since }) => (since < 25 ? 600 : 500) })
  expect(found.carriedPerSecond).toBeGreaterThan(450)
  expect(found.carriedPerSecond).toBeLessThanOrEqual(500)
  expect(found.brokeAtPerSecond).toBeLessThanOrEqual(550)
})

test('a server that warms up, and carries more in a short step, still gets its figure in time', async () => {
  const warm = ({ at }: Second) => Math.min(1000, 600 + 1.5 * (at - BEGIN))
  const model: Model = { capacity: (second) => warm(second) * (second.since < 21 ? 1.25 : 1) }
  const found = await searchOn(model, { statedRate: 150 })
  expect(found.carriedPerSecond).toBeGreaterThan(750)
  expect(found.brokeAtPerSecond).toBeLessThanOrEqual(1.1 * found.carriedPerSecond!)
})

test.for([200, 350, 500])('a server that an overload slows to %i gets a figure', async (later) => {
  let wasOverloaded = false
  const capacity = ({ rate }: Second) => {
    wasOverloaded ||= rate > 1400
    return wasOverloaded ? later : 1400
  }
  const { carriedPerSecond } = await searchOn({ capacity }, { statedRate: 60 })
  expect(carriedPerSecond).toBeGreaterThan(later / 2)
  expect(carriedPerSecond).toBeLessThanOrEqual(later)
})

test('an outage early in the confirmation spoils it', async () => {
  const isDown = ({ rate, since }: Second) => rate > 400 && since >= 22 && since < 24
  const found = await searchOn({ capacity: (second) => (isDown(second) ? 0 : 430) })
  expect(found.carriedPerSecond).toBeLessThanOrEqual(400)
})

test('one pause of a server does not halve the answer', async () => {
  const isPaused = ({ at }: Second) => at >= BEGIN + 10 && at < BEGIN + 13
  const found = await searchOn({ capacity: (second) => (isPaused(second) ? 0 : 900) })
  expect(found.carriedPerSecond).toBeGreaterThan(900 / 1.1)
})

test('the goal p99 limits each step', async () => {
  const slowing = { ...carries(5000), latencyMs: ({ rate }: Second) => rate / 100 }
  const found = await searchOn(slowing, { p99LimitMs: 7 })
  expect(found.carriedPerSecond).toBeGreaterThan(700 / 1.1)
  expect(found.carriedPerSecond).toBeLessThanOrEqual(700)
  expect(found.why).toMatch(/^The p99 of .* \(limit: 7.* No server was seen to reach a limit/)
})

const above = ({ rate }: Second) => rate > 500

test('a rate at which replicas return old data is not carried', async () => {
  const found = await searchOn({ ...carries(5000), isStale: above })
  expect(found.carriedPerSecond).toBeLessThanOrEqual(500)
  expect(found.why).toContain('returned old data')
})

test.for<[string, Model, RegExp]>([
  ['the lab', { ...carries(500), isHostBusy: above }, /The lab's machine had no CPU time/],
  ['borrowed cores', { ...carries(5000), hasNoCpuLimit: true }, /Set resources.limits.cpu/],
  [
    'clients that send too little',
    { ...carries(5000), sentShare: (second) => (above(second) ? 0.9 : 1) },
    /Our clients told of only 9\d/,
  ],
  [
    'too few connections',
    { ...carries(500), isNeverThrottled: true, latencyMs: () => 11 },
    /too few connections/,
  ],
  ['a lost order', { ...carries(5000), isUnreachable: (rate) => rate > 500 }, /could not be told/],
  ['the end of the fault', { ...carries(5000), faultEndsAt: BEGIN + 40 }, /The fault ended/],
])('the answer is a lower bound because of %s', async ([, model, why]) => {
  const found = await searchOn(model)
  expect(found.carriedPerSecond).toBeLessThanOrEqual(500)
  expect(headroomSentences(found)).toEqual([
    expect.stringContaining('carries at least'),
    expect.stringMatching(why),
    expect.stringContaining('writes a second'),
  ])
  expect(checkHeadroom(found, 2, '').verdict).toBe('unknown')
})

test('it never sends more than its bound, such as that of a consent', async () => {
  const found = await searchOn(carries(5000), { highestPerSecond: { value: 777, why: 'No more.' } })
  expect(Math.max(...ratesOf(found.seconds))).toBe(777)
  expect(found).toMatchObject({ carriedPerSecond: 777, why: 'No more.' })
  expect(found.brokeAtPerSecond).toBeUndefined()
})

test.for([20, 150, 250])('it is over when the fault must end after %i s', async (left) => {
  const endNs = { value: (BEGIN + left) * 1e9, why: 'Time is up.' }
  const found = await searchOn(carries(2000), { endNs })
  expect(found.seconds.length).toBeLessThanOrEqual(BEGIN + left)
  expect(found.why).toBe('Time is up.')
})

test('an overload ends at once with its fault', async () => {
  const { seconds } = await searchOn({ ...carries(5000), faultEndsAt: BEGIN + 10 })
  expect(seconds.length).toBeLessThanOrEqual(BEGIN + 11)
})

test('a database that does not carry the stated rate gets no more', async () => {
  const found = await searchOn(carries(290))
  expect(Math.max(...ratesOf(found.seconds))).toBe(300)
  expect(found.orders).toEqual([])
  expect(found.search.untilNs).toBe(found.search.fromNs)
  expect(headroomSentences(found).join(' ')).toMatch(
    /not measured. The stated rate was not carried/,
  )
  expect(checkHeadroom(found, 1, '').verdict).toBe('false')
})

test('an outage that outlasts the overload by a minute is no longer left out', async () => {
  let brokenAt = Infinity
  const found = await searchOn({
    capacity({ at, rate }) {
      if (rate > 500) brokenAt = Math.min(brokenAt, at)
      return at >= brokenAt ? 0 : 500
    },
  })
  expect(found.why).toContain('did not carry the stated one again')
  expect(found.search.untilNs / 1e9).toBeLessThan(brokenAt + 90)
  expect(found.seconds.length - found.search.untilNs / 1e9).toBeGreaterThanOrEqual(15)
})

test.for([
  [1.4, 'true'],
  [1.43, 'true'],
  [1.45, 'false'],
  [3, 'false'],
] as const)('a goal of %f for a capacity of 1.433 is %s', async ([factor, verdict]) => {
  const found = await searchOn(carries(430), { goalPerSecond: Math.round(300 * factor) })
  expect(checkHeadroom(found, factor, '').verdict).toBe(verdict)
})

test('a search that cannot close its gap ends after ten minutes', async () => {
  const capacity = ({ at }: Second) => (at < BEGIN + 300 ? 5000 : 100)
  const found = await searchOn({ capacity }, { statedRate: 60 })
  expect(found.seconds.length - BEGIN).toBeLessThanOrEqual(600)
  expect(found.why).toContain('The search had used its 10')
})

test('a step during which the fault ends says nothing about two zones', async () => {
  const { steps } = await searchOn({ ...carries(5000), faultEndsAt: BEGIN + 26 })
  expect(steps.map(({ ratePerSecond }) => ratePerSecond)).toEqual([300])
})

test('old data after an overload is no recovery', async () => {
  let isBehind = false
  const isStale = ({ rate }: Second) => (isBehind ||= rate > 500)
  const { why } = await searchOn({ ...carries(5000), isStale })
  expect(why.split('did not carry the stated one again')).toHaveLength(2)
})

test('a server at its limit breaks a rate, however few connections the clients have', async () => {
  const found = await searchOn({ ...carries(500), latencyMs: () => 11 }, { p99LimitMs: 5000 })
  expect(found).toMatchObject({ brokeAtPerSecond: expect.any(Number), p99LimitMs: 5000 })
  expect(found.carriedPerSecond).toBeGreaterThan(450)
})

test('the stated rate is not proven if service was unsteady when the search began', async () => {
  const capacity = ({ at }: Second) => (at === BEGIN - 7 ? 294 : 5000)
  const endNs = { value: (BEGIN + 15) * 1e9, why: 'Time is up.' }
  const found = await searchOn({ capacity }, { endNs })
  expect(found.why).toBe('The stated rate was not proven. Service was not steady.')
  expect(found.carriedPerSecond).toBeUndefined()
})

const upTo = (value: number) => ({ highestPerSecond: { value, why: 'No more.' } })

test('carried steps follow each other within 10 s, and keep their connections', async () => {
  const { orders, seconds, stories } = await searchOn(carries(5000), upTo(420))
  expect(orders).toEqual([420, 420, 300])
  const raised = seconds.filter(({ rate }) => rate === 420)
  expect(raised.at(-1)!.at + 1 - raised[0]!.at - raised.length).toBeLessThanOrEqual(10)
  expect(stories).toEqual([
    '420 operations a second were carried, with a p99 of 2 ms.',
    '420 operations a second were carried for a minute, with a p99 of 2 ms.',
  ])
})

test.for<[Model, string]>([
  [carries(300), 'not carried. db-1 reached'],
  [{ ...carries(300), isHostBusy: ({ rate }) => rate > 300 }, "not proven. The lab's machine"],
])('a missed step is told with its verdict and reason', async ([model, told]) => {
  const { stories, why } = await searchOn(model, upTo(320))
  expect(stories[0]).toContain(`320 operations a second were ${told}`)
  expect(why).not.toContain('No more.')
})

test('an exact figure still says that the database did not recover', async () => {
  let isBroken = false
  const capacity = ({ rate }: Second) => {
    isBroken ||= rate > 300
    return isBroken ? 0 : 300
  }
  const found = await searchOn({ capacity }, upTo(320))
  expect(found.brokeAtPerSecond).toBe(320)
  expect(found.why).toContain('did not carry the stated one again')
})

test('no rate is raised once the fault has ended', async () => {
  const { orders } = await searchOn({ ...carries(5000), faultEndsAt: BEGIN })
  expect(orders).toEqual([])
})

test('a step whose order a client may lack is called off', async () => {
  const { seconds } = await searchOn({ ...carries(5000), isUnreachable: () => true })
  expect(new Set(ratesOf(seconds))).toEqual(new Set([300]))
})

test.for([0, 20])(
  'a step that cannot be called off is left out, with a recovery of %i s',
  async (recovery) => {
    let lastAt = -Infinity
    const capacity = ({ at, rate }: Second) => {
      if (rate > 300) lastAt = at
      return at < lastAt + recovery ? 0 : 5000
    }
    const { search } = await searchOn({ capacity, isUnreachable: () => true, missesEnd: true })
    expect(search.untilNs / 1e9).toBeGreaterThanOrEqual(lastAt + Math.max(1, recovery))
  },
)
