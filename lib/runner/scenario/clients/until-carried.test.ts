import { expect, test, vi } from 'vitest'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { BusySpan, Counted } from '../../../base/model/rate.ts'
import { untilCarried } from './until-carried.ts'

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
  return untilCarried(
    {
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
    },
    async () => undefined,
  )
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
  const briefly = { ...host, fromNs: 30e9, untilNs: 32e9 }
  expect(await errorOf(900, 1500, [briefly], 0.149)).toBe('AvailabilityError')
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

/** A server at its limit answers for 3 s, and then no more. */
function collapse(busy: BusySpan[], cores = 0.149) {
  const logged = Array.from({ length: 40 }, (_, second) => ({
    zone: 'a',
    kind: 'insert',
    outcome: second < 3 ? 'ok' : 'info',
    dueNs: second * 1e9,
    sentNs: second * 1e9,
    doneNs: (second + 0.5) * 1e9,
  }))
  const timeline = { span: (_kind: string, _step: object, work: () => Promise<void>) => work() }
  const clients = {
    context: { run: { timeline, options: {} }, state: {}, faultState: { caused: [] } },
    nowNs: () => 40e9,
    recordsSoFar: () => logged,
    loadFacts: {
      statedRate: 900,
      busy,
      background: logged.map((one) => ({ ...one, count: 899 })),
      servers: [{ ...THROTTLED, used: { ...used, cores } }],
    },
  }
  return untilCarried(Object.create(clients), async () => undefined).catch((error: Error) => error)
}

test('a collapse fails a rate only if the machine had CPU time to spare', async () => {
  expect(await collapse([])).toMatchObject({ name: 'AvailabilityError' })
  expect(await collapse([{ of: 'host', fromNs: 0, untilNs: 40e9 }])).toMatchObject({
    name: 'InconclusiveError',
    message: expect.stringContaining("That was while the lab's machine had no CPU time to spare"),
  })
})

test('a database that has answered before is not taken for a wrong address', async () => {
  expect(await collapse([], 0.05)).toMatchObject({ hint: expect.stringMatching(/^Lower the rate/) })
})

/** The database keeps up for 40 s, is slow until the given second, and keeps up again. Each wait for steady service takes 70 s. */
function keepUpBriefly({ slowUntil = Infinity, cores = 0.149, owned = true, isSteady = true }) {
  let second = 40
  const seconds = Array.from({ length: 600 }, (_, at) => at)
  const isSlow = (at: number) => at >= 40 && at < slowUntil && at % 70 > 40
  const timeline = { span: (_kind: string, _step: object, work: () => Promise<void>) => work() }
  const clients = {
    context: Object.assign(Object.create(null), {
      run: { timeline, options: {} },
      state: { deployment: { owned } },
      faultState: { caused: [] },
    }),
    nowNs: () => second * 1e9,
    recordsSoFar: () => [],
    loadFacts: {
      statedRate: 900,
      busy: [],
      background: seconds.map((at): Counted => {
        const [dueNs, doneNs] = [at * 1e9, (at + (isSlow(at) ? 1.5 : 0.02)) * 1e9]
        return { zone: 'a', kind: 'insert', outcome: 'ok', dueNs, doneNs, count: 900 }
      }),
      servers: seconds.map((at) => ({
        ...THROTTLED,
        fromNs: at * 1e9,
        untilNs: (at + 1) * 1e9,
        used: { ...used, cores },
      })),
    },
  }
  const untilSteady = async () => {
    second += 70
    if (!isSteady || second - 70 < slowUntil) throw new InconclusiveError('It is not steady.')
  }
  return untilCarried(clients, untilSteady).then(
    () => `ready after ${second} s`,
    ({ name, message }: Error) => `${name} after ${second} s: ${message}`,
  )
}

test.for([
  [{}, /^AvailabilityError after 250 s: Even all zones .* db-0 reached its CPU limit/],
  [{ owned: false }, /^AvailabilityError after 110 s/],
  [{ cores: 0.05 }, /^InconclusiveError after 110 s: The database served 9\d\d of 900/],
  [{ slowUntil: 110 }, /^ready after 180 s$/],
  [{ slowUntil: 0, isSteady: false }, /^InconclusiveError after 110 s: It is not steady\.$/],
] as const)('a database that keeps up only briefly, with %j, gives %s', async ([given, result]) => {
  expect(await keepUpBriefly(given)).toMatch(result)
})
