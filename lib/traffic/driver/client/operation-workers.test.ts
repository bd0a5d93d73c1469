import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Connection } from '../../../base/model/driver.ts'
import { memoryConnection as connection } from '../testing/memory-driver.ts'
import { OperationWorkers, type Work } from './operation-workers.ts'

const DEADLINE_MS = 200

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

const sleep = (ms: number): Promise<void> => new Promise((resolve) => void setTimeout(resolve, ms))

test('operations that waited for a connection reach a server that is slow to connect', async () => {
  let connectsInMs = Infinity
  const open = async (limitMs: number): Promise<Connection> => {
    await sleep(Math.min(connectsInMs, limitMs))
    if (connectsInMs > limitMs) throw new Error('too late')
    return connection()
  }
  const limits = { deadlineMs: DEADLINE_MS, maxConnections: 4 }
  const workers = new OperationWorkers({ open }, limits)
  const operations = []
  for (let i = 0; i < 200; i += 1) {
    // The server is silent at first, so that many operations wait.
    if (i === 50) connectsInMs = DEADLINE_MS * 0.75
    operations.push(workers.run(() => Promise.resolve({ outcome: 'ok' })))
    await vi.advanceTimersByTimeAsync(5)
  }
  await vi.runAllTimersAsync()
  const answers = await Promise.all(operations)
  expect(answers.slice(0, 10)).not.toContainEqual(expect.objectContaining({ outcome: 'ok' }))
  expect(answers.at(-1)).toMatchObject({ outcome: 'ok' })
})

test.each([
  ['full', 'ok'],
  ['refused', 'fail'],
])('an old connection that cannot be replaced (%s) gives %s', async (reason, outcome) => {
  const old = connection()
  const left = [old, old, old, old]
  const open = (): Promise<Connection> =>
    left.pop() ? Promise.resolve(old) : Promise.reject(new Error(reason))
  const limits = { deadlineMs: 20_000, maxConnections: 4 }
  const workers = new OperationWorkers(
    { open, isFull: (error) => String(error) === 'Error: full' },
    limits,
  )
  await workers.connect()
  vi.advanceTimersByTime(60_000)
  expect(await workers.run(() => Promise.resolve({ outcome: 'ok' }))).toMatchObject({ outcome })
})

test('a proxy that has stalled is not kept down by new connections', async () => {
  // It does one thing at a time, and finishes it even if the client has left.
  let busyUntilMs = performance.now() + 8000
  const serve = async (costMs: number, limitMs: number): Promise<boolean> => {
    busyUntilMs = Math.max(busyUntilMs, performance.now()) + costMs
    const waitMs = busyUntilMs - performance.now()
    await sleep(Math.min(waitMs, limitMs))
    return waitMs <= limitMs
  }
  const open = async (limitMs: number): Promise<Connection> => {
    if (await serve(300, limitMs)) return connection()
    throw new Error('too late')
  }
  const work: Work = async (_, limitMs) => ({ outcome: (await serve(20, limitMs)) ? 'ok' : 'info' })
  const workers = new OperationWorkers(
    { open },
    { deadlineMs: 5000, maxConnections: 32, isGentle: true },
  )
  const operations = []
  for (let i = 0; i < 600; i += 1) {
    operations.push(workers.run(work))
    await vi.advanceTimersByTimeAsync(100)
  }
  await vi.runAllTimersAsync()
  const answers = await Promise.all(operations)
  expect(answers.findLastIndex(({ outcome }) => outcome !== 'ok')).toBeLessThan(150)
})
