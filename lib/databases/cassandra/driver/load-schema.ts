/** The clients' keyspace in scenarios that need a deployment of their own. */
export const LOAD_KEYSPACE = 'zonefall'

/**
 * Statements that make the tables of the workloads: sets of unique ids, and registers. A row is one
 * id, so a second insert of the same id doesn't make a second row. The column beside the id has the
 * time of the write.
 *
 * @param replication see replication.ts
 * @param tableOptions the text after `WITH`
 */
export function loadSchema(
  replication: string,
  tableOptions: string,
  keyspace = LOAD_KEYSPACE,
): readonly string[] {
  const table = (columns: string): string =>
    `CREATE TABLE IF NOT EXISTS ${keyspace}.${columns} WITH ${tableOptions}`
  return [
    `CREATE KEYSPACE IF NOT EXISTS ${keyspace} WITH REPLICATION = ${replication}`,
    table('sets (name text, id text, inserted text, PRIMARY KEY (name, id))'),
    table('registers (name text PRIMARY KEY, value text)'),
  ]
}
