import { expect, test } from 'vitest'
import type { Step } from '../../base/model/headroom.ts'
import { concludeSearch } from './bracket.ts'

const step = (ratePerSecond: number, verdict: Step['verdict']): Step => ({
  ratePerSecond,
  verdict,
  why: `It was ${verdict}.`,
  servedPerSecond: 0,
  servers: [],
})

test.for<[Step[], number | undefined, string]>([
  [[step(110, 'false')], 110, 'It was false.'],
  [[step(200, 'false')], undefined, 'Time is up. It did not carry 200: It was false.'],
  [[step(110, 'unknown')], undefined, '110 a second were not proven. It was unknown.'],
])('a search is exact only if a rate just above its figure broke', ([later, ...wanted]) => {
  const found = concludeSearch([step(100, 'true'), ...later], 'Time is up.')
  expect([found.carriedPerSecond, found.brokeAtPerSecond, found.why]).toEqual([100, ...wanted])
})
