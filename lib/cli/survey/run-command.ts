import { dirname, resolve } from 'node:path'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import {
  fileOf,
  RENDERED,
  type Source,
  type SourcePath,
} from '../../cluster/manifests/repository/source.ts'
import { belongingsOf, workloadsTalkingTo } from '../../discovery/topology/belongings.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { refuseRemovedApis } from '../../cluster/manifests/manifests.ts'
import { evidentFailure } from '../../discovery/recognition/evident-failure.ts'
import { inventoryOf } from '../../discovery/recognition/inventory.ts'
import { recognize, refuseUnfit, workloadOf } from '../../discovery/recognition/recognize.ts'
import { WITH_PODS } from '../../discovery/recognition/schema-files.ts'
import type { DiscoveredDatabase } from '../../discovery/topology/discover.ts'
import type { Part } from '../../discovery/topology/parts.ts'
import { NO_REPLICATION } from '../../base/model/no-replication.ts'
import type { Risk } from '../../base/model/risk.ts'
import { riskOf } from '../../discovery/rules/findings.ts'
import type { Stray } from './schemas.ts'
import { filesOf, strayInput } from './stray-input.ts'

interface RunInput {
  readonly command: string | undefined
  /** What that command deploys. */
  readonly objects: readonly ManifestObject[]
  /** Says so if it can't have a Job that the survey has judged. */
  readonly lack?: string | undefined
}

/**
 * The run that tests one database of a source.
 *
 * @param all the databases of that source
 * @param origin the place of the database's first object
 */
export function runOf(
  source: Source,
  database: DiscoveredDatabase,
  all: readonly DiscoveredDatabase[],
  origin = '',
  strays: readonly Stray[] = [],
): RunInput {
  const { paths, lostJob } = neededPaths(source, database, all)
  const own = paths.length > 0 ? paths.flatMap(({ objects }) => objects) : source.objects
  const added = strayInput(strays, database, own)
  const objects = [...own, ...added.paths.flatMap((path) => path.objects)]
  const configMaps = (database.schemas ?? [])
    .flatMap(({ configMap }) => configMap ?? [])
    .filter((map) => objects.every((one) => one.origin !== map.origin))
    .map(({ input }) => input)
  return {
    command: commandOf(
      source,
      paths.map(({ args }) => args),
      [...added.paths.map(({ args }) => args), ...[...new Set(configMaps)].map((path) => [path])],
      database,
      origin,
    ),
    objects,
    lack: lostJob
      ? `${lostJob.origin}: Job ${lostJob.object.metadata.name} may set ${database.name} up, but shares its file with another database. Give it a file of its own.`
      : added.lack,
  }
}

function commandOf(
  { name, args, command }: Source,
  needed: readonly (readonly string[])[],
  added: readonly (readonly string[])[],
  database: DiscoveredDatabase,
  origin: string,
): string | undefined {
  if (args?.length === 0) return undefined
  const isPiped = !args && command !== undefined
  const file = fileOf(origin)
  const own = file === name || origin.startsWith(RENDERED) ? file : dirname(file)
  const manifests = needed.length > 0 ? needed : [args ?? [isPiped ? '-' : own]]
  // A run reads the schema files right in a folder by itself.
  const schemas = (database.schemas ?? [])
    .filter(({ configMap }) => !configMap)
    .filter(({ path }) => !manifests.some(([one = '']) => resolve(one) === resolve(dirname(path))))
    .map(({ path }) => [path])
  const flags = [...manifests, ...added, ...schemas].flatMap(([path = '', ...more]) => [
    '--manifests',
    // Otherwise a path such as `env=prod` would be read as NAME=PATH.
    /^[^/]*=/.test(path) ? `./${path}` : path,
    ...more,
  ])
  return `${isPiped ? `${command} | ` : ''}npx zonefall run ${flags.map(shellWord).join(' ')}`
}

/** Why `plan` and `run` refuse the manifests of that command, on any target. They ask the same code. */
export function obstacleToRun(objects: readonly ManifestObject[]): string | undefined {
  try {
    refuseRemovedApis(objects)
    const inventory = inventoryOf(objects)
    const facts = recognize(inventory)
    try {
      refuseUnfit(workloadOf(inventory, facts), facts)
    } catch (error) {
      // A run gives this answer without a deployment.
      if (!evidentFailure(inventory, facts)) throw error
    }
    return undefined
  } catch (error) {
    if (!(error instanceof PreflightError)) throw error
    return [error.message, error.hint ?? []].flat().join(' ')
  }
}

