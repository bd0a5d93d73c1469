import type { OperationAnswer } from '../../base/model/operation.ts'
import { type Statements, uses } from '../../base/model/statements.ts'
import { NOT_APPLIED, type OwnStatements } from '../../traffic/driver/client/own-statements.ts'
import type { Attempt } from './sql-operations.ts'
import { verbOf } from '../../base/model/in-statement.ts'
import { ChangedRows } from '../../traffic/driver/load/refusals.ts'
import { ReadOnlyServer } from './proxied-attempt.ts'

/** These may have a new `:id`, and yet change no row. */
const MAY_MISS = new Set(['SELECT', 'SET', 'CALL', 'DELETE'])

/**
 * Tries a team's statements before any fault; see `OwnStatements.probe`.
 *
 * @param inTransaction set behind a proxy
 */
export async function tryOwn(
  attempt: Attempt,
  own: OwnStatements,
  inTransaction?: (work: () => Promise<OperationAnswer>) => Promise<OperationAnswer>,
): Promise<void> {
  const changes = new ChangedRows()
  await own.probe(
    (values) => {
      const work = (): Promise<OperationAnswer> =>
        sendOwn({ ...attempt, changes }, own.given, values, inTransaction !== undefined)
      return inTransaction ? inTransaction(work) : work()
    },
    (error) => error instanceof ReadOnlyServer || attempt.connection.isOutage(error),
  )
  changes.refuseIdle()
}

/** Sends a team's read, or its write. A write is rolled back if a change with `:id` hits no row. */
export async function sendOwn(
  { connection, mayHappen, changes }: Attempt & { readonly changes?: ChangedRows },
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
    changes?.note(statement, changed)
    if (changed === 0 && uses(statement, 'id') && !MAY_MISS.has(verbOf(statement))) {
      if (begins || isInTransaction) await connection.query('ROLLBACK', [])
      return NOT_APPLIED
    }
  }
  if (begins) await connection.query('COMMIT', [])
  return { outcome: 'ok' }
}
