import { expect, test } from 'vitest'
import { awaitedZones } from './spared-zones.ts'

/** Clients in the zones a and b of three, during outages of these zones. */
function clientsUnder(...lost: string[]) {
  const caused = lost.map((zone) => ({ name: 'zone-outage', plan: { touches: [`zone/${zone}`] } }))
  const target = { zones: ['a', 'b', 'c'].map((name) => ({ name, nodes: [] })) }
  return Object.create({
    context: { faultState: { caused }, run: { target } },
    places: { agents: [{ zone: 'a' }, { zone: 'b' }], healedBefore: [] },
  })
}

test('a wait is about the zones that it names, or else the spared ones, or else all', () => {
  expect(awaitedZones(clientsUnder('a'), ['a'])).toEqual(['a'])
  expect(awaitedZones(clientsUnder('a'), undefined)).toEqual(['b'])
  expect(awaitedZones(clientsUnder('a', 'b'), undefined)).toEqual(['a', 'b'])
})

test('a wait for a zone without clients is refused', () => {
  expect(() => awaitedZones(clientsUnder(), ['c'])).toThrow('There are no clients in c.')
})
