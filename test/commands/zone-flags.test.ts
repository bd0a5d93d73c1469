import { expect, test } from 'vitest'
import { turn } from '../benches/zone-trials.ts'
import { fitToZones } from '../../lib/runner/project/zone-turns.ts'
import { estimateRunTime } from '../../lib/base/model/run-time.ts'
import type { ScenarioInfo } from '../../lib/base/model/scenario.ts'
import {
  type Choice,
  chooseScenarios,
  type Params,
} from '../../lib/runner/plan/choose-scenarios.ts'
import { holdTime } from '../../lib/cli/options.ts'

const trials = ['outage-1', 'outage-2', 'outage-3', 'outage-4', 'partition'].map(turn)
const other = { id: 'postgresql/zone-outage/x', file: 'f', title: 'x', options: { tags: [] } }
const manifests = { postgresql: '/db' }
const choose = (params: Partial<Params>): Choice =>
  chooseScenarios([...trials, other], { filters: [], ...params })
const names = (all: readonly ScenarioInfo[]): string => all.map(({ title }) => title).join(' ')

test.for([{ manifests }, { filters: ['postgresql/each-zone'] }])(
  '%j asks for the answer',
  (params) => {
    const selected = trials.map(({ id }) => ({ id }))
    expect(choose(params)).toMatchObject({ selected, asksZoneLoss: true })
  },
)

test('a wider filter leaves the zone test out, and a part of it gives no answer', () => {
  expect(choose({ filters: ['postgresql'] }).selected).toEqual([other])
  expect(choose({ filters: ['each-zone/outage'] }).asksZoneLoss).toBeUndefined()
})

test('there is one outage for each zone, or for the chosen one', () => {
  expect(names(fitToZones(trials, undefined))).toBe('outage-1 outage-2 outage-3 partition')
  expect(names(choose({ manifests, zone: 'a' }).selected)).toBe('outage-1 partition')
  expect(() => fitToZones(trials, undefined, 'mars')).toThrow('no usable node in a zone "mars"')
})

test('--hold is bounded, and counts in the estimate', () => {
  const seconds = (params: Partial<Params>): number =>
    estimateRunTime(choose({ manifests, ...params }).selected).typicalSeconds
  // One outage is long even without --hold.
  expect(seconds({ hold: holdTime('15m') }) - seconds({})).toBe(5 * 900 - 300)
  expect(() => holdTime('901s')).toThrow('at most 15m')
})

test('with --quick, the estimate leaves out the outage that the partition stands for', () => {
  const seconds = (params: Partial<Params>) =>
    fitToZones(choose({ quick: true, ...params }).selected, undefined).map(
      ({ options }) => options.typicalSeconds,
    )
  expect(seconds({ manifests })).toEqual([100, 100, 0, 100])
  expect(seconds({ manifests, hold: 60_000 })).toEqual([160, 160, 0, 160])
  expect(seconds({ manifests, zone: 'a' })).toEqual([100, 100])
  expect(seconds({ filters: ['each-zone/outage'] })).toEqual([100, 100, 100])
})

test.for<Partial<Params>>([{ keepGoing: true }, { zone: 'a' }])(
  '%j needs the zone test',
  (flag) => {
    expect(() => choose({ filters: ['zone-outage'], ...flag })).toThrow('which is not chosen')
  },
)

test('--hold needs a scenario with a fault', () => {
  const params = { filters: ['zone-outage'], hold: 90_000 }
  const withFaults = (faults: ['zone-outage'] | []) =>
    chooseScenarios([{ ...other, options: { tags: [], typicalSeconds: 10, faults } }], params)
  expect(withFaults(['zone-outage']).selected).toMatchObject([{ options: { typicalSeconds: 100 } }])
  expect(() => withFaults([])).toThrow('no chosen scenario has one')
})

test.for([
  ['that declares no time', 'shop/own/a', 1],
  ['with a measured time', 'cassandra/failover/detach', 0],
] as const)('--hold adds to the estimate of a scenario %s', ([, id, withoutTypicalSeconds]) => {
  const info = { ...other, id, options: { tags: [], faults: ['zone-outage' as const] } }
  const held = estimateRunTime(chooseScenarios([info], { filters: [id], hold: 900_000 }).selected)
  const { onAwsSeconds } = estimateRunTime([info])
  expect(held).toMatchObject({ withoutTypicalSeconds, onAwsSeconds: onAwsSeconds + 1800 })
})
