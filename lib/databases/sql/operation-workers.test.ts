import { setTimeout } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { type OperationConnection, OperationWorkers } from './operation-workers.ts'

const DEADLINE_MS = 200

function connection(): OperationConnection {
  return {
    server: 'server 1',
    openedAtMs: performance.now(),
    isDestroyed: false,
    query: () => Promise.resolve([]),
    destroy: () => undefined,
  }
}

test('operations that waited for a connection reach a server that is slow to connect', async () => {
  let connectsInMs = Infinity
  const open = async (limitMs: number): Promise<OperationConnection> => {
    await setTimeout(Math.min(connectsInMs, limitMs))
    if (connectsInMs > limitMs) throw new Error('too late')
    return connection()
  }
  const limits = { deadlineMs: DEADLINE_MS, maxConnections: 4 }
  const workers = new OperationWorkers({ open, isRefusal: () => false }, limits)
  const operations = []
  for (let i = 0; i < 200; i += 1) {
    // The server is silent at first, so that many operations wait.
    if (i === 50) connectsInMs = DEADLINE_MS * 0.75
    operations.push(workers.run(() => Promise.resolve({ outcome: 'ok' })))
    await setTimeout(5)
  }
  const answers = await Promise.all(operations)
  expect(answers.slice(0, 10)).not.toContainEqual(expect.objectContaining({ outcome: 'ok' }))
  expect(answers.at(-1)).toMatchObject({ outcome: 'ok' })
})

test.each([
  ['full', 'ok'],
  ['refused', 'fail'],
])('an old connection that cannot be replaced (%s) gives %s', async (reason, outcome) => {
  const old = { ...connection(), openedAtMs: -Infinity }
  const left = [old, old, old, old]
  const open = (): Promise<OperationConnection> =>
    left.pop() ? Promise.resolve(old) : Promise.reject(new Error(reason))
  const limits = { deadlineMs: 20_000, maxConnections: 4 }
  const workers = new OperationWorkers({ open, isRefusal: () => false, fullCode: 'full' }, limits)
  await workers.connect()
  expect(await workers.run(() => Promise.resolve({ outcome: 'ok' }))).toMatchObject({ outcome })
})
