import { expect, test } from 'vitest'
import type { Risk } from '../../model/risk.ts'
import { risksLeftBehind } from './left-behind.ts'

const RISK: Risk = { id: 'left', severity: 'high', reason: 'It is crowded.', fix: 'Spread it.' }

test.for([
  { survived: true, repairedAtMs: 0, risks: [], waitedMs: 0 },
  { survived: true, repairedAtMs: 20_000, risks: [], waitedMs: 20_000 },
  { survived: true, repairedAtMs: Infinity, risks: [RISK], waitedMs: 60_000 },
  { survived: false, repairedAtMs: 20_000, risks: [RISK], waitedMs: 0 },
])('a repair after $repairedAtMs ms, survived: $survived', async (given) => {
  let nowMs = 0
  const world = { sleep: async (ms: number) => void (nowMs += ms), story: () => undefined }
  const ask = async (): Promise<Risk[]> => (nowMs < given.repairedAtMs ? [RISK] : [])
  expect(await risksLeftBehind(world, given, ask)).toEqual(given.risks)
  expect(nowMs).toBe(given.waitedMs)
})

test('an error ends only a trial that has passed', async () => {
  const world = { sleep: () => Promise.resolve(), story: () => undefined }
  const ask = (): Promise<never> => Promise.reject(new Error('no answer'))
  expect(await risksLeftBehind(world, { survived: false }, ask)).toEqual([])
  await expect(risksLeftBehind(world, { survived: true }, ask)).rejects.toThrow('no answer')
})
