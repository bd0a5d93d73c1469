import { expect, test } from 'vitest'
import type { FaultNumbers } from '../base/model/fault-numbers.ts'
import { compareRuns, comparisonLines } from './compare.ts'
import { sampleResults, sampleSummary } from './testing/sample.ts'

const [passed] = sampleResults
if (!passed) throw new Error('the sample has no result')

const faultWith = (rtoMs: number | undefined, steadyMs: number, lost = 0): FaultNumbers => ({
  startedAtMs: 0,
  phases: [{ phase: 'steady-state', atMs: steadyMs, deltaMs: 0, evidence: '' }],
  zones: [
    {
      zone: 'a',
      due: 9,
      ok: 8,
      fail: 1,
      info: 0,
      longestGapMs: 0,
      firstFailureMs: 1,
      ...(rtoMs === undefined ? {} : { rtoMs }),
      clockUncertaintyMs: 1,
    },
  ],
  rpo: { acknowledged: 100, lost, lostMs: 0 },
})
const runWith = (fault: FaultNumbers) => ({
  ...sampleSummary,
  runId: 'newer',
  results: [{ ...passed, numbers: [fault] }],
})
const before = { ...runWith(faultWith(10_000, 60_000)), runId: 'older' }

test.for<[string, FaultNumbers, string[]]>([
  ['the same', faultWith(10_000, 60_000), []],
  ['a little slower, as runs are', faultWith(14_900, 89_000), []],
  ['faster', faultWith(1_000, 6_000), []],
  [
    'slower',
    faultWith(16_000, 97_000),
    ['downtime 16 s, was 10 s', 'pods and nodes back after 97 s, was 60 s'],
  ],
  ['gone', faultWith(undefined, 60_000), ['downtime until the end, was 10 s']],
  ['lossy', faultWith(10_000, 60_000, 3), ['writes lost 3, was 0']],
])('%s', ([, fault, told]) => {
  const comparison = compareRuns(before, runWith(fault))
  expect(comparison.worse).toEqual(told.map((text) => `${passed.id}: ${text}`))
  expect(comparisonLines(comparison)[0]).toBe(
    `run newer compared with older${told.length > 0 ? ', got worse:' : ': nothing got worse in 1 scenario'}`,
  )
})

test('bad seconds are compared only if both runs have them', () => {
  const measured = (badMs: number) => {
    const fault = faultWith(10_000, 60_000)
    const outage = { badMs, recovered: true, unsteadyMs: 0, failed: 1, slow: 0, errorRate: 0 }
    const outages = { writes: { ...outage, badMs: 0 }, reads: outage }
    return runWith({ ...fault, zones: fault.zones.map((zone) => ({ ...zone, outages })) })
  }
  expect(compareRuns({ ...measured(20_000), runId: 'older' }, measured(90_000)).worse).toEqual([
    `${passed.id}: downtime of reads 90 s, was 20 s`,
  ])
  expect(compareRuns(before, measured(90_000)).worse).toEqual([])
})

test('a worse verdict is listed with its reason, a better one is not', () => {
  const results = [{ ...passed, outcome: 'fail' as const, reason: 'It broke.' }]
  const now = { ...sampleSummary, runId: 'now', results }
  expect(compareRuns(sampleSummary, now).worse).toEqual([`${passed.id}: fail, was pass: It broke.`])
  expect(compareRuns(now, { ...sampleSummary, results: [passed] }).worse).toEqual([])
})

test('another machine or target is listed, because it may be the reason', () => {
  const machine = { cores: 8, memoryGib: 8, system: 'Linux 6', load: 1 }
  const small = { ...sampleSummary, runId: 'small', machine: { ...machine, cores: 2 } }
  const big = { ...sampleSummary, machine }
  expect(compareRuns(big, small).notes).toEqual(['The machine has 2 cores, and had 8.'])
  expect(compareRuns(big, { ...small, machine: { ...machine, load: 38 } }).notes).toEqual([
    'The load of the machine is 38, and was 1.',
  ])
  expect(compareRuns(big, { ...big, runId: 'later' }).notes).toEqual([])
})

test('scenarios that only one run has are named, not compared', () => {
  const older = { ...sampleSummary, runId: 'older', results: [{ ...passed, id: 'a/b/c' }] }
  const newer = { ...sampleSummary, runId: 'newer', results: [passed] }
  expect(comparisonLines(compareRuns(older, newer))).toEqual([
    'run newer compared with older: nothing was compared, because no scenario is in both',
    'Only in older: a/b/c.',
    `Only in newer: ${passed.id}.`,
  ])
})

test('a run that broke got worse, and a comparison with it says so', () => {
  const broken = {
    ...sampleSummary,
    runId: 'broken',
    results: [],
    leaks: ['PVC x is left.'],
    harnessErrors: ['vitest did not start.'],
  }
  expect(compareRuns(sampleSummary, broken).worse).toEqual([
    'PVC x is left.',
    'zonefall itself failed: vitest did not start.',
  ])
  expect(compareRuns(broken, sampleSummary)).toMatchObject({
    compared: 0,
    worse: sampleSummary.results
      .filter(({ outcome }) => outcome === 'fail' || outcome === 'unknown')
      .map(({ id, outcome }) => `${id}: ${outcome}, in its first run`),
    notes: [
      'In broken, zonefall itself failed: vitest did not start.',
      expect.stringMatching(/^Only in /),
    ],
  })
})

test('a run is not compared with itself', () => {
  expect(() => compareRuns(sampleSummary, sampleSummary)).toThrow("can't be compared with itself")
})
