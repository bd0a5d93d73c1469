import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Address, Connection, Driver } from '../../../base/model/driver.ts'
import type { OperationAnswer } from '../../../base/model/operation.ts'
import { memoryConnection } from '../testing/memory-driver.ts'
import { OperationClient } from './operation-client.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const at = (last: number): Address => ({ host: `127.0.0.${last}`, port: 1 })
const hang = (): Promise<never> => new Promise(() => undefined)
const crash = (): never => {
  throw new Error('crash')
}
const after = <T>(ms: number, value: T): Promise<T> =>
  new Promise((resolve) => void setTimeout(resolve, ms, value))

const ACCESS = {
  system: 'x',
  dataName: 'zonefall',
  port: 1,
  deadlineMs: 5000,
  servers: [at(1), at(2), at(3)],
  helpers: {},
}
const INSERT = { index: 0, kind: 'insert', key: 's', value: 'a', dueNs: 0 } as const

/** @returns a function that inserts an id, and then lets all connections grow old */
function inserter(driver: Driver): () => Promise<OperationAnswer> {
  const client = new OperationClient(driver, ACCESS)
  return async () => {
    const answer = client.run(INSERT)
    await vi.advanceTimersByTimeAsync(20_000)
    return answer
  }
}

const opens = (changes: Partial<Connection>): Driver => ({
  open: async () => memoryConnection(changes),
})

test.each<[string, Driver, string]>([
  ['hangs in open', { open: hang }, 'fail'],
  ['throws in open', { open: crash }, 'fail'],
  ['hangs in add', { ...opens({ add: hang }), isRefusal: () => true }, 'info'],
  ['retries for too long', opens({ add: () => after(6000, undefined) }), 'info'],
  ['throws everywhere', { ...opens({ add: crash, close: crash }), isRefusal: crash }, 'info'],
  ['is refused', { ...opens({ add: crash }), isRefusal: () => true }, 'fail'],
])('the outcome with a driver that %s', async (_, driver, outcome) => {
  expect(await inserter(driver)()).toMatchObject({ outcome })
  expect(await inserter({ ...driver, shared: true })()).toMatchObject({ outcome })
})

test('connections that come too late are closed', async () => {
  const close = vi.fn<() => void>()
  await inserter({ open: () => after(6000, memoryConnection({ close })) })()
  expect(close).toHaveBeenCalledTimes(3)
})

test('a shared connection outlives errors, and add may name the server', async () => {
  const add = vi
    .fn<Connection['add']>()
    .mockImplementationOnce(crash)
    .mockResolvedValue({ server: 'b' })
  const open = vi.fn<Driver['open']>(async () => memoryConnection({ add }))
  const insert = inserter({ open, shared: true })
  await insert()
  expect(await insert()).toEqual({ outcome: 'ok', coordinator: 'b' })
  expect(open).toHaveBeenCalledOnce()
})

test('clients stay with the old primary without the directory, and follow even a slow one', async () => {
  const slow = (): Promise<Address> => after(3000, at(8))
  const answers = [async () => at(7), hang, crash, slow, slow]
  const insert = inserter({
    open: async ({ host }) => memoryConnection({ server: host }),
    locate: async () => answers.shift()?.(),
  })
  for (const last of [7, 7, 7, 7, 8]) {
    expect(await insert()).toEqual({ outcome: 'ok', coordinator: at(last).host })
  }
})

test("an application's writes that hang don't flood the servers with connections", async () => {
  const tried: string[] = []
  const open: Driver['open'] = async ({ host }) => {
    tried.push(host)
    if (host === at(1).host) return after(10, memoryConnection({ add: hang }))
    return crash()
  }
  const application = { readPort: 1, isProxied: false }
  const client = new OperationClient({ open }, { ...ACCESS, application })
  for (let ms = 0; ms < 20_000; ms += 75) {
    void client.run(INSERT)
    await vi.advanceTimersByTimeAsync(75)
  }
  const toPrimary = tried.filter((host) => host === at(1).host).length
  // Twelve at a time, each for the 5 s of an operation.
  expect(toPrimary).toBeLessThanOrEqual(60)
  expect(tried.length - toPrimary).toBeLessThanOrEqual(2)
})

test('while the primary is away, the directory is asked once a second', async () => {
  const locate = vi.fn<() => Promise<Address>>(async () => at(7))
  const client = new OperationClient({ open: crash, locate }, ACCESS)
  for (let ms = 0; ms < 3000; ms += 100) {
    await client.run(INSERT)
    vi.advanceTimersByTime(100)
  }
  expect(locate).toHaveBeenCalledTimes(3)
})

test.each([
  { shared: false, isBack: true, outcome: 'ok', afterMs: 110 },
  { shared: true, isBack: true, outcome: 'ok', afterMs: 110 },
  { shared: false, isBack: false, outcome: 'fail', afterMs: 5000 },
  { shared: true, isBack: false, outcome: 'fail', afterMs: 5000 },
])(
  "an operation doesn't end with an earlier one's attempt to connect: %j",
  async ({ shared, isBack, ...expected }) => {
    let isUp = false
    const open = (): Promise<Connection> => (isUp ? after(10, memoryConnection()) : hang())
    const client = new OperationClient(
      { open, ...(shared && { shared }) },
      { ...ACCESS, servers: [at(1)] },
    )
    for (let count = 0; count < 12; count += 1) void client.run(INSERT)
    await vi.advanceTimersByTimeAsync(4900)
    isUp = isBack
    const startMs = performance.now()
    const ended = client
      .run(INSERT)
      .then(({ outcome }) => ({ outcome, afterMs: performance.now() - startMs }))
    await vi.advanceTimersByTimeAsync(20_000)
    expect(await ended).toEqual(expected)
  },
)
