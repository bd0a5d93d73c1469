/** The Services that reach one pod by its host name, and not by a selector. */
import type { Endpoint } from '../model/topology.ts'
import type { Part } from './parts.ts'
import { placedPod } from './quorum.ts'
import type { Subject } from './rule.ts'

type Found = Pick<Subject, 'namespace' | 'servers' | 'proxies' | 'pitfalls' | 'around'>

const HAPROXY_SERVER = /^\s*server\s+\S+\s+([^\s:]+)/gm

/** ExternalName Services, and those of proxies, whose only host is one of several servers. */
export function pinnedRoutesOf(database: Found): Endpoint[] {
  const { namespace, servers, proxies, around } = database
  if (servers.length < 2) return []
  const routes = [
    ...around
      .aliasesIn(namespace)
      .map((service) => ({ service, hosts: [service.spec?.externalName ?? ''] })),
    ...proxies.flatMap((proxy) =>
      around
        .servicesOf(proxy.members[0]?.pod ?? {})
        .map((service) => ({ service, hosts: hostsBehind(proxy, database) })),
    ),
  ]
  // The workloads behind one Service may each lead to another server.
  const byName = Map.groupBy(routes, ({ service }) => service.metadata?.name ?? '')
  return [...byName].flatMap(([service, own]) => {
    const names = new Set(own.flatMap(({ hosts }) => hosts).map((host) => podOf(host, namespace)))
    const server = names.size === 1 ? servers.find(({ name }) => names.has(name)) : undefined
    if (!server) return []
    const object = `Service/${namespace}/${service}`
    return [{ service, pods: [placedPod(server)], isPinned: true, object }]
  })
}

function hostsBehind(proxy: Part, { pitfalls, around }: Found): string[] {
  const config = around.configOf(proxy)
  return [
    ...Array.from(config.text.matchAll(HAPROXY_SERVER), ([, host = '']) => host),
    ...(pitfalls?.proxyHosts?.(config) ?? []),
  ]
}

/** A pod of a StatefulSet has the host name `POD.SERVICE.NAMESPACE.svc`. */
function podOf(host: string, namespace: string): string | undefined {
  const [pod, service, space = namespace] = host.split('.')
  return service !== undefined && space === namespace ? pod : undefined
}
