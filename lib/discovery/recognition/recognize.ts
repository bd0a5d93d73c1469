import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { imagesIn } from '../../cluster/manifests/transform/pulls.ts'
import { findWorkload, setNames, type Workload } from '../../cluster/manifests/workload/workload.ts'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { imageOf } from '../server-config/pod-config.ts'
import { ownFile } from '../../base/std/installation.ts'
import { prefer } from '../../base/std/prefer.ts'
import { allSystems, resourceOf } from '../topology/catalog.ts'
import type { Inventory, Server } from './inventory.ts'
import { allDatabases, systemOf } from './known-databases.ts'
import { manifestText } from './manifest-text.ts'
import { type ForeignOperator, missingOperator } from './operators.ts'
import { withOperatorsWork } from './operators-work.ts'
import { type Product, productOf } from './products.ts'
import { serversOf } from './servers.ts'

/** Whether an operator makes the database's pods from this object, in a way that zonefall can foresee. */
export function isForOperator({ object }: ManifestObject): boolean {
  return resourceOf(object)?.makesServers ?? false
}

/** What the lab must have for manifests: their images, and the databases with an operator. */
export function neededOnLab(objects: readonly ManifestObject[]): string[] {
  const kinds = new Set(objects.filter(isForOperator).map(({ object }) => resourceOf(object)))
  const operator = allSystems()
    .filter(({ operators = [] }) =>
      operators.some((one) => one.resources?.some((own) => kinds.has(own))),
    )
    .map(({ name }) => name)
  return [
    ...imagesIn(objects),
    ...operator,
    ...poolerImages(objects).map((image) => imageOf({ image })),
  ]
}

/** The images that operators give to poolers that name none, without their tags. */
export function poolerImages(objects: readonly ManifestObject[]): string[] {
  return [
    ...new Set(
      objects.flatMap((one) => resourceOf(one.object)?.defaultImages?.(imagesIn([one])) ?? []),
    ),
  ]
}

/**
 * The workload of the database that `discover` finds in manifests; see `findWorkload`.
 *
 * @throws PreflightError, also for the object of an operator whose pods can't be foreseen, and for a
 *   product that only looks like the right one
 */
export function workloadOf(
  { objects, servers: all, operator }: Inventory,
  facts: Pick<DatabaseFacts, 'port' | 'title'>,
  defaultNamespace?: string,
): Workload {
  if (operator) throw missingOperator(operator, 'cluster')
  const servers = serversOf(all, facts).filter(({ one }) => one.object.kind === 'StatefulSet')
  const lookalike = all.find(({ product, database }) => product?.looksLike && !database)
  if (servers.length === 0 && lookalike?.product) throw noDriver(lookalike.one, lookalike.product)
  const shown = withOperatorsWork(objects)
  const others = shown.filter(({ object }) => object.kind !== 'StatefulSet')
  const own = servers.length === 0 ? shown : [...servers.map(({ one }) => one), ...others]
  const system = allSystems().find(({ definition }) => definition?.title === facts.title)
  const databases = new Set(servers.flatMap(({ memberOf }) => memberOf ?? []))
  const isJoined = databases.size === 1 && servers.every(({ memberOf }) => memberOf)
  const found = findWorkload(own, facts.port, defaultNamespace, {
    mayLackVolumes: !system?.needsVolumes,
    mayHaveOwnServices: isJoined && !system?.needsOneService,
  })
  // The trial asks the servers whether the replicas follow the primary that they name.
  if (databases.size > 1 && !found.isLed) {
    const names = [...databases].map(({ name }) => name).join(', ')
    throw new PreflightError(
      `The manifests have ${databases.size} databases of ${facts.title}: ${names}.`,
      {
        hint: 'A run tests one. Name its files alone. npx zonefall survey -f PATH shows which pods belong to each.',
      },
    )
  }
  const owner = objects.find(
    (one) => isForOperator(one) && one.object.metadata.name === found.sets[0].statefulSet,
  )
  return { ...found, owner: owner?.object.kind ?? found.owner }
}

/**
 * Recognizes the database in manifests by the name of its image, by its port, or by the kind of its
 * operator's object. A cache beside it doesn't count.
 *
 * @param setup the name that the user gave them, if any
 * @throws PreflightError if the manifests fit no database, or several
 */
