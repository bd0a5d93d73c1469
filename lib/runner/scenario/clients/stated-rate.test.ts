import { expect, test, vi } from 'vitest'
import type { BusySpan, Counted } from '../../../base/model/rate.ts'
import { peakRateOf, refuseRateOfReceipts, untilCarried } from './stated-rate.ts'
import { plainLoad } from './testing/plain-load.ts'

const used = { cores: 0.15, periods: 50, throttled: 25, bytes: 0 }
const THROTTLED = { pod: 'db-0', zone: 'a', fromNs: 30e9, untilNs: 35e9, limitCores: 0.15, used }

/** Each second, so many of 900 operations are served with this latency. */
function carry(
  served: number,
  latencyMs: number,
  busy: BusySpan[] = [],
  cores = 0.1,
  accept: string[] = [],
) {
  const background = Array.from({ length: 100 }, (_, second): Counted => {
    const dueNs = second * 1e9
    return {
      zone: 'a',
      kind: 'insert',
      outcome: 'ok',
      dueNs,
      doneNs: dueNs + latencyMs * 1e6,
      count: served,
    }
  })
  const timeline = { span: (_kind: string, _step: object, work: () => Promise<void>) => work() }
  return untilCarried({
    context: Object.assign(Object.create(null), {
      run: { timeline, options: { accept } },
      state: {},
      faultState: { caused: [] },
    }),
    nowNs: () => 40e9,
    recordsSoFar: () => [],
    loadFacts: {
      statedRate: 900,
      background,
      busy,
      servers: [{ ...THROTTLED, used: { ...used, cores } }],
    },
  })
}

vi.mock(import('../../../base/std/poll.ts'), async (original) => ({
  ...(await original()),
  pollOrLast: async (_wait, look) => look(new AbortController().signal),
}))

test('a database carries a rate if it answers nearly all of it in time', async () => {
  await expect(carry(895, 20)).resolves.toBeUndefined()
  await expect(carry(600, 20)).rejects.toThrow('The database served 600 of 900 operations a second')
  await expect(carry(600, 20)).rejects.toThrow('db-0 reached its CPU limit of 150m')
  await expect(carry(900, 1500)).rejects.toThrow(
    'served 900 of 900 operations a second before any fault, and 0 within',
  )
})

test('only slow answers of a server at its whole CPU limit fail a rate before the fault', async () => {
  const errorOf = (...args: Parameters<typeof carry>) =>
    carry(...args).catch(({ name }: Error) => name)
  const host = { of: 'host', fromNs: 0, untilNs: 40e9 } as const
  expect(await errorOf(900, 1500, [], 0.149)).toBe('AvailabilityError')
  expect([
    await errorOf(900, 1500, [], 0.1),
    await errorOf(900, 1500, [host], 0.149),
    await errorOf(600, 20, [], 0.149),
    await errorOf(900, 1500, [], 0.149, ['load-not-carried']),
  ]).toEqual(Array(4).fill('InconclusiveError'))
})

test.for([
  ['host', "the lab's machine"],
  ['client', 'our own clients'],
] as const)('a busy %s is named in place of the database', async ([of, name]) => {
  const failure = carry(600, 20, [{ of, fromNs: 0, untilNs: 40e9 }])
  await expect(failure).rejects.toThrow(
    `The clients got answers to 600 of 900 operations a second before any fault, and 600 within a second, where 99 % must be. The median latency was 20 ms. That was while ${name}`,
  )
})

test.for([
  [{ rate: 3000 }, 20, 980],
  [{ rate: 3000, sets: 48 }, 20, 980],
  [{ rate: 30 }, 10, undefined],
  [{ rate: 30, sets: 48 }, 10, undefined],
  [{ rate: 30, sets: 48, isTrial: true }, 20, undefined],
  [{ ratePerSecond: 200 }, 200, undefined],
] as const)('%j logs %d operations a second in each zone', ([given, logged, rest]) => {
  const { plan, background } = plainLoad({ name: 'n', zones: ['a', 'b', 'c'], ...given }, false)
  expect([plan.ratePerSecond, background?.plan.ratePerSecond]).toEqual([logged, rest])
})

test('a rate is refused if the clients that a fault spares could not send it', () => {
  expect(peakRateOf(3000, 3)).toBe(4500)
  expect(peakRateOf(3000, 2, true)).toBe(6000)
  expect(() => peakRateOf(3000, 2)).toThrow('would have to send 6000')
})

test("a team's load has a lower limit", () => {
  expect(() => refuseRateOfReceipts({ total: 9000, perZone: 3000 })).not.toThrow()
  expect(() => refuseRateOfReceipts({ total: 9003, perZone: 3001 })).toThrow('at most 9000')
})
