import { expect, test } from 'vitest'
import { neighbourPauseMs } from './watched-volumes.ts'

const volume = (...freeMib: number[]): Parameters<typeof neighbourPauseMs>[0][number] => ({
  samples: freeMib.map((free, atMs) => ({ atMs, freeBytes: free * 2 ** 20, sizeBytes: 2 ** 40 })),
})

test.each([
  ['has much room', [volume(90_000, 89_990)], 30_000],
  ['has some room', [volume(5000)], 10_000],
  ['has little room', [volume(600)], 5000],
  ['is losing its room', [volume(90_000, 88_000, 88_000)], 5000],
  ['has one small volume', [volume(90_000), volume(600)], 5000],
])('the pause for a neighbour that %s', (_how, volumes, pauseMs) => {
  expect(neighbourPauseMs(volumes)).toBe(pauseMs)
})
