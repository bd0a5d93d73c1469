import type { V1Pod } from '@kubernetes/client-node'
import { OPERATION_DEADLINE_MS, type OperationAccess } from '../../traffic/driver/client/access.ts'
import { helperPods } from '../../discovery/existing/pod-ports.ts'
import { PROXY_IMAGE } from '../../cluster/manifests/workload/database-sets.ts'
import type { DatabaseAccess } from '../../base/model/database-access.ts'
import type { Driver } from '../../base/model/driver.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import { chooseEntrances, type ChosenEntrances } from '../sql-zones/choose-entrances.ts'
import { entranceRisks } from '../sql-zones/entrance-risks.ts'
import { type Entrance, isBehind, serviceHost } from '../sql-zones/entrances.ts'
import { routeConditions } from '../sql-zones/route-conditions.ts'
import { LATEST_SHARE } from '../sql/load-schema.ts'
import { addressesOf, helperAddresses, type Layout, nameOf } from './layout.ts'

/** How a database's clients can find its servers without a Service for writes. */
export interface ServerLookup {
  readonly driver?: Pick<Driver, 'shared' | 'locate'>
  readonly helpers?: Readonly<Record<string, number>>
  /** For clients that take one host, and no list: a headless Service or a pod. Empty if there is none. */
  readonly fallbackHost?: string | undefined
}

export type Choice = ChosenEntrances & Pick<ServerLookup, 'fallbackHost'>

/** How an application reaches the database, and what that means for the answer. */
export interface Route extends Pick<ZoneTest, 'addresses' | 'conditions' | 'risks'> {
  readonly access: Omit<OperationAccess, 'system' | 'dataName'>
  /** The share of the reads that go where writes go; 0 if all do. */
  readonly latestShare: number
}

/** Those that lead to the database's own pods. A proxy must have a known image and the servers' port. */
export function ownEntrances(
  { port, servers, others }: Layout,
  all: readonly Entrance[],
): Entrance[] {
  const proxies = others.filter(({ spec }) => PROXY_IMAGE.test(spec?.containers[0]?.image ?? ''))
  return all.flatMap((one): Entrance[] => {
    const isSelected = (pod: V1Pod): boolean => one.pods.includes(nameOf(pod))
    if (one.leadsTo === 'servers') return [one]
    if (![...servers, ...others].some(isSelected)) return []
    return [{ ...one, leadsTo: one.port === port && proxies.some(isSelected) ? 'proxy' : 'other' }]
  })
}

/**
 * Clients use the Service of the settings, else a proxy. Without these, a driver that can find the
 * servers does so. Others use a Service that leads only to `writers`, or try each server.
 *
 * @throws InconclusiveError if the settings name an unknown Service, or if there is no address
 */
export function chooseServices(
  layout: Layout,
  lookup: ServerLookup,
  { all, writers }: { readonly all: readonly Entrance[]; readonly writers: readonly string[] },
  settings: Pick<DatabaseAccess, 'writesTo' | 'readsFrom'>,
): Choice {
  const { driver, helpers = {}, fallbackHost } = lookup
  const servers = layout.servers.map((pod) => nameOf(pod))
  const { writes, untested, ...forReads } = chooseEntrances(all, { servers, writers }, settings)
  if (!writes && fallbackHost === '') {
    const problem = `No Service in ${layout.namespace} leads only to servers that take writes.`
    throw new InconclusiveError(problem, {
      hint: 'Name the Service of your applications in the setting writesTo.',
    })
  }
  const directories = directoriesOf(layout, lookup)
  const findsItself = driver?.shared === true || directories.length > 0
  const isPassedOver =
    findsItself && settings.writesTo === undefined && writes?.leadsTo === 'servers'
  const isDirectory = directories.some((name) => helpers[name] === writes?.port)
  return {
    writes: isPassedOver || isDirectory ? undefined : writes,
    ...forReads,
    untested: isPassedOver ? [writes, ...untested] : untested,
    fallbackHost,
  }
}

/** The names of the helpers that are there for `locate` to ask. */
function directoriesOf(layout: Layout, { driver, helpers = {} }: ServerLookup): string[] {
  return Object.entries(driver?.locate ? helpers : {})
    .filter(([, port]) => helperPods(layout, port).length > 0)
    .map(([name]) => name)
}

export function proxiesOf({ writes, reads }: ChosenEntrances): Entrance[] {
  return [writes, reads].flatMap((one) => (one && one.leadsTo !== 'servers' ? [one] : []))
}

/** Those of these pods that have a zone, and that the entrance selects. */
export function podsBehind(
  { zoneOf }: Layout,
  { selector }: Entrance,
  pods: readonly V1Pod[],
): V1Pod[] {
  return pods.filter((pod) => zoneOf(pod) !== '' && isBehind(selector, pod))
}

/** The clients' addresses for this choice. @param pods those of the namespace */
export function routeOf(
  layout: Layout,
  lookup: ServerLookup,
  chosen: Choice,
  pods: readonly V1Pod[],
): Route {
  const { writes, reads } = chosen
  const { namespace, port, zoneOf } = layout
  const { to, name, directory, search } = wayOfWrites(layout, lookup, chosen)
  return {
    access: {
      ...to,
      ...(reads && { readsFrom: serviceHost(reads, namespace) }),
      port: writes?.port ?? port,
      deadlineMs: OPERATION_DEADLINE_MS,
      application: { readPort: reads?.port ?? port, isProxied: proxiesOf(chosen).length > 0 },
    },
    latestShare: reads ? LATEST_SHARE : 0,
    addresses: { writes: name, reads: reads?.name ?? name },
    conditions: [...routeConditions(chosen, directory), ...(search === undefined ? [] : [search])],
    risks: entranceRisks(chosen, (entrance) =>
      podsBehind(layout, entrance, pods).map((pod) => ({ pod: nameOf(pod), zone: zoneOf(pod) })),
    ),
  }
}

interface Way {
  readonly to: Pick<OperationAccess, 'writesTo' | 'servers' | 'helpers'>
  /** As the answer names it. */
  readonly name: string
  /** The helper that clients ask for the primary. */
  readonly directory?: string
  /** A sentence, if clients look for the primary by trying. */
  readonly search?: string
}

function wayOfWrites(layout: Layout, lookup: ServerLookup, { writes, fallbackHost }: Choice): Way {
  const { namespace, port, servers } = layout
  if (writes) return { to: { writesTo: serviceHost(writes, namespace) }, name: writes.name }
  if (fallbackHost !== undefined) {
    const search = `Clients tried each address of ${fallbackHost} until a server took writes.`
    const to = { writesTo: serviceHost({ service: fallbackHost }, namespace) }
    return { to, name: fallbackHost, ...(!fallbackHost.includes('.') && { search }) }
  }
  const helpers = Object.entries(lookup.helpers ?? {}).map(
    ([name, at]) => [name, helperAddresses(layout, helperPods(layout, at), at)] as const,
  )
  const to = { servers: addressesOf(layout, servers, port), helpers: Object.fromEntries(helpers) }
  const [directory] = directoriesOf(layout, lookup)
  if (directory !== undefined)
    return { to, name: `the server that the ${directory} names`, directory }
  return {
    to,
    name: servers.map((pod) => nameOf(pod)).join(', '),
    ...(!lookup.driver?.shared && { search: 'Clients tried each server until one took writes.' }),
  }
}
