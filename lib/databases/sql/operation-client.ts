import { setsByRun } from '../../traffic/driver/client/sets-by-run.ts'
import type { Connection, ConnectOptions } from '../../base/model/driver.ts'
import type { OperationAnswer } from '../../base/model/operation.ts'
import { dropSchema, loadSchema } from './load-schema.ts'
import { onPrimaryBehindProxy } from './proxied-attempt.ts'
import { type Attempt, type OperationConnection, send } from './sql-operations.ts'

export { OPERATION_DEADLINE_MS } from '../../traffic/driver/client/access.ts'

/** The statements that differ between database servers. */
export interface SqlDialect {
  /** Returns the server's `id`, and whether it `refuses` writes. */
  readonly identity: string
  /** Writes a register: its name, value and time. The newest time wins. */
  readonly upsert: (schema: string) => string
}

const FIND_SCHEMA = 'SELECT schema_name FROM information_schema.schemata WHERE schema_name = ?'

/** A driver's connection for any server that speaks SQL. */
export function sqlConnection(
  connection: OperationConnection,
  { dataName: schema, role, isProxied }: ConnectOptions,
  { identity, upsert }: SqlDialect,
): Connection {
  const run: Connection['run'] = async (operation, mayHappen) => {
    const attempt = { connection, mayHappen, schema }
    const work = (): Promise<OperationAnswer> => send(attempt, operation, upsert(schema))
    const answer = await (isProxied && role === 'write'
      ? onPrimaryBehindProxy(attempt, identity, work)
      : work())
    const { warning } = connection
    return warning === undefined ? answer : { ...answer, warning }
  }
  const hasSchema = (): Promise<boolean> =>
    primaryHasSchema({ connection, schema, mayHappen: () => undefined }, identity)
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
