import { expect, test } from 'vitest'
import { peakRateOf, refuseRateOfReceipts } from './stated-rate.ts'
import { plainLoad } from './testing/plain-load.ts'

test.for([
  [{ rate: 3000 }, 20, 980],
  [{ rate: 3000, sets: 48 }, 20, 980],
  [{ rate: 30 }, 10, undefined],
  [{ rate: 30, sets: 48 }, 10, undefined],
  [{ rate: 30, sets: 48, isTrial: true }, 20, undefined],
  [{ ratePerSecond: 200 }, 200, undefined],
] as const)('%j logs %d operations a second in each zone', ([given, logged, rest]) => {
  const { plan, background } = plainLoad({ name: 'n', zones: ['a', 'b', 'c'], ...given }, false)
  expect([plan.ratePerSecond, background?.plan.ratePerSecond]).toEqual([logged, rest])
})

test('a rate is refused if the clients that a fault spares could not send it', () => {
  expect(peakRateOf(3000, 3)).toBe(4500)
  expect(peakRateOf(3000, 2, true)).toBe(6000)
  expect(() => peakRateOf(3000, 2)).toThrow('would have to send 6000')
})

test("a team's load has a lower limit", () => {
  expect(() => refuseRateOfReceipts({ total: 9000, perZone: 3000 })).not.toThrow()
  expect(() => refuseRateOfReceipts({ total: 9003, perZone: 3001 })).toThrow('at most 9000')
})
