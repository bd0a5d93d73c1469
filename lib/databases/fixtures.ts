import { PreflightError } from '../model/errors.ts'
import type { ScenarioContext } from '../scenario/context.ts'
import { setupOf } from '../scenario/deployment/read-setup.ts'
import { ZoneTestFixture } from '../scenario/zone-test/zone-test-fixture.ts'
import { cassandra } from './cassandra/database.ts'
import { CassandraFixture } from './cassandra/fixture.ts'
import { MigrationFixture } from './cassandra/migration/migration.ts'
import { cassandraZoneTest } from './cassandra/zone-test.ts'
import { genericDatabase } from './generic/database.ts'
import { genericZoneTest } from './generic/zone-test.ts'
import { mysql } from './mysql/database.ts'
import { MySqlFixture } from './mysql/fixture.ts'
import { mysqlZoneTest } from './mysql/zone-test.ts'
import { postgresql } from './postgresql/database.ts'
import { PostgresqlFixture } from './postgresql/fixture.ts'
import { postgresqlZoneTest } from './postgresql/zone-test.ts'
import { databaseOf } from '../recognition/known-databases.ts'

/** These know more about their servers than a definition can say. */
const DEEPER = [
  { database: cassandra, test: cassandraZoneTest },
  { database: mysql, test: mysqlZoneTest },
  { database: postgresql, test: postgresqlZoneTest },
]

/**
 * The databases that a scenario's body can ask for, by destructuring. The request deploys the
 * database for the file, and makes every scenario begin in steady state. A file uses one database.
 */
export class DatabaseFixtures {
  readonly #context: ScenarioContext
  readonly #cassandra: CassandraFixture
  readonly #mysql: MySqlFixture
  readonly #postgresql: PostgresqlFixture
  readonly #migration: MigrationFixture

  constructor(context: ScenarioContext) {
    this.#context = context
    this.#cassandra = new CassandraFixture(context)
    this.#mysql = new MySqlFixture(context)
    this.#postgresql = new PostgresqlFixture(context)
    this.#migration = new MigrationFixture(context)
  }

  /** The database of the file's setup, whichever it is, for the test that all databases share. */
  get database(): ZoneTestFixture {
    const setup = setupOf(this.#context.state.file)
    const facts = databaseOf(setup)
    if (!facts) {
      throw new PreflightError(`The setup ${setup} has no database with a zone test.`, {
        hint: `Name its manifests: --manifests ${setup}=PATH`,
      })
    }
    const deeper = DEEPER.find(({ database }) => database.facts.name === facts.name)
    this.#context.database = deeper?.database ?? genericDatabase(facts)
    return new ZoneTestFixture(this.#context, deeper?.test ?? genericZoneTest(facts))
  }

  /** Moves a Cassandra from EC2 machines into Kubernetes. Ask for it before `cassandra`. */
  get migration(): MigrationFixture {
    this.#context.refuseExisting()
    return this.#migration
  }

  get cassandra(): CassandraFixture {
    return this.#cassandra.deployed()
  }

  get mysql(): MySqlFixture {
    return this.#mysql.deployed()
  }

  get postgresql(): PostgresqlFixture {
    return this.#postgresql.deployed()
  }
}
