import { expect, test } from 'vitest'
import { tried } from '../../test/benches/zone-trials.ts'
import type { FaultNumbers, ZoneService } from '../base/model/fault-numbers.ts'
import type { Measure } from '../base/model/scenario.ts'
import { adviceFor, measuresOf, whenOf, worstFirst } from './explain.ts'
import { sampleResults, sampleSummary } from './testing/sample.ts'

const zone = (name: string, rtoMs: number): ZoneService => ({
  zone: name,
  due: 100,
  ok: 94,
  fail: 6,
  info: 0,
  longestGapMs: 1000,
  firstFailureMs: 10,
  rtoMs,
  clockUncertaintyMs: 1,
})
const phase = (name: 'heal-begun' | 'pod-ready' | 'steady-state', atMs: number) => ({
  phase: name,
  atMs,
  deltaMs: 0,
  evidence: '',
})
const fault: FaultNumbers = {
  startedAtMs: 1000,
  phases: [phase('heal-begun', 500), phase('steady-state', 900)],
  zones: [zone('a', 97_000), zone('b', 16_000)],
}

test('failed and unknown results come first, and passed ones before skipped ones', () => {
  expect(worstFirst(sampleResults).map(({ outcome }) => outcome)).toEqual([
    'fail',
    'unknown',
    'pass',
    'skipped',
  ])
})

test.for([
  [900, 'before the fault'],
  [1400, 'during the fault'],
  [1500, 'after the fault'],
] as const)('a check at %i ms was made %s', ([atMs, when]) => {
  expect(whenOf({ numbers: [fault] }, { atMs })).toBe(when)
})

test('a fault without a heal is over when the pod is Ready', () => {
  const deleted = { ...fault, phases: [phase('pod-ready', 500), phase('steady-state', 900)] }
  expect(whenOf({ numbers: [deleted] }, { atMs: 1600 })).toBe('after the fault')
})

test('a check has no phase without a fault, or in the report of an earlier version', () => {
  expect(whenOf({}, { atMs: 1 })).toBeUndefined()
  expect(whenOf({ numbers: [fault] }, {})).toBeUndefined()
})

test('broken limits come first, and a zone with an outage but no limit comes last', () => {
  const gap = { what: 'longest gap', limit: 'at most 5 s' }
  const held: Measure = { ...gap, of: 'b', value: '1.6 s', holds: true }
  const broken: Measure = { ...gap, of: 'c', value: '61 s', holds: false }
  const evidence = [
    { check: 'served', verdict: 'false' as const, summary: '', measures: [held, broken] },
  ]
  expect(measuresOf({ evidence, numbers: [fault] })).toEqual([
    broken,
    held,
    {
      of: 'a',
      what: 'served',
      value: '94 %, downtime: writes 97 s, reads 97 s',
      limit: 'none',
    },
  ])
})

test('an overloaded machine explains an unknown verdict, but only on the lab', () => {
  const { target } = sampleSummary
  const machine = { cores: 2, memoryGib: 8, system: 'Linux 6', load: 38.2 }
  const hint = 'Look at the histories.'
  const unknown = { outcome: 'unknown', hint, mayBeLoad: true } as const
  expect(adviceFor(unknown, { machine, target })).toEqual([
    hint,
    expect.stringContaining('its load was 38 on 2 cores'),
  ])
  expect(adviceFor({ ...unknown, outcome: 'fail' }, { machine, target })).toEqual([hint])
  expect(adviceFor({ ...unknown, isStopped: true }, { machine, target })).toEqual([hint])
  expect(adviceFor(unknown, { machine: { ...machine, load: 3.9 }, target })).toEqual([hint])
  expect(adviceFor(unknown, { machine, target: { ...target, kind: 'eks' } })).toEqual([hint])
})

test.for([
  ['early-eviction', 0],
  ['no-failover-seen', 0],
  ['not-steady', 1],
] as const)('a busy machine gives a trial with the doubt %s %i hints', ([kind, count]) => {
  const machine = { cores: 2, memoryGib: 8, system: 'Linux 6', load: 5 }
  const result = tried('partition', 'a', { survived: null, problemKinds: [kind] })
  expect(adviceFor(result, { machine, target: sampleSummary.target })).toHaveLength(count)
})
