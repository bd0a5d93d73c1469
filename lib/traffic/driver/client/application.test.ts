/** How the clients of a trial use connections and addresses. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import type { Address, Driver } from '../../../base/model/driver.ts'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'
import { memoryConnection } from '../testing/memory-driver.ts'
import { accessInZone, type OperationAccess } from './access.ts'
import { OperationClient } from './operation-client.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const [FRONT, POD] = ['127.0.0.1', '127.0.0.2']
const ACCESS: OperationAccess = {
  system: 'x',
  dataName: 'zonefall',
  writesTo: FRONT,
  port: 1,
  deadlineMs: 5000,
  application: { readPort: 1, isProxied: true },
}
const INSERT = { index: 0, kind: 'insert', key: 's', value: 'a', dueNs: 0 } as const
const READ = { index: 0, kind: 'read-set', key: 's', dueNs: 0 } as const
const hang = (): Promise<never> => new Promise(() => undefined)

/** Sends ten operations a second, whatever becomes of them. */
async function send(
  client: OperationClient,
  operation: PlannedOperation,
  seconds: number,
): Promise<OperationAnswer[]> {
  const answers: Promise<OperationAnswer>[] = []
  for (let sent = 0; sent < seconds * 10; sent += 1) {
    answers.push(client.run(operation))
    await vi.advanceTimersByTimeAsync(100)
  }
  await vi.advanceTimersByTimeAsync(ACCESS.deadlineMs)
  return Promise.all(answers)
}

const okShare = (answers: readonly OperationAnswer[]): number =>
  answers.filter(({ outcome }) => outcome === 'ok').length / answers.length

test.each<[string, Pick<Driver, 'shared'>, number]>([
  ['half of the writes', {}, 0.5],
  ['the writes of a library with its own pool', { shared: true }, 1],
])('if no connection can be opened, only %s go on', async (_, kind, share) => {
  let canOpen = true
  const open: Driver['open'] = async () => (canOpen ? memoryConnection() : hang())
  const client = new OperationClient({ ...kind, open }, ACCESS)
  await send(client, INSERT, 1)
  expect(okShare(await send(client, READ, 30))).toBe(1)
  canOpen = false
  await send(client, READ, 15)

  expect(okShare(await send(client, INSERT, 60))).toBe(share)
  expect(okShare(await send(client, READ, 10))).toBe(0)
})

test.each<[string, () => Promise<never>]>([
  ['is silent', hang],
  ['has become read-only', () => Promise.reject(new Error('read-only'))],
])('kept connections leave a primary that %s', async (_, fail) => {
  let primary = 'old'
  const open: Driver['open'] = async () => {
    const server = primary
    return memoryConnection({ server, add: async () => (server === primary ? undefined : fail()) })
  }
  const client = new OperationClient({ open }, ACCESS)
  await send(client, INSERT, 5)
  primary = 'new'
  await send(client, INSERT, 1)

  expect(okShare(await send(client, INSERT, 20))).toBe(1)
})

test.each([
  ['a', 1],
  ['b', 0],
])('if zone a is cut off, only its client outlasts the directory: %s', async (zone, share) => {
  let isThere = true
  const locate = async (): Promise<Address> => (isThere ? { host: POD, port: 1 } : hang())
  const access = accessInZone({ ...ACCESS, helpers: {}, cutOff: { zone: 'a' } }, zone)
  const client = new OperationClient({ open: async () => memoryConnection(), locate }, access)
  await send(client, READ, 1)
  isThere = false

  expect(okShare(await send(client, READ, 20))).toBe(1)
  await send(client, READ, 15)
  expect(okShare(await send(client, READ, 10))).toBe(share)
})

describe('the pinned writer', () => {
  function setUp(zone: string) {
    const world = { behindProxy: 'old', takesSessions: true, takesWrites: true, sessions: 0 }
    const open: Driver['open'] = async ({ host, isProxied }) => {
      if (host === FRONT) {
        const add = async (): Promise<{ server: string }> => ({ server: world.behindProxy })
        return memoryConnection({ add })
      }
      world.sessions += 1
      if (isProxied || !world.takesSessions) throw new Error('refused')
      const add = async (): Promise<void> => {
        if (!world.takesWrites) throw new Error('read-only')
      }
      return memoryConnection({ server: 'old, by its own address', add })
    }
    const cutOff = { zone: 'a', pinnedTo: { host: POD, port: 2, isOnlyWriter: true } }
    return {
      world,
      client: new OperationClient({ open }, accessInZone({ ...ACCESS, cutOff }, zone)),
    }
  }
  const pinnedOf = (answers: readonly OperationAnswer[]): OperationAnswer[] =>
    answers.filter(({ pinned }) => pinned)

  test("stays on its session after a failover, under the primary's usual name", async () => {
    const { world, client } = setUp('a')
    await send(client, INSERT, 1)
    Object.assign(world, { behindProxy: 'new', takesSessions: false })

    expect(pinnedOf(await send(client, INSERT, 200))).toEqual(
      Array.from({ length: 400 }, () => ({ outcome: 'ok', coordinator: 'old', pinned: true })),
    )
  })

  test('connects again after an error, until the client has reached a successor', async () => {
    const { world, client } = setUp('a')
    world.takesWrites = false
    expect(okShare(pinnedOf(await send(client, INSERT, 5)))).toBe(0)
    world.takesWrites = true
    expect(okShare(pinnedOf(await send(client, INSERT, 5)))).toBe(1)
    Object.assign(world, { behindProxy: 'new', takesWrites: false, sessions: 0 })
    await send(client, INSERT, 1)

    expect([okShare(await send(client, INSERT, 5)), world.sessions]).toEqual([1, 0])
  })

  test('is only in the zone that is cut off', async () => {
    expect(pinnedOf(await send(setUp('b').client, INSERT, 5))).toEqual([])
  })
})
