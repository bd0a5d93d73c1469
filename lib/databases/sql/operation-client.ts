import { setsByRun } from '../../traffic/driver/client/sets-by-run.ts'
import type { Connection, ConnectOptions } from '../../base/model/driver.ts'
import type { OperationAnswer } from '../../base/model/operation.ts'
import { dropSchema, loadSchema, openBanks } from './load-schema.ts'
import { onPrimaryBehindProxy } from './proxied-attempt.ts'
import { type Attempt, type OperationConnection, send } from './sql-operations.ts'
import { textsAt } from '../../base/std/fields.ts'
import { OwnStatements } from '../../traffic/driver/client/own-statements.ts'
import { sendOwn } from './own-sql.ts'

export { OPERATION_DEADLINE_MS } from '../../traffic/driver/client/access.ts'

/** The statements that differ between database servers. */
export interface SqlDialect {
  /** Returns the server's `id`, and whether it `refuses` writes. */
  readonly identity: string
  /** Writes a register: its name, value and time. The newest time wins. */
  readonly upsert: (schema: string) => string
  /** Whether the server has answered with this error. */
  readonly isRejection: (error: unknown) => boolean
}

const FIND_SCHEMA = 'SELECT schema_name FROM information_schema.schemata WHERE schema_name = ?'

/** A driver's connection for any server that speaks SQL. */
export function sqlConnection(
  connection: OperationConnection,
  { dataName: schema, role, isProxied, options }: ConnectOptions,
  { identity, upsert, isRejection }: SqlDialect,
): Connection {
  const own = OwnStatements.of(options)
  const isWrapped = isProxied && role === 'write'
  const onServer = (
    attempt: Attempt,
    work: () => Promise<OperationAnswer>,
  ): Promise<OperationAnswer> =>
    isWrapped ? onPrimaryBehindProxy(attempt, identity, work) : work()
  const run: Connection['run'] = async (operation, mayHappen) => {
    const attempt = { connection, mayHappen, schema }
    const answer = await onServer(
      attempt,
      () =>
        own?.run(operation, (values) => sendOwn(attempt, own.given, values, isWrapped)) ??
        send(attempt, operation, upsert(schema)),
    )
    const { warning } = connection
    return warning === undefined ? answer : { ...answer, warning }
  }
  const aside = { connection, schema, mayHappen: () => undefined }
  const hasSchema = (): Promise<boolean> => primaryHasSchema(aside, identity)
  return {
    server: connection.server,
    get isClosed() {
      return connection.isDestroyed
    },
    run,
    ...setsByRun(run),
    async setUp() {
      const statements = loadSchema(schema).slice((await hasSchema()) ? 1 : 0)
      for (const statement of statements) await connection.query(statement, [])
      const banks = textsAt(options, 'banks')
      if (banks.length > 0) await connection.query(...openBanks(schema, banks))
      await own?.probe(
        (values) => onServer(aside, () => sendOwn(aside, own.given, values, isWrapped)),
        isRejection,
      )
    },
    // An account that could not make the schema may not drop it either.
    async tearDown() {
      if (!(await hasSchema())) return
      for (const statement of dropSchema(schema)) await connection.query(statement, [])
    },
    close: () => connection.destroy(),
  }
}

/** @throws on a replica, where a superuser's change would break the replication */
async function primaryHasSchema(attempt: Attempt, identity: string): Promise<boolean> {
  const { connection, schema } = attempt
  const { found, error } = await onPrimaryBehindProxy(attempt, identity, async () => {
    const rows = await connection.query(FIND_SCHEMA, [schema])
    return { outcome: 'ok', found: rows.map(() => ({ value: schema })) }
  })
  if (!found) throw new Error(error)
  return found.length > 0
}
