import { expect, test } from 'vitest'
import { measureInterruption } from './interruption.ts'
import { record } from './testing/records.ts'

/** An operation each second: `.` is answered in 0.1 s, `s` in 2 s, and `x` fails. */
function measure(load: string, from = 0, until = load.length) {
  const operations = load.split('').map((sign, second) =>
    record({
      kind: 'insert',
      sentNs: second * 1e9,
      doneNs: second * 1e9 + (sign === 's' ? 2e9 : 1e8),
      outcome: sign === 'x' ? 'fail' : 'ok',
    }),
  )
  return measureInterruption(operations, {
    fromNs: from * 1e9,
    untilNs: until * 1e9,
    steadyNs: 3e9,
  })
}

test.for<[string, number, boolean, number]>([
  ['......', 0, true, 1],
  ['.s....', 2000, true, 1],
  ['.xx...', 2100, true, 0],
  ['.x.x...', 3100, true, 1 / 3],
  ['x...x...', 2200, true, 0],
  ['....x.', 1100, false, 0],
  ['....xx', 2000, false, 0],
])('%s stopped for %i ms', ([load, stoppedMs, resumed, answered]) => {
  expect(measure(load)).toEqual({ stoppedMs, resumed, answered })
})

test('only the window counts', () => {
  expect(measure('x....x', 1, 5)).toEqual({ stoppedMs: 0, resumed: true, answered: 1 })
})

test('silence after a failure is no service', () => {
  expect(measure('.x', 0, 10)).toMatchObject({ stoppedMs: 9000, resumed: false })
})

test('two failures that are far apart stop the service for all the time between them, once', () => {
  const failures = [0, 5e9].map((sentNs) =>
    record({ kind: 'insert', sentNs, doneNs: sentNs + 1e9, outcome: 'fail' }),
  )
  const window = { fromNs: 0, untilNs: 8e9, steadyNs: 3e9 }
  expect(measureInterruption(failures, window).stoppedMs).toBe(8000)
})
