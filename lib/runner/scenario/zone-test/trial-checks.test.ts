import { expect, test } from 'vitest'
import { ASYNC, tried } from '../../../../test/benches/zone-trials.ts'
import { raisedRiskChecks } from './trial-checks.ts'

test('without an answer, a trial that weakens a running database is unknown by itself', () => {
  const raising = { ...tried('outage-1', 'a').zoneTest!, newRisks: [ASYNC] }

  expect(raisedRiskChecks(raising, { existing: {} })[0]?.[2]).toMatchObject({
    unknown: [expect.stringContaining(ASYNC.reason)],
    hint: ASYNC.fix,
  })
  expect(raisedRiskChecks(raising, { existing: {}, asksZoneLoss: true })).toEqual([])
  expect(raisedRiskChecks(raising, { existing: {}, accept: [ASYNC.id] })).toEqual([])
})
