import { expect, test } from 'vitest'
import { ended, tried, turn } from '../../../test/benches/zone-trials.ts'
import { type DatabaseRun, evaluateRun } from './evaluate-run.ts'

const RUN: DatabaseRun = {
  setup: 'postgresql',
  name: 'PostgreSQL',
  asked: [turn('outage-1')],
  results: [],
  options: {},
  onlyDnsZone: undefined,
  substitutes: [],
  manifestChanges: [],
}

test('the changes to the manifests follow the conditions of the trials', () => {
  const result = tried('outage-1', 'a')
  const results = [{ ...result, zoneTest: { ...result.zoneTest!, conditions: ['Light load.'] } }]
  expect(evaluateRun({ ...RUN, results, manifestChanges: ['Less memory.'] }).conditions).toEqual([
    'Light load.',
    'Less memory.',
  ])
})

test('only the failure of its own scenario counts for a database', () => {
  const asked = [{ ...turn('own'), options: { tags: [] } }]
  const survives = (failed: string) =>
    evaluateRun({ ...RUN, asked, results: [ended(failed, 'fail')] }).survives
  expect(['own', 'other'].map(survives)).toEqual([false, null])
})

test('the answer lists the stand-ins, even if no trial has run', () => {
  const standIns = ['A test certificate.']
  expect(evaluateRun({ ...RUN, results: [], standIns }).standIns).toEqual(standIns)
})

test('a run on another product than the manifests name has no answer', () => {
  const substitutes = [{ name: 'postgres:18', standsBehind: 'version 15', isOther: true }] as const
  const results = [tried('outage-1', 'a', { survived: false, problems: ['Writes stopped.'] })]
  expect(evaluateRun({ ...RUN, results }).survives).toBe(false)
  expect(evaluateRun({ ...RUN, results, substitutes }).survives).toBeNull()
})
