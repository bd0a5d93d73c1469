import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { divideIntoPhases } from './phases.ts'

const UNTIL_NS = 60
const lengthNs = fc.oneof({ arbitrary: fc.nat(15), weight: 9 }, fc.constant(Infinity))
const fault = fc
  .tuple(fc.integer({ min: -10, max: 70 }), lengthNs, lengthNs, lengthNs)
  .map(([beginNs, unseen, active, away]) => ({
    beginNs,
    seenNs: beginNs + unseen,
    endNs: beginNs + active,
    backNs: beginNs + active + away,
  }))

test('each moment is in exactly one phase, which is `during` just if a fault is active', () => {
  const moments = Array.from({ length: UNTIL_NS }, (_, atNs) => atNs)
  fc.assert(
    fc.property(fc.array(fault, { maxLength: 6 }), fc.subarray(moments), (faults, wholeNs) => {
      const phases = divideIntoPhases(faults, wholeNs, UNTIL_NS)
      const found = moments.map((atNs) =>
        phases
          .filter(({ fromNs, untilNs }) => fromNs <= atNs && atNs < untilNs)
          .map(({ name }) => name === 'during'),
      )
      expect(found).toEqual(
        moments.map((atNs) => [
          faults.some(({ beginNs, endNs }) => beginNs <= atNs && atNs < endNs),
        ]),
      )
      expect(phases.at(-1)?.untilNs).toBe(UNTIL_NS)
    }),
    { seed: 1, numRuns: 500 },
  )
})
