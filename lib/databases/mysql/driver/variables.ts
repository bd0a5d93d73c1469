import type { PodConnection } from '../../sql/pod-connection.ts'

/**
 * The values of those of the names that a server knows. Every account may ask this, and even a
 * Galera member without a majority answers.
 *
 * @throws SqlError
 */
export async function showGlobal(
  connection: Pick<PodConnection, 'query'>,
  what: 'VARIABLES' | 'STATUS',
  names: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const statement = `SHOW GLOBAL ${what} WHERE Variable_name IN (${names.map(() => '?').join()})`
  const rows = await connection.query(statement, names)
  return Object.fromEntries(rows.map((row) => [String(row['Variable_name']), String(row['Value'])]))
}
