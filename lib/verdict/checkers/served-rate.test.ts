import { expect, test } from 'vitest'
import { NO_RECORD } from '../../base/model/operation.ts'
import { overloadUntil } from './served-rate.ts'
import { record } from './testing/records.ts'

/** Twenty operations a second, of which those from second 5 to 20 count. Without a latency, one fails. */
function overloadWith(latencyMs: (at: number) => number | undefined | 'unrecorded') {
  const history = Array.from({ length: 500 }, (_, at) => {
    const ms = at < 100 || at >= 400 ? 1 : latencyMs(at)
    const times = {
      sentNs: at * 5e7,
      doneNs: at * 5e7 + (typeof ms === 'number' ? ms : 5000) * 1e6,
    }
    const failure = { outcome: 'info', error: ms === undefined ? 'timeout' : NO_RECORD } as const
    return record({ kind: 'insert', ...times, ...(typeof ms !== 'number' && failure) })
  })
  return overloadUntil(history, 20e9)
}

test('slow answers to a part of the load are overload', () => {
  expect(
    overloadWith((at) => ([900, 3000, 3000, undefined, 'unrecorded'] as const)[at % 5]),
  ).toEqual({
    offeredPerSecond: 16,
    servedPerSecond: 12,
    promptPerSecond: 4,
    medianMs: 3000,
  })
})

test.for<[string, (at: number) => number | undefined]>([
  ['an outage with a few late answers', (at) => (at % 50 === 0 ? 3000 : undefined)],
  ['a lost server that still gets requests', (at) => (at % 4 === 0 ? undefined : 20)],
  ['answers that are slow, but in time', () => 400],
])('%s is no overload', ([, latencyMs]) => {
  expect(overloadWith(latencyMs)).toBeUndefined()
})
