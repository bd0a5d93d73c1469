import type { PodConnection } from './pod-connection.ts'

/**
 * The clients' schema in a database that the run has deployed. MySQL calls a schema a database.
 */
export const LOAD_SCHEMA_NAME = 'zonefall'

/**
 * The tables of the workloads: sets of unique ids, registers, and banks with their ledgers. A
 * register has the time of its last write. That time orders the writes, in whatever order they
 * arrive.
 */
const TABLES: Readonly<Record<string, string>> = {
  sets: 'name VARCHAR(64), id VARCHAR(64), PRIMARY KEY (name, id)',
  registers: 'name VARCHAR(64) PRIMARY KEY, value VARCHAR(64) NOT NULL, written BIGINT NOT NULL',
  accounts:
    'bank VARCHAR(64), account VARCHAR(64), opening INT NOT NULL, ' +
    'balance INT NOT NULL, PRIMARY KEY (bank, account)',
  ledger:
    'bank VARCHAR(64), id VARCHAR(64), payer VARCHAR(64) NOT NULL, ' +
    'payee VARCHAR(64) NOT NULL, amount INT NOT NULL, PRIMARY KEY (bank, id)',
}

/** The statements that make the schema, and then its tables. */
export function loadSchema(schema: string): string[] {
  const tables = Object.entries(TABLES).map(
    ([table, columns]) => `CREATE TABLE IF NOT EXISTS ${schema}.${table} (${columns})`,
  )
  return [`CREATE SCHEMA IF NOT EXISTS ${schema}`, ...tables]
}

/** The reverse. It has no CASCADE, which could reach into other schemas. */
export function dropSchema(schema: string): string[] {
  const tables = Object.keys(TABLES).map((table) => `${schema}.${table}`)
  return [`DROP TABLE IF EXISTS ${tables.join(', ')}`, `DROP SCHEMA IF EXISTS ${schema}`]
}

/**
 * Half of the reads show which rows are there, the others how far replicas lag. Both are seen under
 * load.
 */
export const LATEST_SHARE = 0.5

/** Makes the tables of the workloads, and opens the accounts of these banks. @throws SqlError */
export async function makeTables(
  primary: PodConnection,
  banks: readonly string[],
  { accounts, opening }: { readonly accounts: readonly string[]; readonly opening: number },
): Promise<void> {
  for (const statement of loadSchema(LOAD_SCHEMA_NAME)) await primary.query(statement)
  for (const bank of banks) {
    const { statement, parameters } = openBank(bank, accounts, opening)
    await primary.query(statement, parameters)
  }
}

/** The statement that opens the accounts of a bank, with the same balance in each. */
function openBank(
  bank: string,
  accounts: readonly string[],
  opening: number,
): { readonly statement: string; readonly parameters: readonly (string | number)[] } {
  return {
    statement:
      `INSERT INTO ${LOAD_SCHEMA_NAME}.accounts (bank, account, opening, balance) VALUES ` +
      accounts.map(() => '(?, ?, ?, ?)').join(', '),
    parameters: accounts.flatMap((account) => [bank, account, opening, opening]),
  }
}
