import { expect, test } from 'vitest'
import { bind, statementsSchema } from './statements.ts'
import { expandLists, verbOf } from './in-statement.ts'

test.for<[string, unknown[], string, unknown[]]>([
  ['a = ? AND id in ( ? )', [0, [1, 2]], 'a = ? AND id in ( ?, ? )', [0, 1, 2]],
  ["'it''s ?' /* ? */ IN (?) -- ?", [[1, 2]], "'it''s ?' /* ? */ IN (?, ?) -- ?", [1, 2]],
  [
    'VALUES ?',
    [
      [
        [1, 2],
        [3, 4],
      ],
    ],
    'VALUES (?, ?), (?, ?)',
    [1, 2, 3, 4],
  ],
  ['SET tags = ? WHERE id IN (?)', [[1, 2], 3], 'SET tags = ? WHERE id IN (?)', [[1, 2], 3]],
  ['id = :id', [1], 'id = :id', [1]],
])('expands the lists of %s', ([statement, parameters, ...expected]) => {
  expect(expandLists(statement, parameters)).toEqual(expected)
})

test('binds :key and :id, but not in texts, casts or longer names', () => {
  expect(
    bind(":id::uuid, ':key', a::id, :ids, :key, :id", { key: 'k', id: 'i' }, (at) => `$${at}`),
  ).toEqual(["$1::uuid, ':key', a::id, :ids, $2, $3", ['i', 'k', 'i']])
})

test.for([
  [{ write: 'BEGIN UNLOGGED BATCH :key :id' }, true],
  [{ write: ":key ':id'" }, false],
  [{ write: ['BEGIN', ':key :id'] }, false],
  [{ write: [] }, false],
  [{ read: ':key :id' }, false],
] as const)('the statements %j are valid: %s', ([change, isValid]) => {
  expect(statementsSchema.safeParse({ write: ':key :id', read: ':key', ...change }).success).toBe(
    isValid,
  )
})

test.for([
  ['\n  insert INTO a', 'INSERT'],
  ['commit;', 'COMMIT'],
  ['/* SELECT */ -- SET\nrollback', 'ROLLBACK'],
  ['(select 1)', 'SELECT'],
  ['', ''],
])('the verb of %j is %s', ([statement = '', verb]) => {
  expect(verbOf(statement)).toBe(verb)
})
