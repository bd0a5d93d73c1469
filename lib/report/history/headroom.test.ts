import { expect, test } from 'vitest'
import type { Headroom } from '../../base/model/headroom.ts'
import { groupTrial, type TestNight, trendsOf } from '../testing/nights.ts'

function night(carriedPerSecond: number, more: Partial<Headroom> | 'at least' = {}): TestNight {
  const headroom = {
    lostZones: ['a'],
    statedRate: 300,
    carriedPerSecond,
    why: '',
    steps: [],
    ...(more !== 'at least' && { brokeAtPerSecond: carriedPerSecond + 30, ...more }),
  }
  return { results: [groupTrial({ load: { headroom } })] }
}

const USUAL = [1000, 950, 1050, 1000, 980, 1020, 1000].map((rate) => night(rate))

function worse(nights: readonly TestNight[], past = USUAL): string[] {
  return trendsOf(past, nights).map(({ subjects }) => subjects.flatMap((one) => one.worse).join(''))
}

test('a headroom within the noise of two searches is no worse', () => {
  expect(worse([870, 880, 870, 900].map((rate) => night(rate)))).toEqual(['', '', '', ''])
})

test('a night turns red if the headroom falls by a third, or by less for three nights', () => {
  expect(worse([night(640)])).toEqual([expect.stringContaining('carried a second 640, usually')])
  expect(worse([790, 800, 780].map((rate) => night(rate)))).toEqual([
    '',
    '',
    expect.stringContaining('has fallen from'),
  ])
})

test('a lower bound is never worse, but a later figure can fall below it', () => {
  expect(worse([night(400, 'at least')])).toEqual([''])
  const bounds = USUAL.map(() => night(1000, 'at least'))
  expect(worse([night(600)], bounds)).toEqual([expect.stringContaining('usually at least 1,000')])
})

test('a lower bound is worse if a rate far below the usual one was not carried', () => {
  const [result] = night(300, 'at least').results
  const broken = { ratePerSecond: 425, verdict: 'false', servedPerSecond: 0, servers: [] } as const
  Object.assign(result!.zoneTest!.trial.load!.headroom!, { steps: [broken] })
  expect(worse([{ results: [result!] }])).toEqual([expect.stringContaining('below 425, usually')])
})

test('a stricter goal for the p99 starts the headroom anew', () => {
  expect(worse([night(400, { p99LimitMs: 20 })])).toEqual([''])
})
