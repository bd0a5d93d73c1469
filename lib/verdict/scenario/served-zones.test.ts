import { expect, test } from 'vitest'
import { S } from '../testing/made-up-load.ts'
import { faultIn, seconds } from '../testing/small-load.ts'
import type { LoadFault } from './record.ts'
import { zonesUnder } from './served-zones.ts'

const PLACES = ['a', 'b', 'c'].map((zone) => ({ zone, node: zone }))

const under = (...faults: LoadFault[]) =>
  zonesUnder(PLACES, { begun: faults, active: faults }, { ...seconds(10, 40), backNs: 50 * S })

test.for<[string, number, string[]]>([
  ['a zone must be served until a later fault hits it', 20, ['b', 'c']],
  ['a zone that is hit soon after the first fault need not be served', 19, ['c']],
])('%s', ([, began, zones]) => {
  expect(under(faultIn('a', 10, 40), faultIn('b', began, 40)).served.zones).toEqual(zones)
})

test('a zone that is healed early counts from its own return, and the last one when all is back', () => {
  expect(under(faultIn('a', 10, 40), faultIn('b', 10, 20)).returned).toMatchObject([
    { zone: 'a', healedNs: 50 * S },
    { zone: 'b', healedNs: 22 * S },
  ])
})

test("the load of a zone still counts if a fault ends only one of its clients' pods", () => {
  const places = [{ zone: 'a', node: 'first', laterNodes: ['second'] }]
  const faults = [faultIn('a', 10, 40, { name: 'stop-instance', touches: ['node/first'] })]
  const zones = zonesUnder(
    places,
    { begun: faults, active: faults },
    { ...seconds(10, 40), backNs: 50 * S },
  )
  expect([zones.sending.zones, zones.served.zones]).toEqual([['a'], []])
})
