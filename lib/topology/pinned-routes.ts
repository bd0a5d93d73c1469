/** The Services that reach one pod by its host name, and not by a selector. */
import type { V1Service } from '@kubernetes/client-node'
import type { Advice, Endpoint } from '../model/topology.ts'
import { haproxyRoutes } from './haproxy.ts'
import type { Member, Part } from './parts.ts'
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
    const routes = [
      ...haproxyRoutes(config.text),
      ...(pitfalls?.proxyRoutes?.(config) ?? []),
    ].filter(({ hosts }) => hosts.length > 0)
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
    const route = own.find((one) => isOffered(one, service))
    if (!server || !route || own.length <= usual) continue
    // A server that never leads, such as one for reports, may have a route of its own.
    if (pinned.size > 1 && !electable.includes(server)) continue
    const reason = `The proxy ${proxy.name} sends the clients of ${route.name} only to ${server.name}. Without the zone of that pod, they reach nobody.`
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

function onlyServer(hosts: readonly string[], { namespace, servers }: Found): Member | undefined {
  const names = new Set(hosts.map((host) => podOf(host, namespace)))
  return names.size === 1 ? servers.find(({ name }) => names.has(name)) : undefined
}

/** A pod of a StatefulSet has the host name `POD.SERVICE.NAMESPACE.svc`. */
function podOf(host: string, namespace: string): string | undefined {
  const [pod, service, space = namespace] = host.split('.')
  return service !== undefined && space === namespace ? pod : undefined
}
