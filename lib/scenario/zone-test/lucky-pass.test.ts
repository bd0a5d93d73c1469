import { expect, test } from 'vitest'
import type { Risk } from '../../model/risk.ts'
import { doubtsOfLuck } from './lucky-pass.ts'

const plan = { zone: 'a', fault: 'zone-partition', rpoMs: 0 } as const
const risk: Risk = {
  id: 'async-commits',
  severity: 'high',
  effect: 'data-loss',
  zones: ['a'],
  reason: 'Commits wait for no standby.',
  fix: '',
}

test('a partition of an asynchronous primary proves nothing, unless a goal allows a loss', () => {
  expect(doubtsOfLuck(plan, [risk])).toEqual([expect.stringContaining(risk.reason)])
  expect(doubtsOfLuck({ ...plan, rpoMs: 60_000 }, [risk])).toEqual([])
})

test('other trials and lesser risks raise no doubt', () => {
  expect(doubtsOfLuck({ ...plan, zone: 'b' }, [risk])).toEqual([])
  expect(doubtsOfLuck({ ...plan, fault: 'zone-outage' }, [risk])).toEqual([])
  expect(doubtsOfLuck(plan, [{ ...risk, severity: 'medium' }])).toEqual([])
})
