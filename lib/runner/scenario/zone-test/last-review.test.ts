import { expect, test } from 'vitest'
import type { Risk } from '../../../base/model/risk.ts'
import { lastReview } from './last-review.ts'

const RISK: Risk = {
  id: 'majority-in-one-zone',
  severity: 'high',
  reason: 'Two of three.',
  fix: '',
}
const silent = (): never => {
  throw new Error('No answer.')
}

test.for<[string, Risk[], (second: number) => Risk[], object, number]>([
  ['a known risk', [RISK], () => [RISK], { risks: [RISK] }, 0],
  ['a new risk that is repaired', [], (second) => (second < 20 ? [RISK] : []), { risks: [] }, 20],
  ['a new risk that stays', [], () => [RISK], { risks: [RISK] }, 60],
  ['servers that answer late', [], (second) => (second < 5 ? silent() : []), { risks: [] }, 5],
  ['servers that never answer', [], silent, { error: 'No answer.' }, 60],
])('%s', async ([, before, risksAt, result, seconds]) => {
  let now = 0
  const world = {
    nowNs: () => now * 1e9,
    sleep: async (ms: number) => void (now += ms / 1000),
    story: () => undefined,
  }
  expect([await lastReview(world, { risks: before }, async () => risksAt(now)), now]).toEqual([
    result,
    seconds,
  ])
})
