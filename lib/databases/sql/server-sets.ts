import { LOAD_SCHEMA_NAME } from './load-schema.ts'
import type { PodConnection } from './pod-connection.ts'

/** The ids that a server has in its own storage, for one set of the clients. @throws SqlError */
export async function readSetOnServer(
  server: PodConnection,
  name: string,
  schema: string = LOAD_SCHEMA_NAME,
): Promise<ReadonlySet<string>> {
  const rows = await server.query(`SELECT id FROM ${schema}.sets WHERE name = ?`, [name])
  return new Set(rows.map((row) => String(row['id'])))
}
