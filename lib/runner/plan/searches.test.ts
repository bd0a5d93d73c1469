import { expect, test } from 'vitest'
import { estimateRunTime } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { notesOnRates, planRates } from './rates.ts'
import { lacksFlag } from './read-filters.ts'
import { chooseSearches, withSearchTimes } from './searches.ts'

type Options = ScenarioInfo['options']

function info(
  id: string,
  faults: Options['faults'] & {},
  more: Partial<Options> = {},
): ScenarioInfo {
  const file = id.slice(0, id.lastIndexOf('/'))
  return { id, file, title: '', options: { tags: [], typicalSeconds: 100, faults, ...more } }
}

const trial = (id: string, ...faults: Options['faults'] & {}) =>
  info(id, faults, { eachZone: true })
const partition = trial('shop/each-zone/partition', 'zone-partition')
const kill = info('shop/own/kill', ['kill-process'])
const ALL = [
  partition,
  trial('shop/each-zone/outage-1', 'zone-outage'),
  trial('shop/each-zone/outage-2', 'zone-outage'),
  kill,
  info('shop/own/stop', ['cordon-zone', 'stop-instance']),
  info('shop/own/terminate', ['terminate-instance']),
  trial('stock/each-zone/outage-1', 'zone-outage'),
]

test('the first outage searches, and each scenario whose fault keeps servers away', () => {
  expect(chooseSearches(ALL, {})).toEqual([])
  expect(chooseSearches(ALL, { headroom: true })).toEqual([
    'shop/each-zone/outage-1',
    'shop/own/stop',
    'stock/each-zone/outage-1',
  ])
  const settings = { databases: { stock: { headroom: true } } }
  expect(chooseSearches(ALL, { settings })).toEqual(['stock/each-zone/outage-1'])
})

test('the trial that is made for it searches in place of the first outage, also if only its id asks', () => {
  const own = info('shop/each-zone/headroom', ['zone-outage'], {
    eachZone: true,
    forHeadroom: true,
  })
  const settings = { databases: { shop: { headroom: true } } }
  expect(chooseSearches([...ALL, own], { settings })).toEqual(['shop/own/stop', own.id])
  expect(chooseSearches([own], {})).toEqual([own.id])
  expect([lacksFlag(own, {}), lacksFlag(own, { headroom: true })]).toEqual([true, false])
})

test('a goal is measured in another trial if no outage is chosen', () => {
  const settings = { goals: { headroom: 2 }, databases: { shop: { rate: 100, headroom: false } } }
  expect(chooseSearches([partition], { settings })).toEqual([partition.id])
})

test('a flag without a fault for it, and a goal without a rate, are refused', () => {
  expect(() => chooseSearches([kill], { headroom: true })).toThrow('no chosen scenario has one')
  const settings = { goals: { headroom: 2 }, databases: { shop: { rate: 100 } } }
  expect(() => chooseSearches(ALL, { settings })).toThrow('none is stated for stock.')
  expect(chooseSearches(ALL, { settings, rate: 100 })).toHaveLength(3)
})

test("a plan has the search's time, and its rate and traffic within the consent", () => {
  const searches = [partition.id]
  const timed = withSearchTimes([partition, kill], searches)
  const secondsOf = (some: ScenarioInfo[]) => estimateRunTime(some).typicalSeconds
  expect(secondsOf(timed) - secondsOf([partition, kill])).toBe(1200)
  const options = { rates: { shop: 100 }, searches }
  const rates = planRates(options, timed, () => [1], new Map(), new Map([['shop', 4000]]))
  expect(notesOnRates(rates, 3, 0.02)).toEqual([
    expect.stringMatching(/raises that to at most 4,000, for up to 10 min.* up to about 2\.\d GiB/),
    expect.stringContaining('may not fit its smallest volume'),
  ])
})
