import type { DatabaseFacts } from '../../model/database-facts.ts'
import { cassandraFacts } from '../cassandra/facts.ts'
import { mysqlFacts } from '../mysql/facts.ts'
import { postgresqlFacts } from '../postgresql/facts.ts'

/**
 * Every database that zonefall knows. The compiler reports the databases that other registries
 * lack.
 */
export const DATABASES = {
  cassandra: cassandraFacts,
  mysql: mysqlFacts,
  postgresql: postgresqlFacts,
} as const satisfies {
  readonly [Name in string]: DatabaseFacts & { readonly name: Name }
}
export type DatabaseName = keyof typeof DATABASES

const all: readonly DatabaseFacts[] = Object.values(DATABASES)

/** Folders of `manifests/`. Each is one way to set up a database. */
export const SETUPS = Object.values(DATABASES).flatMap(({ setups }) => [...setups])

const addedSetups = new Map<string, string>()

/** Makes the user's setups known in this process: `{ orders: 'mysql' }`. */
export function addSetups(databases: Readonly<Record<string, string>> = {}): void {
  for (const [setup, name] of Object.entries(databases)) addedSetups.set(setup, name)
}

/** The database of a setup; undefined for a folder that belongs to no database. */
export function databaseOf(setup: string): DatabaseFacts | undefined {
  return all.find(({ name, setups }) => setups.includes(setup) || addedSetups.get(setup) === name)
}

/** zonefall's own databases, and those that the user's settings define. */
export function allDatabases(): readonly DatabaseFacts[] {
  return all
}
