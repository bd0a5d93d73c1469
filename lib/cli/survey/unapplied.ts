/** Collects what the readers have assumed or left out for one database. `assessSubjects` decides what follows. */
import { isSops } from '../../cluster/manifests/read/encrypted.ts'
import {
  fileOf,
  type LeftOut,
  type Source,
  type SourceObject,
  type Unapplied,
} from '../../cluster/manifests/repository/source.ts'
import type { DiscoveredDatabase } from '../../discovery/topology/discover.ts'
import { type KnownPool, knownPools, poolsOf } from '../../discovery/topology/known-pools.ts'

/** No rule reads these. */
const WITHOUT_EFFECT = /^metadata\.name(space)?$|\.resources\./

/** @param objects its workloads, and the ConfigMaps that they name */
export function unappliedOf(
  source: Source,
  leftOut: readonly LeftOut[],
  objects: readonly SourceObject[],
): Unapplied[] {
  const variables = objects.flatMap((one) => one.variables ?? [])
  const inNames = new Set(
    variables.filter(({ field }) => /^metadata\.name(space)?$/.test(field)).map(({ name }) => name),
  )
  const open = new Set(
    variables
      .filter(({ name, assumed }) => assumed === null && !inNames.has(name))
      .map(({ name }) => `\${${name}}`),
  )
  const defaults = variables.filter(
    ({ assumed, field }) => assumed !== null && !WITHOUT_EFFECT.test(field),
  )
  return [
    ...(source.unapplied ?? []),
    ...leftOut.map(({ path, reason }) => ({
      path,
      reason: `An object beside it was left out. ${reason}`,
    })),
    ...objects
      .filter(({ object }) => isSops(object))
      .map(({ origin }) => ({
        path: fileOf(origin),
        reason: `${fileOf(origin)} has encrypted settings.`,
      })),
    ...(open.size === 0
      ? []
      : [{ reason: `Its settings have variables without a value: ${[...open].join(', ')}.` }]),
    ...[...new Map(defaults.map((one) => [one.name, one])).values()].flatMap(
      (one) => source.unsettled?.(one) ?? [],
    ),
  ]
}

/**
 * The NodePools that other sources define. If those of one name differ in their zones, they are for different
 * clusters, and it is unknown which one holds.
 */
export function poolsAround(
  source: Source,
  all: readonly KnownPool[],
): Record<'agreed' | 'disputed', KnownPool[]> {
  const own = new Set(all.length === 0 ? [] : knownPools(source.objects).map(({ name }) => name))
  const namesakes = [
    ...Map.groupBy(
      all.filter(({ name }) => !own.has(name)),
      ({ name }) => name,
    ).values(),
  ]
  const agree = (some: readonly KnownPool[]): boolean =>
    new Set(some.map(({ zones }) => JSON.stringify(zones))).size === 1
  return {
    agreed: namesakes.filter(agree).flatMap((some) => some.slice(0, 1)),
    disputed: namesakes.filter((some) => !agree(some)).flat(),
  }
}

/** Those of these pools that a database selects, and that may have fewer than three zones. */
export function unappliedPools(
  { members }: DiscoveredDatabase,
  disputed: readonly KnownPool[],
): Unapplied[] {
  const selected = new Set(members.flatMap(({ template }) => poolsOf(template, disputed).flat()))
  return [...selected]
    .filter(({ zones }) =>
      zones.some(({ operator, values = [] }) => operator !== 'In' || values.length < 3),
    )
    .map(({ name, origin }) => ({
      path: fileOf(origin),
      reason: `${origin} limits the zones of the NodePool ${name}, but the repository has another pool of that name. Name the right one and the database, each with -f.`,
    }))
}
