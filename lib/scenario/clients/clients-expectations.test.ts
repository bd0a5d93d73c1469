import { expect, test } from 'vitest'
import { found, record } from '../../checkers/testing/records.ts'
import type { RunOptions } from '../../run/records.ts'
import { DataLossError } from '../../model/errors.ts'
import type { Evidence } from '../../model/scenario.ts'
import { Clients } from './clients.ts'
import { availabilityFindings } from './clients-expectations.ts'

/** Checks clients whose last of 30 acknowledged writes was lost. */
async function check(options: Pick<RunOptions, 'goals' | 'manifests'>): Promise<Evidence[]> {
  const evidence: Evidence[] = []
  const ids = Array.from({ length: 30 }, (_, i) => String(i))
  const records = [
    ...ids.map((value) => record({ kind: 'insert', value, sentNs: 1e9, doneNs: 2e9 })),
    record({ kind: 'read-set', sentNs: 3e9, doneNs: 4e9, found: found(...ids.slice(0, -1)) }),
  ]
  const context = {
    control: {
      info: { file: 'scenarios/postgresql/zone-outage.scenario.ts' },
      evidence: (item: Evidence) => evidence.push(item),
    },
    run: {
      options,
      timeline: { span: (_kind: string, _of: object, work: () => unknown) => work() },
    },
  }
  // Real clients need a cluster.
  const clients: Clients = Object.create(Clients.prototype, {
    context: { value: context },
    records: { value: records },
    clockUncertaintyNs: { value: 0 },
    readsMayLag: { value: false },
  })
  await clients.checks.toHaveLostNoMoreThanAllowed()
  return evidence
}

const manifests = { postgresql: '/my-db' }

test('a goal replaces the limit of the loss for your own manifests', async () => {
  expect(await check({ goals: { rpoMs: 10_000 }, manifests })).toMatchObject([
    { verdict: 'true', summary: expect.stringMatching(/^1 of 30 acknowledged inserts are lost/) },
  ])
})

test.for<[string, Parameters<typeof check>[0]]>([
  ['without a goal', { manifests }],
  ['with a goal for times only', { goals: { rtoMs: 60_000 }, manifests }],
  ['with the goal 0', { goals: { rpoMs: 0 }, manifests }],
  ['with the manifests of the project', { goals: { rpoMs: 10_000 }, manifests: {} }],
  ['with manifests of another setup', { goals: { rpoMs: 10_000 }, manifests: { mysql: '/my-db' } }],
])('%s, no write may be lost', async ([, options]) => {
  await expect(check(options)).rejects.toThrow(DataLossError)
})

const judgement = (verdict: 'true' | 'false' | 'unknown') => ({
  verdict,
  summary: 'Zone a: 358 of 365 acknowledged.',
  evidence: { zones: [], measures: [], details: [] },
})

test('clients that were served badly during or after a fault fail the check', () => {
  expect(availabilityFindings(judgement('false'), 'after')).toMatchObject({
    wrong: ['Zone a: 358 of 365 acknowledged.'],
    unknown: [],
  })
})

test('clients that were served badly before the fault leave it unknown: there was no steady state', () => {
  expect(availabilityFindings(judgement('false'), 'before')).toMatchObject({
    wrong: [],
    unknown: ['No steady state before the fault. Zone a: 358 of 365 acknowledged.'],
  })
})

test.each(['before', 'after'] as const)('%s a fault what can’t be said stays unknown', (phase) => {
  expect(availabilityFindings(judgement('unknown'), phase)).toMatchObject({
    wrong: [],
    unknown: ['Zone a: 358 of 365 acknowledged.'],
  })
  expect(availabilityFindings(judgement('true'), phase)).toMatchObject({ wrong: [], unknown: [] })
})
