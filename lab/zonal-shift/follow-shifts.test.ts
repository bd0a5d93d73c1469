import { expect, test } from 'vitest'
import { followShifts } from './follow-shifts.ts'

test('EKS follows an operation only a minute after the last one, and so may miss a shift', async () => {
  const state = { nowMs: 0, wanted: undefined as string | undefined }
  const shifted = new Set<string>()
  const poll = followShifts(
    () => state.wanted,
    {
      apply: async (zone) => void shifted.add(zone),
      revert: async (zone) => void shifted.delete(zone),
    },
    { now: () => state.nowMs },
  )
  const at = async (seconds: number, wanted?: string): Promise<string[]> => {
    Object.assign(state, { nowMs: seconds * 1000, wanted })
    await poll()
    return [...shifted]
  }
  expect(await at(0, 'a')).toEqual(['a'])
  expect(await at(59)).toEqual(['a'])
  expect(await at(60)).toEqual([])
  expect(await at(70, 'b')).toEqual([])
  expect(await at(120, 'c')).toEqual(['c'])
})
