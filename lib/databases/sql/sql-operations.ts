import type { FoundValue, OperationAnswer, PlannedOperation } from '../../base/model/operation.ts'
import { codeOf } from '../../traffic/driver/client/operation-outcome.ts'
import type { QueryResult } from '../../base/model/load.ts'

/** What a team's load needs of a connection. */
export interface LoadConnection {
  /** What the server has said after the last statement of `queryOwn`, also if that has failed. */
  readonly isInTransaction: boolean
  /** Runs a statement of the team's `write`, or of its `find`. */
  queryOwn(
    statement: string,
    parameters: readonly unknown[],
    isRead?: boolean,
  ): Promise<QueryResult>
  /** Whether a statement failed because the connection was lost, or the server was unavailable. */
  isOutage(error: unknown): boolean
}

/** A client's connection with a server that speaks SQL. */
export interface OperationConnection extends LoadConnection {
  /** Whether a statement outside a transaction commits by itself. */
  readonly commitsEachStatement: boolean
  /** The server that answers, as it says itself; undefined behind a proxy, where it can change. */
  readonly server: string | undefined
  /** Whether the connection can't be used any more. */
  readonly isDestroyed: boolean
  /** Runs one statement with `?` for its parameters. Returns its rows; none if it has no result. */
  query(
    statement: string,
    parameters: readonly (string | number | Buffer)[],
  ): Promise<readonly Readonly<Record<string, unknown>>[]>
  /** Runs a team's statement with bound parameters. Each row is a list. */
  execute(
    statement: string,
    values: { key: string; id?: string },
  ): Promise<{ rows: readonly (readonly unknown[])[]; changed: number | null }>
  /** The server's warning about the last statement. */
  readonly warning?: string | undefined
  /** Ends the connection at once. */
  destroy(): void
}

/** One attempt at an operation. */
export interface Attempt {
  readonly connection: OperationConnection
  readonly schema: string
  /**
   * Must be called right before the first statement after which the operation may have happened.
   */
  readonly mayHappen: () => void
}

type Statement = (schema: string) => string

const INSERT: Statement = (schema) => `INSERT INTO ${schema}.sets (name, id) VALUES (?, ?)`
const READ: Statement = (schema) => `SELECT value, written FROM ${schema}.registers WHERE name = ?`
const READ_SET: Statement = (schema) => `SELECT id AS value FROM ${schema}.sets WHERE name = ?`
const READ_LEDGER: Statement = (schema) => `SELECT id AS value FROM ${schema}.ledger WHERE bank = ?`

/** A single statement, because all of its result must come from the same snapshot. */
const READ_BANK: Statement = (schema) =>
  'SELECT a.account AS value, a.balance, ' +
  'COALESCE(SUM(CASE WHEN l.payee = a.account THEN l.amount ELSE -l.amount END), 0) AS booked ' +
  `FROM ${schema}.accounts a LEFT JOIN ${schema}.ledger l ` +
  'ON l.bank = a.bank AND (l.payee = a.account OR l.payer = a.account) ' +
  'WHERE a.bank = ? GROUP BY a.account, a.balance'

/**
 * Sends an operation as SQL that every supported server understands.
 *
 * @param upsert the server's own statement for a register: its name, value and time. The newest
 *   time wins.
 */
// oxlint-disable-next-line typescript/consistent-return -- the cases are all there are
export async function send(
  attempt: Attempt,
  operation: PlannedOperation,
  upsert: string,
): Promise<OperationAnswer> {
  const { key, value = '', timestampMicros = 0 } = operation
  const { schema } = attempt
  switch (operation.kind) {
    case 'insert':
      return write(attempt, INSERT(schema), [key, value])
    case 'write':
      return write(attempt, upsert, [key, value, timestampMicros])
    case 'transfer':
      return transfer(attempt, operation)
    case 'read-set':
      return read(attempt, READ_SET(schema), key)
    case 'read':
      return read(attempt, READ(schema), key)
    case 'read-bank':
      return read(attempt, READ_BANK(schema), key)
    case 'read-ledger':
      return read(attempt, READ_LEDGER(schema), key)
  }
}

/** Runs one statement, which is a transaction of its own. */
async function write(
  { connection, mayHappen }: Attempt,
  statement: string,
  parameters: readonly (string | number)[],
): Promise<OperationAnswer> {
  mayHappen()
  await connection.query(statement, parameters)
  return { outcome: 'ok' }
}

async function read(
  { connection, mayHappen }: Attempt,
  statement: string,
  key: string,
): Promise<OperationAnswer> {
  mayHappen()
  const rows = await connection.query(statement, [key])
  return { outcome: 'ok', found: rows.map((row) => foundIn(row)) }
}

function foundIn(row: Readonly<Record<string, unknown>>): FoundValue {
  const { written, balance, booked } = row
  return {
    value: String(row['value']),
    ...(written === undefined ? {} : { writtenMicros: Number(written) }),
    ...(balance === undefined ? {} : { balance: Number(balance) }),
    ...(booked === undefined ? {} : { booked: Number(booked) }),
  }
}

const LOCK: Statement = (schema) =>
  `SELECT account, balance FROM ${schema}.accounts ` +
  'WHERE bank = ? AND account IN (?, ?) ORDER BY account FOR UPDATE'
const SET: Statement = (schema) =>
  `UPDATE ${schema}.accounts SET balance = ? WHERE bank = ? AND account = ?`
const BOOK: Statement = (schema) =>
  `INSERT INTO ${schema}.ledger (bank, id, payer, payee, amount) VALUES (?, ?, ?, ?, ?)`

/**
 * Moves money as an application does: it reads, calculates and writes. The values that it read must
 * not change until its commit, or an update is lost. The server rolls back everything that was not
 * committed, also when the connection ends.
 */
async function transfer(
  { connection, mayHappen, schema }: Attempt,
  { key: bank, value: id = '', transfer: params }: PlannedOperation,
): Promise<OperationAnswer> {
  if (params === undefined) return { outcome: 'fail', error: 'no transfer' }
  const { from, to, amount } = params
  await connection.query('START TRANSACTION', [])
  const rows = await connection.query(LOCK(schema), [bank, from, to])
  const balances = new Map(rows.map((row) => [String(row['account']), Number(row['balance'])]))
  const [payer, payee] = [balances.get(from), balances.get(to)]
  if (payer === undefined || payee === undefined) {
    await connection.query('ROLLBACK', [])
    return { outcome: 'fail', error: 'no such account' }
  }
  const moved = Math.min(payer, amount)
  await connection.query(SET(schema), [payer - moved, bank, from])
  await connection.query(SET(schema), [payee + moved, bank, to])
  await connection.query(BOOK(schema), [bank, id, from, to, moved])
  mayHappen()
  try {
    await connection.query('COMMIT', [])
  } catch (error) {
    connection.destroy()
    return { outcome: 'info', error: codeOf(error) }
  }
  return { outcome: 'ok' }
}
