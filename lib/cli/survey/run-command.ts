import { dirname } from 'node:path'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import {
  fileOf,
  RENDERED,
  type Source,
  type SourcePath,
} from '../../cluster/manifests/repository/source.ts'
import { textsIn } from '../../cluster/manifests/without-nulls.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { refuseRemovedApis } from '../../cluster/manifests/manifests.ts'
import { evidentFailure } from '../../discovery/recognition/evident-failure.ts'
import { inventoryOf } from '../../discovery/recognition/inventory.ts'
import { recognize, refuseUnfit, workloadOf } from '../../discovery/recognition/recognize.ts'
import type { DiscoveredDatabase } from '../../discovery/topology/discover.ts'
import type { Part } from '../../discovery/topology/parts.ts'
import { NO_REPLICATION } from '../../base/model/no-replication.ts'
import type { Risk } from '../../base/model/risk.ts'
import { riskOf } from '../../discovery/rules/findings.ts'

/** The kinds that a pod refers to by name. */
const MOUNTED = /^(Secret|ConfigMap|PersistentVolumeClaim|ServiceAccount)$/

/**
 * The command that tests one database of a source.
 *
 * @param all the databases of that source
 * @param origin the place of the database's first object
 */
export function runCommand(
  { name, args, command, paths = [] }: Source,
  database: DiscoveredDatabase,
  all: readonly DiscoveredDatabase[],
  origin = '',
): string | undefined {
  if (args?.length === 0) return undefined
  if (!args && command !== undefined) return `${command} | npx zonefall run --manifests -`
  const file = fileOf(origin)
  const own = file === name || origin.startsWith(RENDERED) ? file : dirname(file)
  const needed = args ? [args] : neededPaths(paths, database, all).map((path) => path.args)
  const flags = (needed.length > 0 ? needed : [[own]]).flatMap(([path = '', ...more]) => [
    '--manifests',
    // Otherwise a path such as `env=prod` would be read as NAME=PATH.
    /^[^/]*=/.test(path) ? `./${path}` : path,
    ...more,
  ])
  return `npx zonefall run ${flags.map(shellWord).join(' ')}`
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

export function objectsToRun(
  { args, command, paths = [], objects }: Source,
  database: DiscoveredDatabase,
  all: readonly DiscoveredDatabase[],
): readonly ManifestObject[] {
  const needed = args || command !== undefined ? [] : neededPaths(paths, database, all)
  return needed.length > 0 ? needed.flatMap((path) => path.objects) : objects
}

/** Those with the database's objects. The others that the user named count too, unless they hold a rival. */
function neededPaths(
  paths: readonly SourcePath[],
  database: DiscoveredDatabase,
  all: readonly DiscoveredDatabase[],
): SourcePath[] {
  const { parts, proxies, namespace, system, around } = database
  const workloads = [...parts, ...proxies]
  const mentioned = new Set(workloads.flatMap(({ template }) => textsIn(template.spec)))
  const services = new Set(
    workloads
      .flatMap(({ members }) => members.flatMap(({ pod }) => (pod ? around.servicesOf(pod) : [])))
      .map(({ metadata }) => metadata?.name),
  )
  const isUsed = ({ object: { kind = '', metadata } }: ManifestObject): boolean =>
    metadata.namespace === namespace &&
    (kind === 'Service'
      ? services.has(metadata.name)
      : MOUNTED.test(kind) && mentioned.has(metadata.name))
  // A run takes a cache or a store for elections as a companion, but can't choose between two databases.
  const rivals = all
    .filter((other) => other !== database && other.system)
    .filter((other) => other.system === system || isCompanion(database) || !isCompanion(other))
    .flatMap((other) => other.parts)
  return paths.filter(
    (path) =>
      holdsAny(path, workloads) ||
      (!holdsAny(path, rivals) && (path.isNamed || path.objects.some(isUsed))),
  )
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
