import { afterEach, expect, test, vi } from 'vitest'
import { HostWatch } from './host-watch.ts'

afterEach(() => void vi.useRealTimers())

test('only the times without spare CPU are noted', () => {
  vi.useFakeTimers({ now: 0 })
  const times = { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 }
  using watch = new HostWatch(
    () => Date.now() * 1e6,
    () => [{ model: '', speed: 0, times: { ...times } }],
  )
  for (const idleMs of [1000, 300, 500]) {
    times.idle += idleMs
    times.sys += 2000 - idleMs
    vi.advanceTimersByTime(2000)
  }
  expect(watch.busy).toEqual([{ of: 'host', fromNs: 2e9, untilNs: 4e9 }])
})
