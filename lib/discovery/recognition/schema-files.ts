/** Reads schema files, and carries them among manifests. */
import { hash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import { recordAt, textAt } from '../../base/std/fields.ts'
import { readText } from '../../cluster/manifests/repository/read-text.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { isManifest, loadManifests } from '../../cluster/manifests/manifests.ts'
import { isFolder, isWithin } from '../../cluster/manifests/repository/repository.ts'
import { KUSTOMIZATION_FILES } from '../../cluster/manifests/read/kustomize.ts'
import { allSystems } from '../topology/catalog.ts'
import type { SchemaFile } from '../topology/schema-file.ts'
import type { SchemaFormat } from '../topology/system.ts'

const MARK = /^[ \t]*(--|#|\/\/|\/\*)[ \t]*zonefall:[ \t]*development[ -]only\b/im
export const WITH_PODS: RegExp =
  /^(Pod|Deployment|(Stateful|Daemon|Replica)Set|ReplicationController|(Cron)?Job)$/
const CARRIER = 'zonefall-schema-'

function formatOf(path: string): SchemaFormat | undefined {
  return allSystems().find(({ schema }) => schema?.files.test(path))?.schema
}

/** By its name alone. */
export function mayBeSchemaFile(path: string): boolean {
  return formatOf(path) !== undefined
}

export function isSchemaFile(path: string): boolean {
  const format = formatOf(path)
  if (!format || isFolder(path)) return false
  if (format.ownFiles.test(path)) return true
  try {
    // A dump may have gigabytes, so only its start decides whether it is a schema.
    const { text } = readText(path)
    return format.keyword.test(text) && format.statementsIn(text, path).length > 0
  } catch (error) {
    // What can't be decoded may be a schema.
    return error instanceof PreflightError
  }
}

/** Whether one of the objects is a Job, and they may hold a schema. */
export function mayHaveSchemaJob(objects: readonly ManifestObject[]): boolean {
  return (
    objects.some(({ object }) => object.kind === 'Job' || object.kind === 'CronJob') &&
    allSystems().some(({ schema }) => schema?.keyword.test(JSON.stringify(objects)))
  )
}

/**
 * Undefined if the file says nothing about replication, or is only for development.
 *
 * @throws PreflightError if it can't be read or decoded
 */
export function readSchemaFile(path: string): SchemaFile | undefined {
  if (!isSchemaFile(path)) return undefined
  const name = isWithin(resolve(path), resolve('.')) ? relative('.', path) : path
  let read: ReturnType<typeof readText>
  try {
    read = readText(path, name)
  } catch (cause) {
    if (cause instanceof PreflightError) throw cause
    throw new PreflightError(`The schema ${name} can't be read.`, { cause })
  }
  const schema = schemaIn(read.text, name)
  if (!read.isCut || MARK.test(read.text)) return schema
  return { path: name, statements: schema?.statements ?? [], isCut: true }
}

function schemaIn(text: string, path: string): SchemaFile | undefined {
  const [beforeMark = ''] = text.split(MARK)
  const statements = formatOf(path)?.statementsIn(beforeMark, path) ?? []
  return statements.length === 0 ? undefined : { path, statements }
}

/**
 * The schema files in a ConfigMap that no workload names. People or pipelines apply them, as they do other files.
 *
 * @param all the objects that are deployed with it
 */
export function unmountedSchemas(
  { object }: ManifestObject,
  all: readonly ManifestObject[],
): SchemaFile[] {
  if (object.kind !== 'ConfigMap') return []
  const { name, namespace } = object.metadata
  const schemas = Object.entries(recordAt(object, 'data')).flatMap(([key, text]) =>
    typeof text === 'string' ? (schemaIn(text, `ConfigMap ${name}/${key}`) ?? []) : [],
  )
  const mounts = ({ object: other }: ManifestObject): boolean =>
    WITH_PODS.test(other.kind ?? '') &&
    other.metadata.namespace === namespace &&
    configMapsIn(other).includes(name)
  return schemas.length === 0 || all.some(mounts) ? [] : schemas
}

/** The names of the ConfigMaps in the volumes and variables of a workload. */
function configMapsIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([key, inner]) =>
    key.startsWith('configMap') ? (textAt(inner, 'name') ?? []) : configMapsIn(inner),
  )
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).toSorted()
  } catch {
    // The reader of manifests says what is wrong with the path.
    return []
  }
}

/** The path itself, or the schema files right in that folder. */
function schemaFilesAt(path: string): string[] {
  return [path, ...namesIn(path).map((name) => join(path, name))].filter(isSchemaFile)
}

export function hasOnlySchemas(path: string): boolean {
  const hasObjects = (name: string): boolean =>
    isManifest(name) || KUSTOMIZATION_FILES.includes(name)
  return schemaFilesAt(path).length > 0 && !namesIn(path).some(hasObjects)
}

/** A ConfigMap for each schema file of a path, so that copies of the manifests keep them. No run deploys these. */
export function schemaCarriersAt(path: string): ManifestObject[] {
  return schemaFilesAt(path)
    .flatMap((file) => readSchemaFile(file) ?? [])
    .map((schema) => {
      const metadata = { name: CARRIER + hash('sha1', schema.path).slice(0, 10) }
      const data = {
        path: schema.path,
        statements: schema.statements.join('\n'),
        ...(schema.isCut && { isCut: 'true' }),
      }
      const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data }
      return { object, origin: schema.path }
    })
}

export function carriedSchema({ object }: ManifestObject): SchemaFile | undefined {
  if (object.kind !== 'ConfigMap' || !object.metadata.name.startsWith(CARRIER)) return undefined
  const [path, statements] = [textAt(object, 'data.path'), textAt(object, 'data.statements')]
  const isCut = textAt(object, 'data.isCut') !== undefined
  if (!path || !(statements || isCut)) return undefined
  return { path, statements: statements ? statements.split('\n') : [], ...(isCut && { isCut }) }
}

/** Like `loadManifests`, with the carriers of the path's schema files. */
export async function loadWithSchemas(
  path: string,
  tell: (notice: string) => void,
): Promise<ManifestObject[]> {
  const objects = hasOnlySchemas(path) ? [] : await loadManifests(path, tell)
  return [...objects, ...schemaCarriersAt(path)]
}

export function schemaWithoutManifests(path: string): PreflightError {
  return new PreflightError(`${path} has only a schema, and no Kubernetes object.`, {
    hint: 'Name the manifests of its database too, with another -f.',
  })
}
