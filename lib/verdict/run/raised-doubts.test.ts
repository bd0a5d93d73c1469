import { expect, test } from 'vitest'
import { ASYNC, tried } from '../../../test/benches/zone-trials.ts'
import { doubtsRaisedBy } from './untried-risks.ts'

test('a risk that a trial raised is a doubt, unless it is accepted', () => {
  const raising = { ...tried('outage-1', 'a').zoneTest!, newRisks: [ASYNC] }

  expect(doubtsRaisedBy(raising, [])).toEqual({
    unknown: [expect.stringContaining(ASYNC.reason)],
    hint: ASYNC.fix,
  })
  expect(doubtsRaisedBy(raising, [ASYNC.id])).toBeUndefined()
})
