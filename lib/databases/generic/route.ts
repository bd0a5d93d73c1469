import { OPERATION_DEADLINE_MS, type OperationAccess } from '../../driver/client/access.ts'
import { PROXY_IMAGE } from '../../manifests/workload/database-sets.ts'
import type { DatabaseAccess } from '../../model/database-access.ts'
import type { Driver } from '../../model/driver.ts'
import type { ZoneTest } from '../../model/zone-trial.ts'
import { chooseEntrances, type ChosenEntrances } from '../sql-zones/choose-entrances.ts'
import { entranceRisks } from '../sql-zones/entrance-risks.ts'
import { type Entrance, entrancesOf, isBehind, serviceHost } from '../sql-zones/entrances.ts'
import { routeConditions } from '../sql-zones/route-conditions.ts'
import type { Placed } from '../../model/database-definition.ts'
import { helperPods } from '../../existing/pod-ports.ts'
import { addressesOf, helperAddresses, type Layout, nameOf } from './layout.ts'

/** How a database's clients can find its servers. */
export interface Finding {
  readonly driver: Pick<Driver, 'shared' | 'locate'>
  readonly helpers: Readonly<Record<string, number>>
}

export interface Route extends Pick<ZoneTest, 'addresses' | 'conditions' | 'risks'> {
  readonly access: Omit<OperationAccess, 'system' | 'dataName'>
}

/**
 * Clients use the Service of the settings, else a proxy. Without these, a driver that can find the
 * servers does so. Others use a Service that leads only to `writers`, or try each server.
 *
 * @throws InconclusiveError if the settings name an unknown Service
 */
export function chooseServices(
  layout: Layout,
  finding: Finding,
  writers: readonly string[],
  settings: Pick<DatabaseAccess, 'writesTo' | 'readsFrom'>,
): ChosenEntrances {
  const { services, port, others } = layout
  const servers = layout.servers.map((pod) => nameOf(pod))
  const proxies = others
    .filter(({ spec }) => PROXY_IMAGE.test(spec?.containers[0]?.image ?? ''))
    .map((pod) => nameOf(pod))
  const all = entrancesOf({ services, pods: [...layout.servers, ...others], servers, port }).map(
    (one): Entrance => {
      // One that also selects other pods may lead to another database.
      const isKnown = layout.foundServices?.includes(one.service) ?? true
      if (!isKnown) return { ...one, leadsTo: 'other' }
      if (one.leadsTo === 'servers') return one
      const isProxy = one.port === port && one.pods.some((pod) => proxies.includes(pod))
      return { ...one, leadsTo: isProxy ? 'proxy' : 'other' }
    },
  )
  const { writes, untested, ...forReads } = chooseEntrances(all, { servers, writers }, settings)
  const directories = directoriesOf(layout, finding)
  const findsItself = finding.driver.shared === true || directories.length > 0
  const isPassedOver =
    findsItself && settings.writesTo === undefined && writes?.leadsTo === 'servers'
  const isDirectory = directories.some((name) => finding.helpers[name] === writes?.port)
  return {
    writes: isPassedOver || isDirectory ? undefined : writes,
    ...forReads,
    untested: isPassedOver ? [writes, ...untested] : untested,
  }
}

/** The names of the helpers that are there for `locate` to ask. */
function directoriesOf(layout: Layout, { driver, helpers }: Finding): string[] {
  return Object.entries(driver.locate ? helpers : {})
    .filter(([, port]) => helperPods(layout, port).length > 0)
    .map(([name]) => name)
}

/** The clients' addresses for this choice, and what they mean for the answer. */
export function routeOf(layout: Layout, finding: Finding, chosen: ChosenEntrances): Route {
  const { writes, reads } = chosen
  const { namespace, port, servers, others, zoneOf } = layout
  const helpers = Object.entries(finding.helpers).map(
    ([name, at]) => [name, helperAddresses(layout, helperPods(layout, at), at)] as const,
  )
  const [directory] = directoriesOf(layout, finding)
  const found =
    directory === undefined
      ? servers.map((pod) => nameOf(pod)).join(', ')
      : `the server that the ${directory} names`
  const searches = !writes && directory === undefined && !finding.driver.shared
  const podsBehind = ({ selector }: Entrance): Placed[] =>
    [...servers, ...others]
      .filter((pod) => isBehind(selector, pod))
      .map((pod) => ({ pod: nameOf(pod), zone: zoneOf(pod) }))
  return {
    access: {
      ...(writes
        ? { writesTo: serviceHost(writes, namespace) }
        : { servers: addressesOf(layout, servers, port), helpers: Object.fromEntries(helpers) }),
      ...(reads && { readsFrom: serviceHost(reads, namespace) }),
      port: writes?.port ?? port,
      deadlineMs: OPERATION_DEADLINE_MS,
      application: {
        readPort: reads?.port ?? port,
        isProxied: [writes, reads].some((one) => one && one.leadsTo !== 'servers'),
      },
    },
    addresses: { writes: writes?.name ?? found, reads: (reads ?? writes)?.name ?? found },
    conditions: [
      ...routeConditions(chosen, writes ? undefined : directory),
      ...(searches ? ['Clients tried each server until one took writes.'] : []),
    ],
    risks: entranceRisks(chosen, podsBehind),
  }
}
