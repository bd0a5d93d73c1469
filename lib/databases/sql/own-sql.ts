import type { OperationAnswer } from '../../base/model/operation.ts'
import { type Statements, uses } from '../../base/model/statements.ts'
import { NOT_APPLIED } from '../../traffic/driver/client/own-statements.ts'
import type { Attempt } from './sql-operations.ts'

/** Sends a team's read, or its write. A write is rolled back if a change with `:id` hits no row. */
export async function sendOwn(
  { connection, mayHappen }: Attempt,
  { write, read }: Statements,
  values: { key: string; id?: string },
  isInTransaction: boolean,
): Promise<OperationAnswer> {
  mayHappen()
  if (values.id === undefined) {
    const { rows } = await connection.execute(read, values)
    return { outcome: 'ok', found: rows.map(([first]) => ({ value: String(first) })) }
  }
  const begins = typeof write !== 'string' && !isInTransaction
  if (begins) await connection.query('BEGIN', [])
  for (const statement of [write].flat()) {
    const { changed } = await connection.execute(statement, values)
    if (changed === 0 && uses(statement, 'id') && !/^\s*(SELECT|SET|CALL)\b/i.test(statement)) {
      if (begins || isInTransaction) await connection.query('ROLLBACK', [])
      return NOT_APPLIED
    }
  }
  if (begins) await connection.query('COMMIT', [])
  return { outcome: 'ok' }
}
