import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import type { LoadFacts } from '../../base/model/rate.ts'
import { zonesFor } from '../judge/carried.ts'
import { FAILED, seconds, UNRECORDED, writeAt, writesIn } from '../testing/small-load.ts'
import { measureLoad } from './carried-load.ts'
import { loadOf } from './testing/records.ts'

const SOUND = writesIn('a', 60)
const FAULT = { ...seconds(20, 50), zones: zonesFor(['a']) }

const measure = (logged: OperationRecord[], facts: Partial<LoadFacts> = {}, scope = FAULT) =>
  measureLoad(loadOf(logged, facts), scope, true)

test('a load names the zones of its writes and of its reads', () => {
  const zones = { writes: ['a'], reads: ['b'] }
  expect(measure(SOUND, {}, { ...FAULT, zones })?.zones).toEqual(['a', 'b'])
})

test("only its own zones' records show that a share was taken over", () => {
  const others = [
    writeAt(30, 2, { zone: 'b', forZone: 'c' }),
    writeAt(30, 2, { ...UNRECORDED, forZone: 'c' }),
  ]
  const background = [
    { zone: 'a', kind: 'insert', outcome: 'ok', dueNs: 30e9, doneNs: 30e9, count: 1, forZone: 'd' },
  ] as const
  expect(measure([...SOUND, ...others], { background })?.forZones).toEqual(['d'])
})

test('the time of a search lowers no rate, and a fault that was all search has none', () => {
  const beside = SOUND.filter(({ dueNs }) => dueNs < 30e9 || dueNs >= 40e9)
  expect(measure(beside, { searches: [seconds(30, 40)] })?.offeredPerSecond).toBe(4)
  expect(measure(SOUND, { searches: [seconds(20, 50)] })).toBeUndefined()
})

test('a load keeps its stated rate and its checks, and has no p99 of a kind that it lacks', () => {
  const checks = Object.create({})
  const load = measure([...SOUND, writeAt(5, 2, { kind: 'read' })], { statedRate: 4, checks })
  expect([load?.statedRate, load?.checks, load?.p99MsOf, load?.p99Ms]).toEqual([
    4,
    checks,
    { writes: 2 },
    2,
  ])
})

test('the p99 before a fault needs a settled time, and leaves out what the fault has delayed', () => {
  const delayed = writesIn('a', 60, [19.5, 20, { doneNs: 25e9 }])
  const early = { ...FAULT, ...seconds(8, 50) }
  expect(measure(delayed)?.p99BeforeMs).toBe(2)
  expect(measure(writesIn('a', 60, [30, 31, FAILED]), {}, early)).not.toHaveProperty('p99BeforeMs')
})
