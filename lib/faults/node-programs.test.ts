import { expect, test } from 'vitest'
import { maxSecondsOf } from './node-programs.ts'

test.for([0, 15, 60])('a program outlasts a hold of %d minutes, and one of 15', (minutes) => {
  expect(maxSecondsOf({ holdMs: minutes * 60_000 })).toBeGreaterThan(Math.max(15, minutes) * 60)
})
