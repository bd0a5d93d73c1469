import { describe, expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { loadOf } from '../checkers/testing/records.ts'
import { S } from '../testing/made-up-load.ts'
import { FAILED, seconds, UNRECORDED, writeAt, writesIn } from '../testing/small-load.ts'
import {
  isLate,
  kindsIn,
  latencyMs,
  type LoadScope,
  type Operation,
  p99,
  sampleOf,
  shareIn,
  zonesFor,
} from './carried.ts'
import { casesOf } from './cases.ts'
import { NOT_MEASURED } from './limit.ts'
import { joined, type Span } from './span.ts'

const SCOPE: LoadScope = {
  ...seconds(10, 60),
  zones: zonesFor(['a', 'b']),
  failoverLimitMs: 10_000,
}

/** The stretches in which `writesIn` has sent these. */
function timesOf(operations: readonly Operation[]): Span[] {
  return joined(
    operations.map(({ dueNs }) => ({ fromNs: dueNs, untilNs: dueNs + S / 4 })),
    1,
  )
}

function sampled(logged: readonly OperationRecord[], more: Partial<LoadScope> = {}) {
  const load = loadOf(logged)
  return { sample: sampleOf(load, { ...SCOPE, ...more }), ...casesOf(load) }
}

test('a scope of one kind has no zones for the other', () => {
  expect(zonesFor(['a'], 'writes')).toEqual({ writes: ['a'], reads: [] })
  expect(zonesFor(['a'], 'reads')).toEqual({ writes: [], reads: ['a'] })
})

test('a kind that is sent only after a scope is not asked for', () => {
  const load = loadOf([writeAt(20), writeAt(60, 2, { kind: 'read' })])
  expect(kindsIn(load, SCOPE)).toEqual(['writes'])
})

describe('a sample', () => {
  test('has neither pinned writes nor those of other times', () => {
    const { sample, seen } = sampled(writesIn('a', 65, [20, 30, { pinned: true }]))
    expect(timesOf(sample.of(seen))).toEqual([seconds(10, 20), seconds(30, 60)])
  })

  test('lacks the failover, and has a later outage', () => {
    const { sample, seen } = sampled(writesIn('a', 60, [10, 15, FAILED], [30, 50, FAILED]))
    expect(sample.failover).toEqual(seconds(10, 15))
    expect(timesOf(sample.of(seen))).toEqual([seconds(16, 60)])
  })

  test.for<[string, number, Span[]]>([
    ['lacks the good seconds of a failover that ends within the limit', 8000, [seconds(19, 60)]],
    ['has them if only the bad seconds fit the limit', 4000, [seconds(13, 16), seconds(19, 60)]],
    ['has all of a failover that breaks the limit', 3000, [seconds(10, 60)]],
  ])('%s', ([, failoverLimitMs, times]) => {
    const logged = writesIn('a', 60, [10, 12, FAILED], [16, 18, FAILED])
    const { sample, seen } = sampled(logged, { failoverLimitMs })
    expect(timesOf(sample.of(seen))).toEqual(times)
  })

  test('takes a stretch without records for the failover at best, but not at worst', () => {
    const { sample, recorded } = sampled(writesIn('a', 60, [10, 15, UNRECORDED]))
    expect(timesOf(sample.of(recorded))).toEqual([seconds(16, 60)])
    expect(timesOf(sample.atWorst(recorded))).toEqual([seconds(10, 60)])
  })

  test('lacks a failover that breaks the limit only with the missing records before it', () => {
    const { sample, seen, recorded } = sampled(
      writesIn('a', 60, [10, 30, UNRECORDED], [30, 32, FAILED], [36, 38, FAILED]),
    )
    expect(timesOf(sample.of(seen))).toEqual([seconds(10, 60)])
    expect(timesOf(sample.of(recorded))).toEqual([seconds(10, 30), seconds(39, 60)])
  })
})

test('a share of no operations meets no limit', () => {
  expect(shareIn([writeAt(5)], SCOPE, isLate)).toEqual({ ...NOT_MEASURED, bad: 0, due: 0 })
})

describe('the p99', () => {
  const p99Of = (...logged: OperationRecord[]) => {
    const { sample, seen } = sampled(logged, { fromNs: 10.5 * S, failoverLimitMs: undefined })
    return p99(sample, 'writes')(seen)
  }

  test('is that of the slowest zone', () => {
    const inB = [90, 30, 60].map((ms, at) => writeAt(20 + at, ms, { zone: 'b' }))
    expect(p99Of(writeAt(20, 40), ...inB)).toMatchObject({
      best: 90,
      worst: 90,
      slowest: { zone: 'b', count: 3, ms: 90 },
    })
  })

  test('is slower than any limit if writes have failed in several zones', () => {
    const failed = ['a', 'b'].map((zone) => writeAt(21, 2, { ...FAILED, zone }))
    expect(p99Of(writeAt(20), ...failed)).toMatchObject({
      best: Infinity,
      slowest: { zone: 'a', ms: Infinity },
    })
  })

  test('leaves out a write that was due a moment before the fault', () => {
    expect(p99Of(writeAt(10.25, 900), writeAt(20, 40)).slowest).toEqual({
      zone: 'a',
      count: 1,
      ms: 40,
    })
  })

  test('is not measured if the only write was due before the fault', () => {
    expect(p99Of(writeAt(10.25))).toMatchObject(NOT_MEASURED)
  })
})

test.for<[string, OperationRecord[], number]>([
  ['the median latency of no operations is 0', [], 0],
  [
    'a quick error counts as slower than each answer',
    [writeAt(0, 1, FAILED), writeAt(1, 30), writeAt(2, 20)],
    30,
  ],
  [
    'the median latency is infinite if most operations have failed',
    [writeAt(0, 1, FAILED), writeAt(1, 1, FAILED), writeAt(2, 20)],
    Infinity,
  ],
])('%s', ([, operations, ms]) => {
  expect(latencyMs(operations, 0.5)).toBe(ms)
})

test('a zone that a later fault hits counts until then, and its background load may go on', () => {
  const background = [{ ...writeAt(30), count: 10 }]
  const load = loadOf(writesIn('a', 60), { background })
  const leaving = [{ zone: 'a', untilNs: 20 * S }]
  const lastDue = (more: Partial<LoadScope>) =>
    sampleOf(load, { ...SCOPE, ...more })
      .of(casesOf(load).seen)
      .slice(-2)
      .map(({ dueNs }) => dueNs / S)
  expect(lastDue({ leaving })).toEqual([19.5, 19.75])
  expect(lastDue({ logging: leaving })).toEqual([19.75, 30])
})

test('an outage that has broken its limit is no failover', () => {
  expect(sampled(writesIn('a', 60, [10, 25, FAILED])).sample.failover).toBeUndefined()
})

test('the operations that the clients saw are sorted out only once', () => {
  const { sample, seen } = sampled(writesIn('a', 60))
  expect(sample.atWorst(seen)).toBe(sample.of(seen))
})

test('operations of the background load outside a scope stay out of its p99, whatever their latency', () => {
  const background = [9, 30, 31].map((at) => ({
    ...writeAt(at, at === 31 ? 500 : 2),
    count: at === 9 ? 1e6 : 100,
  }))
  const load = loadOf([], { background })
  const figure = p99(sampleOf(load, { ...SCOPE, ...seconds(9.5, 60) }), 'writes')
  expect(figure(casesOf(load).seen).slowest).toMatchObject({ count: 200, ms: 500 })
})
