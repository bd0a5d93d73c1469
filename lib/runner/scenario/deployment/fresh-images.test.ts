import { expect, test } from 'vitest'
import { untilWrittenBackMs } from './fresh-images.ts'

const pulled = (second: number, message = 'Successfully pulled image "db" in 2s') => ({
  message,
  lastTimestamp: new Date(second * 1000),
})

test.each([
  ['for the last pull', [pulled(70), pulled(90)], 30_000],
  ['not for an old pull', [pulled(10)], 0],
  [
    'not for an image that was there',
    [pulled(99, 'Container image "db" already present on machine')],
    0,
  ],
  ['no longer for a clock that is ahead', [pulled(900)], 40_000],
])('waits %s', (_what, events, waitMs) => {
  expect(untilWrittenBackMs(events, 100_000)).toBe(waitMs)
})
