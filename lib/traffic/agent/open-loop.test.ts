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
