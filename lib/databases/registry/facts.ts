import type { DatabaseDefinition } from '../../model/database-definition.ts'
import type { DatabaseFacts } from '../../model/database-facts.ts'
import { cassandraFacts } from '../cassandra/facts.ts'
import { mongodbFacts } from '../mongodb/facts.ts'
import { mysqlFacts } from '../mysql/facts.ts'
import { postgresqlFacts } from '../postgresql/facts.ts'
import { valkeyFacts } from '../valkey/facts.ts'

/** Every database that comes with zonefall. */
export const DATABASES = {
  cassandra: cassandraFacts,
  mysql: mysqlFacts,
  postgresql: postgresqlFacts,
  valkey: valkeyFacts,
  mongodb: mongodbFacts,
} as const satisfies Record<string, DatabaseFacts>

let all: readonly DatabaseFacts[] = Object.values(DATABASES)
let definitionsFile: string | undefined

/** Folders of `manifests/`. Each is one way to set up a database. */
export const SETUPS = Object.values(DATABASES).flatMap(({ setups }) => [...setups])

const addedSetups = new Map<string, string>()

/** Makes the user's setups known in this process: `{ orders: 'mysql' }`. */
export function addSetups(databases: Readonly<Record<string, string>> = {}): void {
  for (const [setup, name] of Object.entries(databases)) addedSetups.set(setup, name)
}

/** The database of a setup; undefined for a folder that belongs to no database. */
export function databaseOf(setup: string): DatabaseFacts | undefined {
  return all.find(
    ({ name, setups }) => [name, ...setups].includes(setup) || addedSetups.get(setup) === name,
  )
}

/** zonefall's own databases, and those that the user's settings define. */
export function allDatabases(): readonly DatabaseFacts[] {
  return all
}

/** Makes the databases of a config file known in this process. */
export function setDefinitions(definitions: readonly DatabaseDefinition[], file: string): void {
  const fewestReplicas = { count: 2, why: 'the data must be in more than one zone' }
  const added = definitions.map((definition) => ({ ...definition, fewestReplicas, setups: [] }))
  all = [...Object.values(DATABASES), ...added]
  definitionsFile = added.length === 0 ? undefined : file
}

/** The option of a run by which its workers find the user's databases. */
export function definitionsOption(): { readonly definitionsFile?: string } {
  return definitionsFile === undefined ? {} : { definitionsFile }
}
