import { BANK_ACCOUNTS, OPENING_BALANCE } from '../../traffic/workloads/bank.ts'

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

/** The statement that opens the accounts of these banks, and its parameters. */
export function openBanks(schema: string, banks: readonly string[]): [string, (string | number)[]] {
  const rows = banks.flatMap((bank) =>
    BANK_ACCOUNTS.map((account) => [bank, account, OPENING_BALANCE, OPENING_BALANCE]),
  )
  const marks = rows.map(() => '(?, ?, ?, ?)').join(', ')
  return [
    `INSERT INTO ${schema}.accounts (bank, account, opening, balance) VALUES ${marks}`,
    rows.flat(),
  ]
}
