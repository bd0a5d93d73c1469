/** Collects what the readers have assumed or left out for one database. `assessSubjects` decides what follows. */
import { listAt, recordAt, textAt, textsAt, valueAt } from '../../base/std/fields.ts'
import { isSops } from '../../cluster/manifests/read/encrypted.ts'
import {
  fileOf,
  type LeftOut,
  type Source,
  type SourceObject,
  type Unapplied,
  type Variable,
} from '../../cluster/manifests/repository/source.ts'
import { textsIn } from '../../cluster/manifests/without-nulls.ts'
import { isDatabaseKind } from '../../discovery/topology/catalog.ts'
import type { DiscoveredDatabase } from '../../discovery/topology/discover.ts'
import {
  knownPools,
  mayBeNarrow,
  narrowPoolsOf,
  poolsOf,
  selectionOf,
  selectsNodes,
  zonesOfPool,
} from '../../discovery/topology/known-pools.ts'
import { zonesOf } from '../../discovery/topology/node-index.ts'
import type { KnownPool } from '../../discovery/topology/pool.ts'
import type { ClusterView } from '../../discovery/topology/read-cluster.ts'

/** No rule reads these. */
const WITHOUT_EFFECT = /^metadata\.name(space)?$|\.resources\./
/** Where an operator sends its backups doesn't change its servers. */
const OF_BACKUPS = /^spec\.backup\./

