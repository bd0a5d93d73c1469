import { expect, test } from 'vitest'
import type { OperationRecord } from '../../base/model/operation.ts'
import { siftSets } from './sift-sets.ts'
import { found, record } from './testing/records.ts'

const WRITE = record({ kind: 'insert', value: 'x', sentNs: 0, doneNs: 1e9 })
const TIMED_OUT = { ...WRITE, outcome: 'info' } as const
const ALTERED = { value: 'x', row: '{}', differences: [], isAltered: true } as const
const ofReplica = (second: number, ...ids: string[]) =>
  record({ kind: 'read-set', sentNs: second * 1e9, doneNs: second * 1e9, found: found(...ids) })
const read = (second: number, ...ids: string[]): OperationRecord => ({
  ...ofReplica(second, ...ids),
  latest: true,
})

/** The last reads begin at 20 s. A set that is `kept` is only counted, and no checker sees it. */
test.for<[string, string, OperationRecord[]]>([
  ['its write is there', 'kept', [WRITE, read(20, 'x')]],
  ['a write that timed out is there', 'kept', [TIMED_OUT, read(20, 'x')]],
  ['a write that timed out never shows', 'kept', [TIMED_OUT, read(20)]],
  ['a replica lags', 'kept', [WRITE, ofReplica(10), read(20, 'x')]],
  ['its write shows 2 s late', 'late', [WRITE, read(3), read(20, 'x')]],
  ['its write shows 9 s late', 'doubtful', [WRITE, read(10), read(20, 'x')]],
  [
    'a last read misses a new write',
    'doubtful',
    [{ ...WRITE, doneNs: 19e9 }, read(20), read(21, 'x')],
  ],
  ['its write shows late, and twice', 'doubtful', [WRITE, read(3), read(20, 'x', 'x')]],
  ['its write is lost', 'doubtful', [WRITE, read(3, 'x'), read(20)]],
  ['only a replica ever had a write', 'doubtful', [TIMED_OUT, ofReplica(3, 'x'), read(20)]],
  ['its last read fails', 'doubtful', [WRITE, read(3, 'x'), { ...read(20), outcome: 'info' }]],
  ['its row was altered', 'doubtful', [WRITE, { ...read(20, 'x'), otherRows: [ALTERED] }]],
])('if %s, a set of the background load is %s', ([, expected, history]) => {
  const sifted = siftSets(history, { clockUncertaintyNs: 0, readsMayLag: true, lastReadsNs: 20e9 })
  expect(sifted.get('k') ?? 'kept').toBe(expected)
})
