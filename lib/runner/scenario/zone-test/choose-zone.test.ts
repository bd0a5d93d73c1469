import { expect, test } from 'vitest'
import { byDanger, nextOutage, type ZoneOutlook, zoneToPartition } from './choose-zone.ts'

const risk = { id: 'r', reason: '', fix: '', severity: 'high', zones: ['a'] } as const
const outlook: ZoneOutlook = {
  zones: ['a', 'b', 'c'],
  podZones: ['b', 'b', 'c'],
  primaryZone: 'c',
  primaryZones: ['b', 'c'],
  risks: [],
}

test.each<[Partial<ZoneOutlook>, string]>([
  [{}, 'cba'],
  [{ risks: [{ ...risk, effect: 'outage' }] }, 'acb'],
  [{ risks: [{ ...risk, needs: { primaryIn: 'b' } }] }, 'bca'],
  [{ risks: [risk] }, 'cba'],
])('with the primary in c and two pods in b, %j gives %s', (more, order) => {
  expect(byDanger({ ...outlook, ...more }).join('')).toBe(order)
})

test.each<[Partial<ZoneOutlook>, string | undefined]>([
  [{}, 'c'],
  [{ risks: [{ ...risk, effect: 'data-loss', zones: ['b'] }] }, 'b'],
  [{ risks: [{ ...risk, effect: 'data-loss', zones: ['b', 'c'] }] }, 'c'],
  [{ risks: [{ ...risk, effect: 'data-loss', severity: 'medium' }] }, 'c'],
  [{ risks: [{ ...risk, effect: 'outage' }] }, 'c'],
  [{ primaryZone: undefined, risks: [{ ...risk, effect: 'data-loss' }] }, 'a'],
  [{ primaryZone: undefined }, undefined],
])('with %j, the partition goes to %s', (more, zone) => {
  expect(zoneToPartition({ ...outlook, ...more })).toBe(zone)
})

test("without a switchover, the operator's zone waits for the primary", () => {
  const zones = ['a', 'b', 'c']
  const needs = { workload: 'Deployment/ops/operator', primaryIn: 'a' }
  const risks = [{ id: 'r', severity: 'medium', reason: '', fix: '', needs }] as const
  const next = (primaryZone: string, canSwitchOver: boolean): string | undefined =>
    nextOutage({ zones, podZones: zones, primaryZones: zones, primaryZone, risks }, [], {
      canSwitchOver,
    })?.zone
  expect([next('b', false), next('a', false), next('b', true)]).toEqual(['b', 'a', 'a'])
})
