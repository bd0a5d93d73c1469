import type { V1EndpointSlice, V1Service } from '@kubernetes/client-node'
import { prefer } from '../../base/std/prefer.ts'
import { PROXY_IMAGE } from '../../cluster/manifests/workload/database-sets.ts'
import { isSubset } from '../../cluster/manifests/workload/selectors.ts'
import type { Part } from '../topology/parts.ts'
import { ROLE_VALUE } from '../topology/settings.ts'
import { fullName, podsIn } from './candidates.ts'
import type { Candidate } from './candidate.ts'
import { needsSetting } from './choices.ts'
import { isKin } from './kinship.ts'
import type { Search } from './search.ts'

export interface FoundServices {
  /** Those that lead to the servers themselves. */
  readonly direct: readonly V1Service[]
  /** The names of all that clients may use. */
  readonly names: readonly string[]
  readonly proxies: readonly Part[]
}

/** What else the namespace has. */
interface Neighbours {
  readonly slices: readonly V1EndpointSlice[]
  readonly others: readonly Candidate[]
}

const FOR_READS = /-(r|ro|read(s|ers?|only)?|repl(icas?)?|secondary|standbys?)$/

const serviceOf = ({ metadata }: V1EndpointSlice): string | undefined =>
  metadata?.labels?.['kubernetes.io/service-name']
const nameOf = ({ metadata }: V1Service): string => metadata?.name ?? ''

/**
 * The Services and proxies that certainly lead to this database. Through any other, the clients
 * would test a database that the user didn't name.
 *
 * @throws PreflightError if it is unclear which one applications write to
 */
export async function findServices(search: Search, neighbours: Neighbours): Promise<FoundServices> {
  const { candidate, around, given, setup } = search
  const all = around.view.services ?? []
  const leadingTo = (parts: readonly Part[]): V1Service[] =>
    servicesTo(parts, search, neighbours.slices)
  const leadsTo = async (proxy: Part, database: Candidate): Promise<boolean> =>
    isKin(database, proxy.template.metadata ?? {}, proxy.madeFor) ||
    namesHost(
      await search.holders.configurationOf(proxy.template),
      leadingTo(database.servers).map(nameOf),
      database.namespace,
    )
  const foreign = new Set(neighbours.others.flatMap(({ servers }) => leadingTo(servers)))
  const proxies: Part[] = []
  const unclear: Part[] = []
  // HAProxy may listen at any port, so only its configuration shows what it is for.
  const general = around.workloads.filter(
    (part) =>
      !candidate.servers.includes(part) &&
      PROXY_IMAGE.test(part.template.spec?.containers[0]?.image ?? ''),
  )
  const possible = [...new Set([...candidate.proxies, ...general])]
  for (const proxy of possible.filter((one) => leadingTo([one]).length > 0)) {
    const ofOthers = await Promise.all(neighbours.others.map((other) => leadsTo(proxy, other)))
    const isOurs = await leadsTo(proxy, candidate)
    if (!isOurs && !ofOthers.includes(true) && !candidate.proxies.includes(proxy)) continue
    if (isOurs === ofOthers.includes(true)) unclear.push(proxy)
    else if (isOurs) proxies.push(proxy)
    else for (const service of leadingTo([proxy])) foreign.add(service)
  }
  const direct = leadingTo(candidate.servers).filter((service) => !foreign.has(service))
  const refusal = (problem: string, setting = 'writesTo'): Error => {
    const offered = [...leadingTo([...proxies, ...unclear]), ...direct].map(nameOf)
    const fitting = prefer(offered, (name) => setting !== 'writesTo' || !FOR_READS.test(name))
    const names = fitting.length > 0 ? fitting : ['SERVICE']
    return needsSetting(
      problem,
      setup,
      names.map((name) => `${setting}: '${name}'`),
    )
  }
  const named = (['writesTo', 'readsFrom'] as const).flatMap((setting) => {
    const [name] = given[setting]?.split(':') ?? []
    const service = all.find((one) => nameOf(one) === name)
    if (name === undefined || (service && !foreign.has(service))) return service ?? []
    const why = service ? 'leads to another database' : `is not in namespace ${candidate.namespace}`
    throw refusal(`The setting ${setting} names the Service ${name}, which ${why}.`, setting)
  })
  const forWrites = proxies.filter(({ name }) => !FOR_READS.test(name))
  if (given.writesTo === undefined) {
    const database = fullName(candidate)
    const list = (parts: readonly Part[]): string => parts.map(({ name }) => name).join(' or ')
    if (forWrites.length > 1) {
      throw refusal(`Applications may write to ${database} through ${list(forWrites)}.`)
    }
    if (unclear.length > 0) {
      throw refusal(`zonefall can't tell whether the proxy ${list(unclear)} leads to ${database}.`)
    }
    const ways = [...direct, ...leadingTo([...proxies, ...candidate.witnesses])]
    if (ways.length === 0) throw refusal(`No Service leads only to ${database}.`)
  }
  proxies.push(...unclear.filter((one) => leadingTo([one]).some((to) => named.includes(to))))
  const usable = [...direct, ...leadingTo([...proxies, ...candidate.witnesses]), ...named]
  return { direct, proxies, names: [...new Set(usable.map(nameOf))].toSorted() }
}

