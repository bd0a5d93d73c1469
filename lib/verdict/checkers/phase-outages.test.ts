import { expect, test } from 'vitest'
import { judgeDowntime } from './phase-outages.ts'
import { record } from './testing/records.ts'

const phase = (name: string, from: number, until: number) => ({
  name,
  fromNs: from * 1e9,
  untilNs: until * 1e9,
})
const refused = Array.from({ length: 20 }, (_, second) =>
  record({ kind: 'insert', sentNs: second * 1e9, doneNs: second * 1e9, outcome: 'fail' }),
)

test.for([
  ['phases that touch add up', [phase('during', 0, 4), phase('during', 4, 8)]],
  ['the recovery adds to its fault', [phase('during', 0, 4), phase('recovering', 4, 8)]],
  ['the longer of two counts', [phase('during', 0, 8), phase('during', 10, 13)]],
  [
    'a new fault begins anew',
    [phase('during', 0, 4), phase('after', 4, 8), phase('during', 8, 13)],
  ],
] as const)('%s, and a load without reads has no downtime of reads', ([, phases]) => {
  expect(judgeDowntime(refused, phases, 8000)).toMatchObject({
    verdict: 'true',
    summary: 'The writes had a downtime of 8.0 s (limit: 8.0 s).',
  })
  expect(judgeDowntime(refused, phases, 7999).verdict).toBe('false')
})

test('a broken limit names only the operations that broke it', () => {
  const reads = refused.map((one) => record({ ...one, kind: 'read', outcome: 'ok' }))
  const { summary, evidence } = judgeDowntime([...refused, ...reads], [phase('during', 0, 8)], 5000)
  expect(summary).toBe('The writes had a downtime of 8.0 s (limit: 5.0 s).')
  expect(evidence.measures).toMatchObject([
    { what: 'downtime of writes', value: '8.0 s', holds: false },
    { what: 'downtime of reads', holds: true },
  ])
})

test('zones that were down in turn add up, and the summary says so', () => {
  const history = ['a', 'b'].flatMap((zone, at) =>
    refused.map((one, second) =>
      record({
        ...one,
        zone,
        process: zone,
        outcome: Math.floor(second / 4) === at ? 'fail' : 'ok',
      }),
    ),
  )
  const { summary, evidence } = judgeDowntime(history, [phase('during', 0, 20)], 5000)
  expect(summary).toBe('The writes had a downtime of 8.0 s in these zones together (limit: 5.0 s).')
  expect(evidence.measures).toMatchObject([{ value: '4.0 s' }, { value: '4.0 s' }])
})

test('each kind of operation has its own figure, and details only over the limit', () => {
  const reads = refused.map((one) => record({ ...one, kind: 'read', outcome: 'ok' }))
  const judge = (limitMs: number) =>
    judgeDowntime([...refused, ...reads], [phase('during', 0, 8)], limitMs, 'during')
  expect(judge(9000)).toMatchObject({
    summary: expect.stringContaining('The reads had no downtime'),
    evidence: { measures: [{ value: '8.0 s' }, { value: 'none', phase: 'during' }], details: [] },
  })
  expect(judge(5000).evidence.details).toEqual([judge(5000).summary])
})

test('the time after a recovery adds to it, and reads outside of the phases have no figure', () => {
  const reads = [0, 19].map((at) => record({ kind: 'read', sentNs: at * 1e9, doneNs: at * 1e9 }))
  const phases = [phase('recovering', 4, 8), phase('after', 8, 12)]
  expect(judgeDowntime([...refused, ...reads], phases, 9000).summary).toBe(
    'The writes had a downtime of 8.0 s (limit: 9.0 s).',
  )
})
