import type { ManifestObject } from '../manifests/manifest-object.ts'
import type { DatabaseFacts } from '../model/database-facts.ts'
import { prefer } from '../std/prefer.ts'
import { resourceOf } from '../topology/catalog.ts'
import { type DiscoveredDatabase, discover } from '../topology/discover.ts'
import type { Part } from '../topology/parts.ts'
import { viewOfObjects } from '../topology/view-of-objects.ts'
import { workloadRoles } from '../topology/workload-roles.ts'
import { withOperatorsWork } from './operators-work.ts'
import { type Server, serversIn } from './servers.ts'

export interface DiscoveredServer extends Server {
  /** Undefined for a workload that `survey` doesn't count, such as a Deployment without a volume. */
  readonly memberOf: DiscoveredDatabase | undefined
}

/**
 * The servers in manifests. `discover` says which database each belongs to, which have no data, and
 * which are only proxies. A name such as `db-witness` also marks a server without data, because
 * `discover` knows no roles of a user's own database.
 *
 * @throws PreflightError for a field of the wrong type
 */
export function discoverServers(objects: readonly ManifestObject[]): DiscoveredServer[] {
  const servers = serversIn(withOperatorsWork(objects))
  const databases = discover(viewOfObjects(objects).view)
  const proxies = new Set(databases.flatMap((database) => database.proxies))
  const witnesses = databases.flatMap((database) => workloadRoles(database, proxies).witnesses)
  return servers.flatMap((server) => {
    const isIn = (parts: Iterable<Part>): boolean =>
      [...parts].some((part) => isMadeOf(part, server.one, objects))
    if (isIn(proxies)) return []
    const memberOf = databases.find(({ parts }) => isIn(parts))
    return [{ ...server, memberOf, isWitness: server.isWitness || isIn(witnesses) }]
  })
}

/** The servers with the data that speak a database's protocol, one for each workload. */
export function serversOf<T extends Server>(
  all: readonly T[],
  { port, title }: Pick<DatabaseFacts, 'port' | 'title'>,
): T[] {
  const speaking = all.filter(({ database }) => database?.port === port)
  const own = prefer(speaking, ({ database }) => database?.title === title)
  const listening = prefer(own, ({ ports }) => ports.includes(port))
  const withData = prefer(listening, ({ isWitness }) => !isWitness)
  return [...Map.groupBy(withData, ({ one }) => one).values()].flatMap((containers) =>
    prefer(containers, ({ product }) => product !== undefined).slice(0, 1),
  )
}

/** A StatefulSet that is not among the objects stands for an operator's object of the same name. */
function isMadeOf(part: Part, one: ManifestObject, objects: readonly ManifestObject[]): boolean {
  const { name, namespace } = one.object.metadata
  const maker = objects.includes(one)
    ? one
    : objects.find(
        ({ object }) => resourceOf(object)?.makesServers && object.metadata.name === name,
      )
  return (
    part.kind === maker?.object.kind &&
    part.name === name &&
    (!namespace || part.shared.namespace === namespace)
  )
}
