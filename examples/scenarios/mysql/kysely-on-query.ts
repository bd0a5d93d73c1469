import {
  type CompiledQuery,
  type DatabaseConnection,
  DummyDriver,
  Kysely,
  MysqlAdapter,
  MysqlIntrospector,
  MysqlQueryCompiler,
  type TransactionSettings,
} from 'kysely'
import type { LoadTools } from 'zonefall'

/** Takes the place of Kysely's pool. Each statement goes through the `query` of one call of a load. */
class QueryDriver extends DummyDriver {
  readonly #query: LoadTools['query']

  constructor(query: LoadTools['query']) {
    super()
    this.#query = query
  }

  override async acquireConnection(): Promise<DatabaseConnection> {
    return {
      executeQuery: async ({ sql, parameters }: CompiledQuery) => {
        const rows = await this.#query(sql, parameters)
        const { affectedRows, insertId } = rows
        return {
          rows,
          ...(affectedRows !== undefined && { numAffectedRows: BigInt(affectedRows) }),
          ...(insertId ? { insertId: BigInt(insertId) } : {}),
        }
      },
      streamQuery() {
        throw new Error('A load has no streams.')
      },
    }
  }

  override async beginTransaction(
    _?: DatabaseConnection,
    settings: TransactionSettings = {},
  ): Promise<void> {
    const { isolationLevel, accessMode = '' } = settings
    if (isolationLevel) await this.#query(`SET TRANSACTION ISOLATION LEVEL ${isolationLevel}`)
    await this.#query(`START TRANSACTION ${accessMode}`)
  }

  override async commitTransaction(): Promise<void> {
    await this.#query('COMMIT')
  }

  override async rollbackTransaction(): Promise<void> {
    await this.#query('ROLLBACK')
  }
}

export function kyselyOn<Tables>(query: LoadTools['query']): Kysely<Tables> {
  return new Kysely({
    dialect: {
      createDriver: () => new QueryDriver(query),
      createAdapter: () => new MysqlAdapter(),
      createQueryCompiler: () => new MysqlQueryCompiler(),
      createIntrospector: (db) => new MysqlIntrospector(db),
    },
  })
}