/** @param objects its workloads, and the ConfigMaps that they name */
export function unappliedOf(
  source: Source,
  leftOut: readonly LeftOut[],
  objects: readonly SourceObject[],
): Unapplied[] {
  const variables = objects
    .flatMap((one) => one.variables ?? [])
    .filter(({ field }) => !OF_BACKUPS.test(field))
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
 * The pools that other sources define. If those of one name differ in their zones, they are for different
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

/** Those of these pools that a database selects. */
export function selectedPools(
  { members }: DiscoveredDatabase,
  pools: readonly KnownPool[],
): KnownPool[] {
  return [...new Set(members.flatMap(({ template }) => poolsOf(template, pools).flat()))]
}

/** @param definers the files and objects that define nodes, and that were not read as pools */
export function unappliedNodes(
  database: DiscoveredDatabase,
  { pools, disputed }: Readonly<Record<'pools' | 'disputed', readonly KnownPool[]>>,
  definers: readonly string[],
): Unapplied[] {
  const templates = [...new Set(database.members.map(({ template }) => template))]
  const [rival] = selectedPools(database, disputed).filter(mayBeNarrow)
  const [narrow] = templates.flatMap((one) => narrowPoolsOf(one, pools))
  const chosen = templates.map((one) => poolsOf(one, pools).flat())
  const unmatched = templates.find((one, at) => selectsNodes(one) && chosen[at]?.length === 0)
  const hasZones = chosen.every((some) => some.length > 0 && some.every(zonesOfPool))
  const doubts: [origin: string | false | undefined, text: string, wasRead?: true][] = [
    [
      rival?.origin,
      `limits the zones of the pool ${rival?.name}, but the repository has another pool of that name. Name the right one and the database, each with -f`,
      true,
    ],
    [
      narrow?.origin,
      `defines the pool ${narrow?.name}, and the nodes that its pods may get are in fewer than three zones. It needs three zones and at least three nodes. If it runs elsewhere, --exclude that file`,
      true,
    ],
    [
      unmatched && pools[0]?.origin,
      `defines nodes, but none for pods that select ${unmatched && selectionOf(unmatched)}. Check that label and the pools' taints, or survey the cluster where it runs`,
    ],
    [
      !hasZones && definers[0],
      'defines nodes, and their zones were not applied. Survey the cluster, or vouch for three zones in the annotation zonefall.io/accept-unread',
    ],
  ]
  return doubts.flatMap(([origin, text, wasRead]) =>
    origin
      ? { path: fileOf(origin), reason: `${origin} ${text}.`, ...(wasRead && { wasRead }) }
      : [],
  )
}

/** Whether it is the snapshot of a cluster with fewer than three zones. */
export function hasFewZones({ isPlanned, nodes }: ClusterView): boolean {
  return !isPlanned && zonesOf(nodes).length < 3
}

/** A volume that is tied to some nodes, or a class whose volumes may be in fewer than three zones. */
export function limitsVolumes({ object }: SourceObject): boolean {
  if (object.kind === 'PersistentVolume') return valueAt(object, 'spec.nodeAffinity') !== undefined
  if (object.kind !== 'StorageClass') return false
  const zones = listAt(object, 'allowedTopologies')
    .flatMap((term) => listAt(term, 'matchLabelExpressions'))
    .flatMap((one) => textsAt(one, 'values'))
  return zones.length > 0 && new Set(zones).size < 3
}

/** The first of such volumes and classes in other sources that a database may use. */
export function unappliedVolumes(
  { objects: own }: Source,
  { members }: DiscoveredDatabase,
  objects: readonly SourceObject[],
  limiting: readonly SourceObject[],
): Unapplied[] {
  if (limiting.length === 0) return []
  const ids = new Set(own.map(({ object }) => `${object.kind} ${object.metadata.name}`))
  const claims = own.filter(({ object }) => object.kind === 'PersistentVolumeClaim')
  const used = [
    ...[...objects, ...claims].map(({ object }) => valueAt(object, 'spec')),
    members.map(({ pod }) => pod?.spec?.volumes),
  ]
  const text = JSON.stringify(used)
  const mayUse = ({ object }: SourceObject): boolean =>
    ['metadata.name', 'spec.claimRef.name', 'spec.storageClassName']
      .flatMap((field) => textAt(object, field) ?? [])
      .some((name) => text.includes(JSON.stringify(name))) ||
    (object.metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true' &&
      !text.includes('"storageClass'))
  return limiting
    .filter((one) => !ids.has(`${one.object.kind} ${one.object.metadata.name}`) && mayUse(one))
    .slice(0, 1)
    .map(({ object, origin }) => ({
      path: fileOf(origin),
      reason: `${origin} limits the zones of the ${object.kind} ${object.metadata.name}, which is deployed apart from the database. Name both, each with -f.`,
      wasRead: true,
    }))
}

/** No rule needs what a Secret with such a name or path holds. */
const CREDENTIALS =
  /tls|ssl|cert|\bca\b|key|pass|cred|auth|token|user|login|secret|\.(crt|pem)|_(db|database)$/i
const SETTINGS_FILE = /\.(cnf|conf|cfg|ini|properties|ya?ml|xml|sh)( |$)/

/** The fields of volumes and variables that name an object. One key of a Secret is left to the rule that reads its variable. */
const REFERENCES = Object.entries({
  ConfigMap: ['configMap.name', 'configMapRef.name', 'valueFrom.configMapKeyRef.name'],
  PersistentVolumeClaim: ['persistentVolumeClaim.claimName'],
  Secret: ['secret.secretName', 'secret.name', 'secretRef.name'],
}).flatMap(([kind, fields]) => fields.map((field) => ({ kind, field })))

/** The objects that the servers' pods name, and that the source lacks. The settings in a Secret are never read. */
export function unseenObjects({ objects }: Source, { parts }: DiscoveredDatabase): Unapplied[] {
  // An operator makes the objects that its pods name.
  const specs = parts.flatMap(({ kind, template }) => (isDatabaseKind(kind) ? [] : template.spec))
  const containers = specs.flatMap((spec) =>
    [spec?.initContainers ?? [], spec?.containers ?? []].flat(),
  )
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts)
  const users = [
    ...specs.flatMap((spec) => spec?.volumes ?? []).flatMap((one) => one.projected?.sources ?? one),
    ...containers.flatMap(({ env = [], envFrom = [] }) => [env, envFrom].flat()),
  ]
  const lackOf = (user: object, kind: string, name?: string): string | undefined => {
    if (name === undefined || name === 'kube-root-ca.crt') return undefined
    const found = objects.find(
      ({ object }) => object.kind?.endsWith(kind) && object.metadata.name === name,
    )
    const lack = found ? undefined : `the ${kind} ${name}, which is not among its manifests`
    if (kind !== 'Secret') return lack
    const keys = ['data', 'stringData'].flatMap((one) => Object.keys(recordAt(found?.object, one)))
    const words = textsIn([
      user,
      keys,
      mounts.filter((one) => one.name === textAt(user, 'name')),
    ]).join(' ')
    const hasSettings = SETTINGS_FILE.test(words) || keys.some((key) => !CREDENTIALS.test(key))
    if (hasSettings) return `the Secret ${name}, whose settings were not read`
    return CREDENTIALS.test(words) ? undefined : lack
  }
  const lacks = users.flatMap((user) =>
    REFERENCES.flatMap(({ kind, field }) => lackOf(user, kind, textAt(user, field)) ?? []),
  )
  return [...new Set(lacks)].map((what) => ({ reason: `Its pods use ${what}.` }))
}

/** The defaults of variables in a database's schema files. */
export function defaultsInSchemas({ schemas = [] }: DiscoveredDatabase): Variable[] {
  const text = schemas.flatMap(({ statements }) => statements).join('\n')
  const found = Array.from(
    text.matchAll(/\$\{(\w+):?[-=]([^{}]*)\}/g),
    ([, name = '', assumed = '']) => ({ name, assumed, field: '' }),
  )
  return [...new Map(found.map((one) => [one.name, one])).values()]
}
