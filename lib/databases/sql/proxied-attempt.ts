import type { OperationAnswer } from '../../base/model/operation.ts'
import { codeOf } from '../../traffic/driver/client/operation-outcome.ts'
import type { Attempt, OperationConnection } from './sql-operations.ts'

/** A proxy has led to a server that takes no writes. */
export class ReadOnlyServer extends Error {}

/**
 * Does an operation on the primary behind a proxy. A proxy may send each statement of a connection to
 * another server. Only a transaction stays on one, so the server names itself there.
 *
 * @param identity see `askPrimary`
 */
export async function onPrimaryBehindProxy(
  { connection }: Attempt,
  identity: string,
  work: () => Promise<OperationAnswer>,
): Promise<OperationAnswer> {
  await connection.query('START TRANSACTION', [])
  const coordinator = await askPrimary(connection, identity)
  const answer = await work()
  try {
    await connection.query('COMMIT', [])
    return { ...answer, coordinator }
  } catch (error) {
    connection.destroy()
    return { outcome: 'info', error: codeOf(error), coordinator }
  }
}

/**
 * The name of the server of the open transaction.
 *
 * @param identity a statement that returns the server's `id`, and whether it `refuses` writes
 * @throws ReadOnlyServer
 */
export async function askPrimary(
  connection: OperationConnection,
  identity: string,
): Promise<string> {
  const [row] = await connection.query(identity, [])
  const server = `server ${String(row?.['id'])}`
  if (refusesWrites(row)) throw new ReadOnlyServer(`${server} is read-only`)
  return server
}

/** Reads a server's identity. In MariaDB 12, `read_only` is one of several words. */
export function refusesWrites(row: Readonly<Record<string, unknown>> | undefined): boolean {
  return !['0', 'false', 'OFF'].includes(String(row?.['refuses']))
}
