/** Gives the schema files and stray scripts of a repository to its databases. */
import { dirname, resolve } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import { foldersUp, isWithin } from '../../cluster/manifests/repository/repository.ts'
import {
  fileOf,
  invalid,
  type LeftOut,
  type Source,
} from '../../cluster/manifests/repository/source.ts'
import { readSchemaFile, unmountedSchemas } from '../../discovery/recognition/schema-files.ts'
import type { SchemaPath } from '../../discovery/survey/repository/read-repository.ts'
import type { DiscoveredDatabase } from '../../discovery/topology/discover.ts'
import { type SchemaFile, scriptOf } from '../../discovery/topology/schema-file.ts'
import { assignStrayScripts, type StrayScript } from '../../discovery/topology/stray-scripts.ts'
import type { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'
import type { KnownPool } from '../../discovery/topology/pool.ts'
import { objectOf } from '../../discovery/topology/parts.ts'

interface Placed {
  readonly database: DiscoveredDatabase
  /** The files and folders that deploy it. */
  readonly paths: readonly string[]
}

export type SchemasByDatabase = ReadonlyMap<DiscoveredDatabase, readonly SchemaFile[]>

/**
 * A named file belongs to all databases of its system, and one in a ConfigMap to those that are deployed
 * with it. Any other belongs to those in the nearest folder that has one.
 */
export function assignSchemas(
  files: readonly SchemaPath[],
  sources: readonly DiscoveredSource[],
  all: readonly Placed[],
): { schemas: SchemasByDatabase; leftOut: LeftOut[] } {
  const schemas = new Map<DiscoveredDatabase, SchemaFile[]>()
  const leftOut: LeftOut[] = []
  const fittingFor = (path: string): Placed[] =>
    all.filter(({ database }) => database.system?.schema?.files.test(path))
  const give = (schema: SchemaFile, to: readonly Placed[]): void => {
    for (const { database } of to) {
      const own = schemas.get(database) ?? []
      own.push(schema)
      schemas.set(database, own)
    }
  }
  for (const { path, isNamed } of files) {
    const fitting = fittingFor(path)
    try {
      const schema = fitting.length > 0 ? readSchemaFile(path) : undefined
      if (schema) give(schema, isNamed ? fitting : nearestTo(path, fitting))
    } catch (error) {
      if (!(error instanceof PreflightError)) throw error
      leftOut.push(invalid(path, error))
      give({ path, statements: [], isCut: true }, isNamed ? fitting : nearestTo(path, fitting))
    }
  }
  for (const { source, subjects } of sources) {
    for (const one of source.objects) {
      for (const schema of unmountedSchemas(one, source.objects)) {
        const input = source.args?.[0] ?? fileOf(one.origin)
        const fitting = fittingFor(schema.path)
        const beside = fitting.filter(({ database }) => subjects.includes(database))
        give(
          { ...schema, configMap: { origin: one.origin, input } },
          beside.length > 0 ? beside : nearestTo(input, fitting),
        )
      }
    }
  }
  return { schemas, leftOut }
}

export interface DiscoveredSource extends ReturnType<typeof viewOfObjects> {
  readonly source: Source
  readonly subjects: readonly DiscoveredDatabase[]
  readonly leftOut: LeftOut[]
  /** The objects that the view lacks, because they are invalid. */
  readonly refused: Source['objects']
  /** See `poolsAround`. */
  readonly disputed: readonly KnownPool[]
}

export type Stray = StrayScript<DiscoveredSource>
export type StraysByDatabase = ReadonlyMap<DiscoveredDatabase, readonly Stray[]>

/** A script that fits several databases belongs to the nearest, as a file does. */
export function assignStrays(
  sources: readonly DiscoveredSource[],
  all: readonly Placed[],
): StraysByDatabase {
  const assigned = assignStrayScripts(sources, (stray, fitting) => {
    const placed = all.filter(({ database }) => fitting.includes(database))
    return nearestTo(fileOf(originOf(stray)), placed).map(({ database }) => database)
  })
  for (const [database, strays] of assigned) {
    const own = sources.find(({ subjects }) => subjects.includes(database))?.origins
    const hasNamesake = (one: Stray): boolean =>
      own?.has(one.object)
        ? own !== one.site.origins
        : strays.some((other) => other !== one && other.object === one.object)
    // Only its place tells such a script from its namesake.
    const placed = (one: Stray): Stray => ({
      ...one,
      title: `${one.title} in ${originOf(one)}`,
      object: objectOf(database.parts[0]),
    })
    assigned.set(
      database,
      strays.map((one) => (hasNamesake(one) ? placed(one) : one)),
    )
  }
  return assigned
}

export function originOf({ site, config, namespace }: Stray): string {
  return site.origins.get(scriptOf(config, namespace).object) ?? site.source.name
}

/** A single server near the file is often for development, so it doesn't keep the file from the others. */
function nearestTo(file: string, all: readonly Placed[]): readonly Placed[] {
  for (const folder of foldersUp(dirname(resolve(file)))) {
    const inside = all.filter(({ paths }) => paths.some((one) => isWithin(resolve(one), folder)))
    if (inside.some(({ database }) => database.servers.length > 1)) return inside
  }
  return all
}
