import { expect, test } from 'vitest'
import {
  FAILED,
  faultIn,
  minuteUnder,
  type Stretch,
  UNRECORDED,
  writesIn,
} from '../testing/small-load.ts'
import { withLoadFigures } from './load-figures.ts'
import type { ScenarioLoad } from './record.ts'

function loadWith(outage: Stretch, more?: Partial<ScenarioLoad>): ScenarioLoad {
  const logged = writesIn('b', 60, outage).flatMap((one) => [
    one,
    { ...one, kind: 'read' as const },
  ])
  return minuteUnder([faultIn('a', 10, 30)], logged, more)
}

function figuresOf(startsMs: readonly number[], ...loads: ScenarioLoad[]) {
  const numbers = startsMs.map((startedAtMs) => ({ startedAtMs, phases: [], zones: [] }))
  return withLoadFigures(numbers, { loads, demands: {} })
}

test('only the fault that the clients saw gets their figures', () => {
  const [earlier, seen, later] = figuresOf([0, 10_000, 90_000], loadWith([10, 14, FAILED]))
  expect(seen).toMatchObject({ downtimeAtMostMs: 4000, load: { failoverMs: 4000 } })
  expect([earlier, later]).toEqual([
    { startedAtMs: 0, phases: [], zones: [] },
    { startedAtMs: 90_000, phases: [], zones: [] },
  ])
})

test("an application's clients give a fault only their own downtime", () => {
  const [fault] = figuresOf([10_000], loadWith([10, 14, FAILED], { subject: 'application' }))
  expect(fault).not.toHaveProperty('downtimeAtMostMs')
  expect(fault?.sparedDowntimeMs).toEqual({ application: { writes: 4000, reads: 4000 } })
})

test('a downtime that only the heal has ended has no upper bound', () => {
  expect(figuresOf([10_000], loadWith([10, 30, FAILED]))).toMatchObject([
    { downtimeAtMostMs: null },
  ])
})

test('spared zones that were down at different times add up, and a dead client adds nothing', () => {
  const logged = [
    ...writesIn('b', 60, [10, 14, FAILED]),
    ...writesIn('c', 60, [13, 18, FAILED], [20, 23, UNRECORDED]),
  ]
  expect(figuresOf([10_000], minuteUnder([faultIn('a', 10, 30)], logged))).toMatchObject([
    { sparedDowntimeMs: { clients: { writes: 8000, reads: 0 } } },
  ])
})