export function recognize({ servers: all, operator }: Inventory, setup?: string): DatabaseFacts {
  if (operator) return databaseOfOperator(operator, setup)
  const wishes: readonly ((server: Server) => boolean)[] = [
    ({ product, database }) => !(product ?? productOf(database?.name ?? ''))?.isAuxiliary,
    ({ database }) => database !== undefined,
    ({ one }) => one.object.kind === 'StatefulSet',
    ({ database, ports }) => ports.includes(database?.port ?? 0),
    ({ product }) => product?.system.precedence !== 'last',
    ({ database }) => database !== undefined && systemOf(database)?.precedence === 'first',
  ]
  const known: readonly Server[] = all.filter(({ product, database }) => product ?? database)
  const servers = wishes.reduce((left, wish) => prefer(left, wish), known)
  const found = [...new Set(servers.flatMap(({ database }) => database ?? []))]
  if (found.length > 1) {
    const titles = found.map(({ title }) => title).join(', ')
    throw new PreflightError(`The manifests have several databases: ${titles}.`, {
      hint: `Name the one to test: ${howToName(found, setup)}`,
    })
  }
  if (found[0]) return found[0]
  if (servers[0]?.product) throw noDriver(servers[0].one, servers[0].product)
  const images = listOf(all.flatMap(({ container }) => container.image ?? []))
  const ports = listOf(all.flatMap((server) => server.ports))
  throw unrecognized(`Images: ${images}. Ports: ${ports}.`, setup)
}

/** The setup whose scenarios test manifests that were given without a name. */
export function setupFor(objects: readonly ManifestObject[], facts: DatabaseFacts): string {
  const fitting = systemOf(facts)?.setupOf?.({
    text: manifestText(objects),
    images: imagesIn(objects),
    hasOwnOperator: objects.some(isForOperator),
  })
  return fitting ?? facts.name
}

function databaseOfOperator(
  { one, product: name }: ForeignOperator,
  setup?: string,
): DatabaseFacts {
  const names = [name ?? '', ...imagesIn([one])]
  const [product] = names.flatMap((image) => productOf(image) ?? [])
  const wanted = [product?.engine, product?.title.toLowerCase(), name]
  const database = allDatabases().find((facts) => wanted.includes(facts.name))
  if (database) return database
  if (product) throw noDriver(one, product)
  const { kind, metadata, apiVersion } = one.object
  throw unrecognized(`${kind} ${metadata.name} (${apiVersion}) is for an unknown operator.`, setup)
}

const WITHOUT_DRIVER =
  'To find its risks without a run: npx zonefall survey -f PATH, or --context NAME'

function noDriver({ object, origin }: ManifestObject, product: Product): PreflightError {
  const { title, looksLike } = product
  const what = looksLike === undefined ? title : `${title}, not ${looksLike}`
  return new PreflightError(
    `${origin}: ${object.kind} ${object.metadata.name} is ${what}. zonefall has no built-in driver for it.`,
    {
      hint: `You can write one. See ${ownFile('docs/guides/add-a-database.md')}. ${WITHOUT_DRIVER}`,
    },
  )
}

function unrecognized(seen: string, setup: string | undefined): PreflightError {
  const all = allDatabases()
  const known = all.map(({ title, port }) => `${title} (port ${port})`).join(', ')
  return new PreflightError(`zonefall can't recognize the database in the manifests. ${seen}`, {
    hint: `It supports ${known}. If the manifests are for one of these, name it: ${howToName(all, setup)}. Others need a driver: ${ownFile('docs/guides/add-a-database.md')}.`,
  })
}

function howToName(databases: readonly DatabaseFacts[], setup: string | undefined): string {
  return setup === undefined
    ? `--manifests ${databases.map(({ name }) => `${name}=PATH`).join(' or ')}`
    : `set databases.${setup}.database to ${databases.map(({ name }) => name).join(' or ')}`
}

function listOf(items: readonly (string | number)[]): string {
  return [...new Set(items)].join(', ') || 'none'
}

/** @throws PreflightError when there are not enough pods for any scenario */
export function refuseUnfit(
  workload: Pick<Workload, 'sets' | 'replicas'>,
  { title, fewestReplicas: { count, why } }: DatabaseFacts,
): void {
  const { replicas } = workload
  if (replicas >= count) return
  const asked =
    replicas === 1 ? 'one replica, which is the default of spec.replicas,' : `${replicas} replicas,`
  throw new PreflightError(`${title} has ${asked} but ${why}.`, {
    hint: `Give ${setNames(workload)} at least ${count} replicas, and set up replication between them.`,
  })
}
