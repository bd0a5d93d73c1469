import { PreflightError } from '../base/model/errors.ts'
import type { ScenarioContext } from '../runner/scenario/context.ts'
import { setupOf } from '../runner/scenario/deployment/read-setup.ts'
import { AnyDatabaseFixture } from '../runner/scenario/queries/any-database-fixture.ts'
import { CassandraFixture } from './cassandra/fixture.ts'
import { MigrationFixture } from './cassandra/migration/migration.ts'
import { applyHooks, type DatabaseHooks } from './hooks.ts'
import { MySqlFixture } from './mysql/fixture.ts'
import { refuseOtherFixture } from './own-fixture.ts'
import { PostgresqlFixture } from './postgresql/fixture.ts'
import { databaseOf } from '../discovery/recognition/known-databases.ts'

/**
 * The databases that a scenario's body can ask for, by destructuring. The request deploys the
 * database for the file, and makes every scenario begin in steady state. A file can ask only for
 * the database of its setup.
 */
export class DatabaseFixtures {
  readonly #context: ScenarioContext
  readonly #hooks: DatabaseHooks
  readonly #cassandra: CassandraFixture
  readonly #mysql: MySqlFixture
  readonly #postgresql: PostgresqlFixture
  readonly #migration: MigrationFixture

  /** @param hooks those of the database of the file's setup */
  constructor(context: ScenarioContext, hooks: DatabaseHooks) {
    this.#context = context
    this.#hooks = hooks
    this.#cassandra = new CassandraFixture(context)
    this.#mysql = new MySqlFixture(context)
    this.#postgresql = new PostgresqlFixture(context)
    this.#migration = new MigrationFixture(context)
  }

  /** The database of the file's setup, whichever it is: for queries, and for the test of each zone. */
  get database(): AnyDatabaseFixture {
    const setup = setupOf(this.#context.state.file)
    const facts = databaseOf(setup)
    if (!facts) {
      throw new PreflightError(`The setup ${setup} has no database with a zone test.`, {
        hint: `Name its manifests: --manifests ${setup}=PATH`,
      })
    }
    const { database, trial } = applyHooks(facts, this.#hooks)
    this.#context.database = database
    return new AnyDatabaseFixture(this.#context, trial)
  }

  /** Moves a Cassandra from EC2 machines into Kubernetes. Ask for it before `cassandra`. */
  get migration(): MigrationFixture {
    this.#refuseOther('migration')
    this.#context.refuseExisting()
    return this.#migration
  }

  get cassandra(): CassandraFixture {
    this.#refuseOther('cassandra')
    return this.#cassandra.deployed()
  }

  get mysql(): MySqlFixture {
    this.#refuseOther('mysql')
    return this.#mysql.deployed()
  }

  get postgresql(): PostgresqlFixture {
    this.#refuseOther('postgresql')
    return this.#postgresql.deployed()
  }

  #refuseOther(fixture: string): void {
    refuseOtherFixture(fixture, setupOf(this.#context.state.file), 'The scenario')
  }
}
