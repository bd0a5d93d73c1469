import { expect, test } from 'vitest'
import type { CatchUp } from '../../base/model/catch-up.ts'
import { judgeCatchUp } from './catch-up.ts'

test.for<[CatchUp['state'], object | undefined, number, number]>([
  ['caught-up', {}, 0, 0],
  ['caught-up', { goalMs: 40_000 }, 0, 0],
  ['caught-up', { goalMs: 39_000 }, 1, 0],
  ['falling-behind', {}, 1, 0],
  ['falling-behind', undefined, 0, 0],
  ['behind', {}, 0, 1],
  ['behind', { goalMs: 39_000 }, 1, 0],
  ['unknown', {}, 0, 0],
  ['unknown', { goalMs: 60_000 }, 0, 1],
])('%s after 40 s with the limit %j', ([state, limit, wrong, unknown]) => {
  expect(judgeCatchUp({ state, pod: 'a', ms: 40_000 }, limit)).toMatchObject({
    wrong: { length: wrong },
    unknown: { length: unknown },
  })
})

test.for([
  [20_000, 1, 0],
  [35_000, 0, 1],
  [40_000, 0, 0],
] as const)('a catch-up between 30 s and 40 s with a goal of %i ms', ([goalMs, wrong, unknown]) => {
  const catchUp = { state: 'caught-up', pod: 'a', ms: 40_000, lackedMs: 30_000 } as const
  expect(judgeCatchUp(catchUp, { goalMs })).toMatchObject({
    wrong: { length: wrong },
    unknown: { length: unknown },
  })
})
