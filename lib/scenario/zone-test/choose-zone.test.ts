import { expect, test } from 'vitest'
import { byDanger, type ZoneOutlook } from './choose-zone.ts'

const risk = { id: 'r', reason: '', fix: '', severity: 'high', zones: ['a'] } as const

test.each<[Partial<ZoneOutlook>, string]>([
  [{}, 'cba'],
  [{ hasFailedOver: true }, 'bac'],
  [{ risks: [{ ...risk, effect: 'outage' }] }, 'acb'],
  [{ risks: [risk] }, 'cba'],
])('with the primary in c and two pods in b, %j gives the order %s', (more, order) => {
  const outlook = { podZones: ['b', 'b', 'c'], primaryZone: 'c', hasFailedOver: false, risks: [] }

  expect(byDanger(['a', 'b', 'c'], { ...outlook, ...more }).join('')).toBe(order)
})
