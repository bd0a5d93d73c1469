import { afterEach, expect, test, vi } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { agendaOf } from '../workloads/agenda.ts'
import { OpenLoop } from './open-loop.ts'

afterEach(() => void vi.useRealTimers())

test.for([
  [false, [0, 10, 20, 30]],
  [true, [0, 100, 200]],
] as const)(
  'one by one: %s; slow reads are due and sent at %j ms',
  async ([isOneByOne, timesMs]) => {
    vi.useFakeTimers({ now: 0 })
    const operations = [0, 1, 2, 3].map((index) => ({
      index,
      kind: 'read-set' as const,
      key: 's',
      dueNs: index * 1e7,
    }))
    const records: OperationRecord[] = []
    const loop = new OpenLoop(agendaOf({ process: 'a', zone: 'a', operations, isOneByOne }), {
      nowNs: () => Date.now() * 1e6,
      run: () => new Promise((resolve) => setTimeout(resolve, 100, { outcome: 'ok' })),
      onRecord: (record) => records.push(record),
    })
    loop.start()
    await vi.advanceTimersByTimeAsync(250)
    await Promise.all([loop.stop(), vi.advanceTimersByTimeAsync(1000)])
    expect(records.map(({ dueNs, sentNs }) => [dueNs / 1e6, sentNs / 1e6])).toEqual(
      timesMs.map((ms) => [ms, ms]),
    )
  },
)

test('a database that hangs fills no memory, and every operation still gets its record', async () => {
  vi.useFakeTimers({ now: 0 })
  const operations = Array.from({ length: 30_000 }, (_, index) => ({
    index,
    kind: 'read-set' as const,
    key: 's',
    dueNs: index * 5e5,
  }))
  const records: OperationRecord[] = []
  let most = 0
  const loop = new OpenLoop(agendaOf({ process: 'a', zone: 'a', operations }), {
    nowNs: () => Date.now() * 1e6,
    run: () =>
      new Promise((resolve) =>
        setTimeout(resolve, Math.max(1, 12_000 - Date.now()), { outcome: 'ok' }),
      ),
    onRecord: (record) => {
      records.push(record)
      most = Math.max(most, loop.status().inFlight)
    },
  })
  loop.start()
  await vi.advanceTimersByTimeAsync(16_000)
  expect([most, new Set(records.map(({ index }) => index)).size]).toEqual([5000, 30_000])
  const failed = records.filter(({ outcome }) => outcome === 'fail')
  expect(Math.min(...failed.map(({ dueNs, sentNs }) => sentNs - dueNs))).toBeGreaterThan(5e9)
  const last = records.filter(({ dueNs }) => dueNs > 13e9)
  expect(Math.max(...last.map(({ dueNs, doneNs }) => doneNs - dueNs))).toBeLessThan(3e6)
})
