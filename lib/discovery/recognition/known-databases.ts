import type { DatabaseDefinition } from '../../base/model/database-definition.ts'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import { addPublicName } from '../../base/std/known-secrets.ts'
import { allSystems, setSystems } from '../topology/catalog.ts'
import type { System } from '../topology/system.ts'
import { betweenCommands } from '../../base/std/command-state.ts'

let defined: readonly DatabaseFacts[] = []
let definitionsFile: string | undefined
const addedSetups = new Map<string, string>()
betweenCommands(() => {
  defined = []
  definitionsFile = undefined
  addedSetups.clear()
})

/** Makes zonefall's own databases known in this process. The core imports none of them. */
export function setBuiltInDatabases(systems: readonly System[]): void {
  setSystems(systems)
  // A Secret often has a user that is named after its database, and fixes have that name too.
  for (const { name } of systems) addPublicName(name)
}

/** Makes the databases of a config file known in this process. */
export function setDefinitions(definitions: readonly DatabaseDefinition[], file: string): void {
  const fewestReplicas = { count: 2, why: 'the data must be in more than one zone' }
  defined = definitions.map((definition) => ({ ...definition, fewestReplicas, setups: [] }))
  definitionsFile = defined.length === 0 ? undefined : file
}

/** Makes the user's setups known in this process: `{ orders: 'mysql' }`. */
export function addSetups(databases: Readonly<Record<string, string>> = {}): void {
  for (const [setup, name] of Object.entries(databases)) addedSetups.set(setup, name)
}

/**
 * zonefall's own databases, and those that the user's settings define. A definition replaces the
 * built-in one of its name, so that a project keeps its driver when a release adds that database.
 */
export function allDatabases(): readonly DatabaseFacts[] {
  const own = builtIn().filter(({ name }) => defined.every((one) => one.name !== name))
  return [...own, ...defined]
}

/** The names that no definition may have. These setups have scenarios that need the built-in driver. */
export function reservedNames(): string[] {
  return builtIn().flatMap(({ setups }) => (setups.length > 1 ? setups : []))
}

function builtIn(): DatabaseFacts[] {
  return allSystems().flatMap(({ definition }) => definition ?? [])
}

/** Undefined for a database that only the user's settings define. */
export function systemOf({ name }: Pick<DatabaseFacts, 'name'>): System | undefined {
  return allSystems().find(({ definition }) => definition?.name === name)
}

/** Folders of `manifests/`. Each is one way to set up a database. */
export function shippedSetups(): string[] {
  return allDatabases().flatMap(({ setups }) => setups)
}

/** The database of a setup; undefined for a folder that belongs to no database. */
export function databaseOf(setup: string): DatabaseFacts | undefined {
  return allDatabases().find(
    ({ name, setups }) => [name, ...setups].includes(setup) || addedSetups.get(setup) === name,
  )
}

/** The option of a run by which its workers find the user's databases. */
export function definitionsOption(): { readonly definitionsFile?: string } {
  return definitionsFile === undefined ? {} : { definitionsFile }
}