/** The risk with which `plan` and `run` answer for that command at once, if its servers don't replicate. */
export function evidentRisk(
  { system, members, config, namespace, name }: DiscoveredDatabase,
  objects: () => readonly ManifestObject[],
): Risk | undefined {
  const { definition, stockImage } = system ?? {}
  if (!definition || !stockImage || members.length < 2 || config.mentions(stockImage.starts))
    return undefined
  const inventory = inventoryOf(objects())
  const servers = inventory.servers.filter(
    ({ memberOf, one }) =>
      memberOf?.name === name && (one.object.metadata.namespace || namespace) === namespace,
  )
  const { cause } = evidentFailure({ ...inventory, servers }, definition) ?? {}
  if (cause?.id !== NO_REPLICATION.id) return undefined
  return riskOf(NO_REPLICATION, { ...cause, effect: 'outage' })
}

/**
 * The plain files and folders with what belongs to the database. The paths that the user named count whole, unless
 * they hold a rival. Its own folder counts without the files of workloads that have nothing to do with it.
 */
function neededPaths(
  { args, command, paths = [], objects }: Source,
  database: DiscoveredDatabase,
  all: readonly DiscoveredDatabase[],
): { paths: SourcePath[]; lostJob?: ManifestObject | undefined } {
  if (args || command !== undefined || paths.length === 0) return { paths: [] }
  const { parts, proxies, system } = database
  const workloads = [...parts, ...proxies]
  const inPaths = paths.flatMap((path) => path.objects)
  const origins = new Set(inPaths.map(({ origin }) => origin))
  const borrowed = objects.filter(({ origin }) => !origins.has(origin))
  const belongings = belongingsOf(database, [...inPaths, ...borrowed])
  // A run takes a cache or a store for elections as a companion, but can't choose between two databases.
  const rivals = all
    .filter((other) => other !== database && other.system)
    .filter((other) => other.system === system || isCompanion(database) || !isCompanion(other))
    .flatMap((other) => other.parts)
  const isNeeded = (path: SourcePath): boolean =>
    path.objects.some((one) => belongings.has(one)) &&
    (holdsAny(path, workloads) || !holdsAny(path, rivals))
  const hasPods = (file: SourcePath): boolean =>
    holdsAny(file, rivals) || file.objects.some(({ object }) => WITH_PODS.test(object.kind ?? ''))
  // Its operator may be among the other workloads of its folder.
  const needsOperator = parts.some(({ kind }) => !WITH_PODS.test(kind))
  let talking: ReadonlySet<string> | undefined
  const isStranger = (one: ManifestObject): boolean =>
    WITH_PODS.test(one.object.kind ?? '') &&
    !belongings.has(one) &&
    !(talking ??= workloadsTalkingTo(database)).has(
      `${one.object.kind}/${one.object.metadata.name}`,
    )
  const narrow = (path: SourcePath): SourcePath[] => {
    const isOwn = holdsAny(path, workloads)
    const isWhole = path.isNamed || (isOwn && (needsOperator || !path.objects.some(isStranger)))
    if (isWhole && !holdsAny(path, rivals)) return [path]
    if (!path.objects.some((one) => belongings.has(one))) return []
    const files = path.isPlainFolder ? filesOf(path.objects) : [path]
    const isKept = (file: SourcePath): boolean =>
      holdsAny(path, rivals) ? !hasPods(file) : !file.objects.some(isStranger)
    const needed = files.filter((file) => isNeeded(file) || (isOwn && isKept(file)))
    return needed.length === files.length ? [path] : needed
  }
  const needed = [...paths.flatMap(narrow), ...filesOf(borrowed).filter(isNeeded)]
  const lostJob = [...belongings].find(
    (one) => one.object.kind === 'Job' && !needed.some((path) => path.objects.includes(one)),
  )
  return {
    paths: needed.flatMap((path) => (path.hasSkippedFile ? filesOf(path.objects) : path)),
    lostJob,
  }
}

function isCompanion({ system }: DiscoveredDatabase): boolean {
  return system?.precedence === 'last' || system?.products.every((one) => one.isAuxiliary) === true
}

function holdsAny({ objects }: SourcePath, parts: readonly Part[]): boolean {
  return objects.some(({ object: { kind, metadata } }) =>
    parts.some(
      (part) =>
        part.kind === kind &&
        part.name === metadata.name &&
        part.shared.namespace === metadata.namespace,
    ),
  )
}