/** Patroni fills in a Service without a selector itself. Such a Service may lead to another one. */
function servicesTo(
  parts: readonly Part[],
  { around }: Search,
  slices: readonly V1EndpointSlice[],
): V1Service[] {
  const pods = podsIn(parts)
  const withAddress = (addresses: readonly (string | undefined)[]): V1Service[] => {
    const names = slices
      .filter(({ endpoints }) =>
        (endpoints ?? []).some((one) => one.addresses.some((ip) => addresses.includes(ip))),
      )
      .map(serviceOf)
    return (around.view.services ?? []).filter(
      (service) => !service.spec?.selector && names.includes(nameOf(service)),
    )
  }
  // Pods on the network of their node share its address.
  const ips = pods.filter(({ spec }) => !spec?.hostNetwork).map(({ status }) => status?.podIP)
  // Nobody may have the role of a Service for a moment, for example after a run that was killed.
  const busy = new Set(around.view.pods.flatMap(around.servicesOf))
  const idle = (around.view.services ?? []).filter((service) => {
    if (!service.spec?.selector) {
      const isEmpty = !slices.some(
        (one) => serviceOf(one) === nameOf(service) && one.endpoints?.length,
      )
      return (
        isEmpty &&
        service.spec?.type !== 'ExternalName' &&
        parts.some(({ name }) => name === nameOf(service))
      )
    }
    const wanted = Object.entries(service.spec.selector)
    const rest = Object.fromEntries(wanted.filter(([, value]) => !ROLE_VALUE.test(value)))
    return (
      parts.some(({ isStateful }) => isStateful) &&
      !busy.has(service) &&
      pods.some(({ metadata }) => isSubset(rest, metadata?.labels ?? {}))
    )
  })
  const first = [...pods.flatMap(around.servicesOf), ...withAddress(ips), ...idle]
  return [...new Set([...first, ...withAddress(first.map(({ spec }) => spec?.clusterIP))])]
}

/** Whether a configuration has one of these Services as a host, and not as a user or in another domain. */
function namesHost(configuration: string, services: readonly string[], namespace: string): boolean {
  return services.some((service) => {
    const host = String.raw`(?<![\w-])${service}(\.${namespace}(\.svc[\w.]*)?)?(?![\w.-])`
    const before = String.raw`(host|server|service|addr|backend)\w*["']?[ =:]+["']?([\w-]+\.)?|@`
    return new RegExp(String.raw`(${before})${host}|${host}:\d{4,5}\b(?!@)`, 'i').test(
      configuration,
    )
  })
}
