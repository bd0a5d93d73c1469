/** The Services that reach one pod by its host name, and not by a selector. */
import type { V1Service } from '@kubernetes/client-node'
import { guessed } from '../../base/model/fact.ts'
import type { Advice, Endpoint } from '../../base/model/topology.ts'
import { resolved } from '../server-config/variables.ts'
import { haproxyRoutes } from './haproxy.ts'
import type { Member, Part } from './parts.ts'
import { pinningOf } from './pinned-service.ts'
import type { ProxyRoute } from './pitfalls.ts'
import { placedPod } from './quorum.ts'
import type { Subject } from './rule.ts'

type Found = Pick<
  Subject,
  'namespace' | 'servers' | 'electable' | 'proxies' | 'pitfalls' | 'around'
>

interface Pin {
  readonly service: V1Service
  readonly server: Member
  readonly advice?: Advice
}

/** ExternalName Services, and those of proxies, that lead clients to only one of several servers. */
export function pinnedRoutesOf(database: Found): Endpoint[] {
  const { namespace, servers, around } = database
  if (servers.length < 2) return []
  const aliases = around.aliasesIn(namespace).flatMap((service): Pin[] => {
    const server = onlyServer([service.spec?.externalName ?? ''], database)
    return server ? [{ service, server }] : []
  })
  return [...aliases, ...pinsOfProxies(database)].map(({ service, server, advice }) => {
    const name = service.metadata?.name ?? ''
    const object = `Service/${namespace}/${name}`
    return { service: name, pods: [placedPod(server)], isPinned: true, object, advice }
  })
}

function pinsOfProxies(database: Found): Pin[] {
  const { proxies, pitfalls, around } = database
  const links = proxies.flatMap((proxy) => {
    const config = around.configOf(proxy)
    const variables = config.pods.flatMap((pod) => pod.variables)
    const valuesOf = (host: string): string[] =>
      resolved(guessed(host), variables).flatMap(({ value }) => value.split(','))
    const routes = [
      ...haproxyRoutes(config.text, pitfalls?.primaryCheck),
      ...(pitfalls?.proxyRoutes?.(config) ?? []),
    ]
      .filter(({ hosts }) => hosts.length > 0)
      .map((route) => ({ ...route, hosts: route.hosts.flatMap(valuesOf) }))
    const services = routes.length > 0 ? around.servicesOf(proxy.members[0]?.pod ?? {}) : []
    return services.map((service) => ({ service, pin: pinOf(service, proxy, routes, database) }))
  })
  // The workloads behind one Service may each lead to another server.
  return [...Map.groupBy(links, ({ service }) => service).values()].flatMap(([first, ...others]) =>
    first?.pin && others.every(({ pin }) => pin?.server === first.pin?.server) ? [first.pin] : [],
  )
}

function pinOf(
  service: V1Service,
  proxy: Part,
  routes: readonly ProxyRoute[],
  database: Found,
): Pin | undefined {
  const { servers, electable } = database
  const pinned = Map.groupBy(routes, ({ hosts }) => onlyServer(hosts, database))
  // Beside a route to several servers, one for each server is no address for applications.
  const usual = Number(pinned.has(undefined) && servers.every((one) => pinned.has(one)))
  for (const [server, own] of pinned) {
    const offered = own.filter((one) => isOffered(one, service))
    const route = offered.find(({ why }) => why !== undefined) ?? offered[0]
    if (!server || !route || (own.length <= usual && route.why === undefined)) continue
    // A server that never leads, such as one for reports, may have a route of its own.
    if (pinned.size > 1 && !electable.includes(server)) continue
    const reason =
      route.why === undefined
        ? `The proxy ${proxy.name} sends the clients of ${route.name} only to ${server.name}. Without the zone of that pod, they reach nobody.`
        : `The proxy ${proxy.name} sends clients of ${route.name} to ${server.name}. ${route.why}`
    return { service, server, advice: { reason, fix: route.fix } }
  }
  return undefined
}

/** A port that has only a name may be any port. */
function isOffered({ ports }: ProxyRoute, { spec }: V1Service): boolean {
  const targets = (spec?.ports ?? []).map(({ port, targetPort = port }) => targetPort)
  if (!ports || targets.length === 0 || spec?.clusterIP === 'None') return true
  return targets.some((target) => typeof target !== 'number' || ports.includes(target))
}

function onlyServer(hosts: readonly string[], database: Found): Member | undefined {
  const [only, ...others] = new Set(hosts.map((host) => serverAt(host, database)))
  return others.length === 0 ? only : undefined
}

/** The host is `POD.SERVICE.NAMESPACE.svc`, or `SERVICE.NAMESPACE.svc` with a Service for one pod. */
function serverAt(host: string, { namespace, servers, around }: Found): Member | undefined {
  const [first, second, third] = host.split('.')
  // A variable in that place is usually the pod's own namespace.
  const isHere = (label = namespace): boolean => label === namespace || label.startsWith('$')
  const byName = servers.find(({ name }) => name === first)
  if (byName && second !== undefined && isHere(third)) return byName
  if (!isHere(second)) return undefined
  return servers.find(
    ({ pod }) =>
      pod &&
      around
        .servicesOf(pod)
        .some((one) => one.metadata?.name === first && pinningOf(one) === 'pinned'),
  )
}
