import { expect, test } from 'vitest'
import { S } from '../testing/made-up-load.ts'
import { seconds, writesIn } from '../testing/small-load.ts'
import { baselineOf } from './baseline.ts'
import { isIn } from './span.ts'

test('writes that the fault has held up do not unsettle the time before it', () => {
  const answers = writesIn('a', 20, [18, 20, { doneNs: 25 * S }])
  expect(baselineOf(answers, 20 * S)).toEqual(seconds(10, 20))
})

test('there is no baseline if the last 5 s before the fault had no answers', () => {
  expect(baselineOf(writesIn('a', 15), 20 * S)).toBeUndefined()
})

test("there is no baseline in a load's first seconds", () => {
  expect(baselineOf(writesIn('a', 12), 12 * S)).toBeUndefined()
})

test.for([10, 15])('there is no baseline if the 5 s from second %i were much slower', (from) => {
  const answers = writesIn('a', 20).map((one) =>
    isIn(one.dueNs, seconds(from, from + 5)) ? { ...one, doneNs: one.dueNs + S / 10 } : one,
  )
  expect(baselineOf(answers, 20 * S)).toBeUndefined()
})
