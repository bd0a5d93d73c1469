import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { found, record } from './testing/records.ts'
import { unansweredReads } from './unanswered-reads.ts'

const WRITE = record({ kind: 'insert', value: 'x', sentNs: 0, doneNs: 1 })
const GIVEN = { ...WRITE, receipt: '7' }
const read = (sentNs: number, more: Partial<OperationRecord> = {}) =>
  record({ kind: 'read-set', sentNs, doneNs: sentNs + 1, ...more })

/** The last reads begin at 10. */
test.for<[string, boolean, OperationRecord[]]>([
  ['one client got an answer', false, [WRITE, read(10, { outcome: 'info' }), read(10)]],
  ['it failed', true, [WRITE, read(10, { outcome: 'info' })]],
  ['only a read of the load was answered', true, [WRITE, read(9)]],
  ['only a write was answered', true, [{ ...WRITE, dueNs: 10 }]],
  ['only another set was read', true, [WRITE, read(10, { key: 'l' })]],
  ['it did not look for a receipt', true, [GIVEN, read(10, { missed: [] })]],
  ['it found the receipt', false, [GIVEN, read(10, { found: found('x'), missed: [] })]],
])('whether a last read is sent again if %s: %s', ([, isSentAgain, history]) => {
  const due = [{ kind: 'read-set', key: 'k' } as const]
  expect(unansweredReads(due, history, 10)).toEqual(isSentAgain ? due : [])
})
