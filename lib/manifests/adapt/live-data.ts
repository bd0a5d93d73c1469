import { PreflightError } from '../../model/errors.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { isCloudNativePgCluster } from '../transform/transforms.ts'
import { isKubernetesOwn, isRecord } from '../without-nulls.ts'

type Fields = Record<string, unknown>

/** The fields by which a `Cluster` gets the data of another database. */
const SOURCES = [
  'bootstrap.recovery',
  'bootstrap.pg_basebackup',
  'bootstrap.initdb.import',
  'replica',
  'externalClusters',
  ...['storage', 'walStorage'].flatMap((volume) =>
    ['dataSource', 'dataSourceRef', 'volumeName'].map((field) => `${volume}.pvcTemplate.${field}`),
  ),
]

const ARCHIVER = /barman|backrest|wal-?g|backup|archiv|"isWALArchiver":true/

/**
 * Changes a `Cluster` of CloudNativePG so that it starts empty and archives nothing.
 *
 * @returns the changes, each as the rest of a sentence about the object
 */
export function withoutLiveData(cluster: object): string[] {
  const spec = fieldsAt(cluster, ['spec'])
  const bootstrap = fieldsAt(spec, ['bootstrap'])
  const source = bootstrap['recovery'] ?? bootstrap['pg_basebackup']
  if (isRecord(source)) {
    const login = Object.entries(source).filter(([key]) => /^(database|owner|secret)$/.test(key))
    bootstrap['initdb'] ??= Object.fromEntries(login)
  }
  const sources = SOURCES.filter((path) => remove(spec, path))
  const archives = ['backup'].filter((path) => remove(spec, path))
  const plugins: unknown[] = Array.isArray(spec['plugins']) ? spec['plugins'] : []
  const kept = plugins.filter((plugin) => !ARCHIVER.test(JSON.stringify(plugin)))
  if (kept.length < plugins.length) {
    spec['plugins'] = kept
    archives.push('the archiving plugin')
  }
  const isMonitored = fieldsAt(spec, ['monitoring'])['enablePodMonitor'] === true
  const monitors = ['monitoring.enablePodMonitor'].filter(
    (path) => isMonitored && remove(spec, path),
  )
  return Object.entries({
    'starts empty, and reads no live data': sources,
    'writes to no archive': archives,
    'gets no PodMonitor': monitors,
  }).flatMap(([what, left]) => (left.length === 0 ? [] : `${what}. Left out: ${left.join(', ')}.`))
}

function fieldsAt(value: unknown, path: readonly string[]): Fields {
  const found = path.reduce((outer, key) => (isRecord(outer) ? outer[key] : undefined), value)
  return isRecord(found) ? found : {}
}

/** @returns whether there was something in the field */
function remove(spec: Fields, path: string): boolean {
  const keys = path.split('.')
  const key = keys.pop() ?? ''
  const outer = fieldsAt(spec, keys)
  const was = outer[key]
  Reflect.deleteProperty(outer, key)
  return isSet(was)
}

function isSet(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return Boolean(value)
  return Object.keys(value).length > 0 && Reflect.get(value, 'enabled') !== false
}

/** Fields of other operators' objects that name an object store, or a database to copy. */
const ARCHIVE_FIELD =
  /^(s3|gcs|azure|bucket(Name)?|ociObjectStorage|sgObjectStorage|clone|standby|dataSource|bootstrapFrom|initDB)$/
/** The variables of Spilo, WAL-G and pgBackRest that do so. */
const ARCHIVE_VARIABLE =
  /^(CLONE_|STANDBY_)?(WAL_(S3|GS)_BUCKET|WAL[EG]_(S3|GS|AZ)_PREFIX)$|^PGBACKREST_REPO\d_\w+_(BUCKET|CONTAINER)$/

/**
 * zonefall doesn't know how to take an archive out of other objects, and HTTPS is open to their pods.
 *
 * @throws PreflightError that names the field
 */
export function refuseArchives(objects: readonly ManifestObject[]): void {
  for (const { object, origin } of objects) {
    if (isCloudNativePgCluster(object)) continue
    const found = findArchive(object, [], !isKubernetesOwn(object.apiVersion))
    if (found === undefined) continue
    throw new PreflightError(
      `${origin}: ${object.kind} ${object.metadata.name} would use a live archive or database: ${found}.`,
      {
        hint: 'Take that out of the manifests, or test the database where it runs, with --existing.',
      },
    )
  }
}

function findArchive(
  value: unknown,
  path: readonly string[],
  isCustom: boolean,
): string | undefined {
  if (typeof value !== 'object' || value === null || !isSet(value)) return undefined
  const { name, value: text, valueFrom } = fieldsAt(value, [])
  if (typeof name === 'string' && ARCHIVE_VARIABLE.test(name) && isSet(text ?? valueFrom))
    return name
  for (const [key, inner] of Object.entries(value)) {
    const at = [...path, key]
    const isArchive = ARCHIVE_VARIABLE.test(key) || (isCustom && ARCHIVE_FIELD.test(key))
    const found = isArchive && isSet(inner) ? at.join('.') : findArchive(inner, at, isCustom)
    if (found !== undefined) return found
  }
  return undefined
}
