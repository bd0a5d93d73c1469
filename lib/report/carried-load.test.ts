import { expect, test } from 'vitest'
import { NO_RECORD } from '../base/model/operation.ts'
import { carriedLoad, loadSentences, overloadSentences } from './carried-load.ts'
import type { ServedOperation } from './zone-service.ts'

/** The latency of an operation during the fault; undefined if it fails. */
type Latency = (slot: number, second: number) => number | undefined

/** Sixty operations a second. Zone a is away from second 10 to 70, and its load moves at 13. */
function told(latency: Latency, name = 'zone-outage'): string {
  const moves = name === 'zone-outage'
  const clients = ['a', 'b', 'c'].map((zone) => ({
    zone,
    clockUncertaintyMs: 0,
    operations: [] as ServedOperation[],
  }))
  for (let slot = 0; slot < 60 * 80; slot += 1) {
    const dueMs = (slot * 1000) / 60
    const isDark = dueMs >= 10_000 && dueMs < 70_000
    const ms = isDark ? latency(slot, dueMs / 1000) : 12
    const one = {
      kind: 'insert',
      dueMs,
      doneMs: dueMs + (ms ?? 5000),
      outcome: ms ? 'ok' : 'info',
    } as const
    const isDead = moves && isDark && slot % 3 === 0
    clients[slot % 3]!.operations.push(isDead ? { ...one, outcome: 'info', error: NO_RECORD } : one)
    if (isDead && dueMs >= 13_000)
      clients[1 + (slot % 2)]!.operations.push({ ...one, forZone: 'a' })
  }
  const window = { fromMs: 10_000, healMs: 65_000, steadyMs: 70_000, untilMs: 80_000 }
  const load = carriedLoad(clients, window, [{ name, subjects: [], zones: ['a'] }])
  return [...loadSentences(load), ...overloadSentences(load)].join(' ')
}

const overloaded: Latency = (slot) => (slot % 4 === 0 ? 4000 : undefined)

test('the rate of the survivors includes the share that they have taken over', () => {
  expect(told(() => 48)).toBe(
    'With the whole load, 2 zones served 60 of 60 operations a second, and the 99th percentile rose from 12 ms to 48 ms.',
  )
  expect(told(() => 12, 'drain-zone')).toBe(
    'The database served 60 of 60 operations a second, and the 99th percentile stayed at 12 ms.',
  )
})

test.for(['zone-outage', 'drain-zone'])(
  'slow answers to a part of the load are overload: %s',
  (name) => {
    expect(told(overloaded, name)).toMatch(
      /served 15 of 60 .* overloaded\. .* from 12 ms to 4\.0 s\.$/,
    )
  },
)

test.for<[string, Latency, string?]>([
  ['an outage', () => undefined],
  ['a slow failover', (slot, second) => (second < 45 ? overloaded(slot, second) : 20)],
  ['a lost server that still gets requests', (slot) => (slot % 4 === 0 ? undefined : 20)],
  ['answers that are slower, but in time', () => 400],
  ['a slow volume', overloaded, 'slow-volume'],
])('%s is no overload', ([, latency, name]) => {
  expect(told(latency, name)).not.toContain('overloaded')
})
