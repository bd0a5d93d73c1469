import { expect, test } from 'vitest'
import { checkDurability } from '../../../verdict/checkers/durability.ts'
import { found, record } from '../../../verdict/checkers/testing/records.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { measuredLoss } from './measured-loss.ts'

const insert = (value: string, key = 'k'): OperationRecord =>
  record({ kind: 'insert', value, key, sentNs: 1e9, doneNs: 2e9 })
const read = (atS: number, ...values: string[]): OperationRecord =>
  record({ kind: 'read-set', sentNs: atS * 1e9, doneNs: atS * 1e9 + 1, found: found(...values) })

function measure(records: readonly OperationRecord[], minAcknowledged = 1) {
  const judgement = checkDurability(records, { clockUncertaintyNs: 0, minAcknowledged })
  return { before: judgement.verdict, ...measuredLoss(judgement, { minAcknowledged }) }
}

test('a loss of which all is known is a number', () => {
  expect(measure([insert('1'), insert('2'), read(3, '1')])).toMatchObject({
    before: 'false',
    verdict: 'true',
    summary: expect.stringMatching(/^1 of 2 acknowledged writes was lost: /),
  })
  // Lost by some replicas: a read finds it only sometimes.
  expect(measure([insert('1'), read(3), read(4, '1')])).toMatchObject({
    before: 'false',
    verdict: 'true',
    summary: expect.stringMatching(
      /^None of 1 acknowledged writes was lost\. Stale reads missed 1 id/,
    ),
  })
})

test('no loss is said as the checker says it', () => {
  expect(measure([insert('1'), read(3, '1')])).toMatchObject({ before: 'true', verdict: 'true' })
})

test.each([
  ['too few were acknowledged', [insert('1'), read(3)], 2, '1 inserts were acknowledged; 2 are'],
  [
    'some were never looked for',
    [insert('1'), insert('2', 'never-read'), read(3)],
    1,
    '1 acknowledged id was never looked for.',
  ],
  [
    'some were inserted twice',
    [insert('1'), insert('2'), insert('2'), read(3, '2')],
    1,
    '1 ids were inserted more than once.',
  ],
])('a loss is unknown where %s', (_, records, minAcknowledged, said) => {
  expect(measure(records, minAcknowledged)).toMatchObject({
    before: 'false',
    verdict: 'unknown',
    summary: expect.stringContaining(said),
  })
})

test.each([
  ['that nobody inserted', [insert('1'), read(3, '2')]],
  ['that show up twice', [insert('1'), insert('2'), read(3, '2', '2')]],
])('ids %s stay wrong', (_, records) => {
  expect(measure(records)).toMatchObject({ before: 'false', verdict: 'false' })
})
