import { expect, test } from 'vitest'
import type { Transfer } from '../../../base/model/transfer.ts'
import { transferFindings } from './transfers-expectations.ts'

const MB = 1e6
const SIZE = { gigabytes: 5000, reported: { who: 'as reported', megabytesPerSecond: 1 } }
const adoption: Transfer = {
  name: 'adoption',
  bytes: 48 * MB,
  stages: [{ what: 'drain and copy', ms: 100_000, grows: false }],
}
const loading = (name: string, ms: number): Transfer => ({
  name,
  bytes: 48 * MB,
  stages: [
    { what: 'start', ms: 2_000, grows: false },
    { what: 'load', ms, grows: true },
  ],
})

test('ways that take longer for the size are as expected, and all of them are told', () => {
  const found = transferFindings([adoption, loading('a', 4_000), loading('b', 12_000)], 2, SIZE)
  expect([found.wrong, found.unknown]).toEqual([[], []])
  expect(found.summary).toContain('Loading goes at no less than 4.0 MB/s to 12.0 MB/s: ')
  expect(found.summary).toContain('At these rates the fastest takes 4.8 days for 5000 GB.')
  expect(found.chart?.bars.map(({ label, text }) => `${label}: ${text}`)).toEqual([
    'adoption: 100 s, and as long as EBS snapshots take',
    'a: 12.0 MB/s: 4.8 days',
    'b: 4.0 MB/s: 14.5 days',
    'as reported: 1 MB/s: 57.9 days',
  ])
  expect(found.data).toEqual({
    sample: '48.0 MB',
    ways: [
      {
        way: 'adoption',
        took: '100 s',
        'takes once': 'drain and copy 100 s',
        'takes for each byte': '',
        together: '',
        'for 5000 GB': '100 s',
      },
      expect.objectContaining({
        'takes for each byte': 'load 12.0 MB/s',
        'takes once': 'start 2.0 s',
      }),
      expect.objectContaining({ took: '14 s', together: '4.0 MB/s', 'for 5000 GB': '14.5 days' }),
    ],
  })
})

test('a way to load that is there as soon fails the check', () => {
  const small = { ...SIZE, gigabytes: 0.048 }
  const { wrong } = transferFindings([adoption, loading('a', 4_000)], 1, small)
  expect(wrong).toEqual(['By a the rows are there no later than by adoption.'])
})

test('what was not measured is not known to take longer', () => {
  const noRate = { ...loading('a', 0) }
  const never = { ...adoption, stages: [{ what: 'ready', ms: Number.NaN, grows: false }] }
  expect(transferFindings([adoption, loading('b', 4_000)], 2, SIZE).unknown).toEqual([
    'Only 1 of 2 ways to load have a rate.',
  ])
  expect(transferFindings([adoption, noRate], 1, SIZE).unknown).toHaveLength(1)
  expect(transferFindings([never, loading('a', 4_000)], 1, SIZE).unknown).toEqual([
    'How long adoption takes was not measured.',
  ])
})
