import { expect, test } from 'vitest'
import type { Step } from '../../../base/model/headroom.ts'
import { nextStep } from './next-step.ts'

/** A rate has + if it was carried and - if not, and then ! for a confirmation. */
function stepOf(word: string): Step {
  return {
    ratePerSecond: Number.parseInt(word, 10),
    verdict: word.includes('+') ? 'true' : 'false',
    ...(word.endsWith('!') && { isConfirmation: true }),
    servedPerSecond: 0,
    servers: [],
  }
}

test.for<[string, steps: string, next: string, bounds?: object]>([
  ['a small rate is rounded to a whole number', '16+', '23'],
  ['one confirmation fits after a first probe', '100+', '140', { leftMs: 110_000 }],
  ['two must fit after a later one', '100+ 140+', '140!', { leftMs: 110_000 }],
  ['a wide gap is halved', '100+ 140+ 280-', '200'],
  ['a probe that is close enough is confirmed', '100+ 190+ 200-', '190!'],
  ['the first bad rate is repeated', '100+ 115-', '115'],
  ['a later one is not', '100+ 140- 115-', '105!'],
  ['nor is one above an unconfirmed rate', '100+ 140+ 160-', '140!'],
  ['no probe follows a missed confirmation', '100+ 200+ 200-!', '170!'],
  ['a probe below it is not trusted', '100+ 190+ 200-!', '170!'],
  ['a carried confirmation is no miss', '100+ 140+! 400-!', '335!'],
  ['two misses halve the gap', '100+ 500-! 400-!', '200!'],
  ['a goal above a bad rate is not tried', '100+ 110-!', 'done', { goalPerSecond: 150 }],
])('%s', ([, steps, next, bounds]) => {
  const all = { highestPerSecond: 300, leftMs: 600_000, ...bounds }
  const found = nextStep(steps.split(' ').map(stepOf), all)
  const text = typeof found === 'string' ? found : `${found.ratePerSecond}`
  expect(typeof found !== 'string' && found.isConfirmation ? `${text}!` : text).toBe(next)
})
