import type { OperationAnswer } from '../../model/operation.ts'
import { codeOf } from './operation-outcome.ts'
import type { Attempt } from './operation-workers.ts'

/**
 * Does an operation on the primary behind a proxy. A proxy may send each statement of a connection to
 * another server. Only a transaction stays on one, so the server names itself there.
 *
 * @param identity a statement that returns the server's `id`, and whether it `refuses` writes
 */
export async function onPrimaryBehindProxy(
  { connection, mayHappen }: Attempt,
  identity: string,
  work: (attempt: Attempt) => Promise<OperationAnswer>,
): Promise<OperationAnswer> {
  await connection.query('START TRANSACTION', [])
  const [row] = await connection.query(identity, [])
  const coordinator = `server ${String(row?.['id'])}`
  if (Number(row?.['refuses']) === 1) throw new Error(`${coordinator} is read-only`)
  const answer = await work({ connection, mayHappen })
  try {
    await connection.query('COMMIT', [])
    return { ...answer, coordinator }
  } catch (error) {
    connection.destroy()
    return { outcome: 'info', error: codeOf(error), coordinator }
  }
}
