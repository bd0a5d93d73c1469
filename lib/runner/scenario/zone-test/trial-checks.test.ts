import { expect, test } from 'vitest'
import { ASYNC, tried } from '../../../../test/benches/zone-trials.ts'
import { raisedRiskChecks, reasonToStop } from './trial-checks.ts'

test('without an answer, a trial that weakens a running database is unknown by itself', () => {
  const raising = { ...tried('outage-1', 'a').zoneTest!, newRisks: [ASYNC] }

  expect(raisedRiskChecks(raising, { existing: {} })[0]?.[2]).toMatchObject({
    unknown: [expect.stringContaining(ASYNC.reason)],
    hint: ASYNC.fix,
  })
  expect(raisedRiskChecks(raising, { existing: {}, asksZoneLoss: true })).toEqual([])
  expect(raisedRiskChecks(raising, { existing: {}, accept: [ASYNC.id] })).toEqual([])
})

test('a new risk stops the run of a running database, unless it is accepted', () => {
  const sound = tried('outage-1', 'a').zoneTest!
  const raising = { ...sound, newRisks: [ASYNC] }

  expect(reasonToStop(raising, 'shop/pg')).toBe(
    'The run stops, because the outage of a left shop/pg with the risk async-commits.',
  )
  expect(reasonToStop(sound, 'shop/pg')).toBeUndefined()
  expect(reasonToStop(raising, 'shop/pg', [ASYNC.id])).toBeUndefined()
  const byConsent = { ...sound, newRisks: [{ ...ASYNC, isAccepted: true }] }
  expect(reasonToStop(byConsent, 'shop/pg')).toBeUndefined()
})
