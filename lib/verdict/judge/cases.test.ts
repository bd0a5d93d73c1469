import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { loadOf } from '../checkers/testing/records.ts'
import { S } from '../testing/made-up-load.ts'
import { FAILED, seconds, UNRECORDED, writeAt, writesIn } from '../testing/small-load.ts'
import { casesOf } from './cases.ts'

function withCpuToSpare(logged: readonly OperationRecord[]): readonly OperationRecord[] {
  const { better } = casesOf(loadOf(logged, { busy: [{ of: 'host', ...seconds(10, 30) }] }))
  return better.find(({ trouble }) => trouble === 'busy')?.logged ?? []
}

test('a load without a trouble of ours has no better case', () => {
  expect(casesOf(loadOf([writeAt(0), writeAt(1, 2, FAILED)])).better).toEqual([])
})

test('busy time is taken off the latency of a write that was due before it', () => {
  expect(withCpuToSpare([writeAt(9, 4000)])).toMatchObject([{ dueNs: 9 * S, doneNs: 10 * S }])
})

test.for<[string, Partial<OperationRecord>, number]>([
  ['errors in busy time are excused while some writes are answered', {}, 0],
  ['answers to pinned writes do not excuse a service that has stopped', { pinned: true }, 60],
  ['writes without a record do not excuse a service that has stopped', UNRECORDED, 60],
])('%s', ([, fields, failures]) => {
  const between = [14, 18, 22].map((at) => writeAt(at, 2, fields))
  const logged = withCpuToSpare([...writesIn('a', 30, [10, 25, FAILED]), ...between])
  expect(logged.filter(({ outcome }) => outcome !== 'ok')).toHaveLength(failures)
})

test('the background load of a pod that a fault has ended says nothing about the service', () => {
  const background = [{ ...writeAt(0, 2, FAILED), count: 9, isHit: true as const }]
  expect(casesOf(loadOf([], { background })).seen.background).toEqual([])
})

test('a background load without records is a trouble of ours', () => {
  const background = [{ ...writeAt(0, 2, UNRECORDED), count: 9 }]
  expect(casesOf(loadOf([], { background })).better).toMatchObject([{ trouble: 'unrecorded' }])
})

test('a client that stood still is no excuse if no zone got an answer for 30 s', () => {
  const logged = writesIn('a', 50, [5, 45, FAILED]).map((one) =>
    one.error ? { ...one, sentNs: 45 * S, doneNs: 46 * S } : one,
  )
  const [starved] = casesOf(loadOf(logged)).better
  expect(starved?.logged.filter(({ outcome }) => outcome !== 'ok')).toHaveLength(160)
})
