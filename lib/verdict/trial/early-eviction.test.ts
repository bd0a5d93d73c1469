import { expect, test } from 'vitest'
import { judge, type What } from './testing/small-trial.ts'

test.for<[What, number, string[], string[]]>([
  ['write', 50, ['labeler'], ['early-eviction']],
  ['replica', 50, ['labeler'], ['early-eviction']],
  ['write', 30, ['labeler'], []],
  ['write', 50, [], []],
])('%s stops for %d s while %j moves early: doubts %j', ([stopped, seconds, movedEarly, kinds]) => {
  const row = judge({
    plan: { limitMs: 150_000, movedEarly },
    change: ({ what, at }) =>
      what === stopped && at >= 10 && at < 10 + seconds && { outcome: 'fail', found: [] },
  })
  expect(row).toMatchObject({ survived: kinds.length === 0 || null, problemKinds: kinds })
})
