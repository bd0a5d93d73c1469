import type { V1Pod, V1Service } from '@kubernetes/client-node'
import type { PlacedAddress } from '../../driver/client/access.ts'
import { zoneOfNode } from '../../kube/volume-affinity.ts'
import { isSubset } from '../../manifests/workload/workload-schema.ts'
import type { DatabaseContext } from '../../scenario/database-context.ts'
import type { Deployment } from '../../scenario/deployment/deployment.ts'

/** A database's own objects, as they are now. */
export interface Layout {
  readonly namespace: string
  readonly port: number
  readonly servers: readonly V1Pod[]
  /** Its proxies, sentinels and so on. */
  readonly others: readonly V1Pod[]
  readonly services: readonly V1Service[]
  /** For a database that was found in the cluster: the Services that lead to its port. */
  readonly foundServices?: readonly string[] | undefined
  readonly zoneOf: (pod: V1Pod) => string
}

export const nameOf = ({ metadata }: V1Pod | V1Service): string => metadata?.name ?? ''

/** Leaves out the pods and Services of other databases in the same namespace. */
export async function readLayout(
  { run: { cluster } }: DatabaseContext,
  deployment: Deployment,
): Promise<Layout> {
  const { namespace, port } = deployment.workload
  const lists = (deployment.found?.companions ?? [deployment.podSet]).map(({ selector }) =>
    cluster.core.listNamespacedPod({ namespace, labelSelector: selector }),
  )
  const [servers, services, nodes, ...related] = await Promise.all([
    deployment.pods(),
    cluster.core.listNamespacedService({ namespace }),
    cluster.core.listNode(),
    ...lists,
  ])
  const byName = new Map(related.flatMap(({ items }) => items).map((pod) => [nameOf(pod), pod]))
  for (const server of servers) byName.delete(nameOf(server))
  const others = [...byName.values()].filter((pod) => isLasting(pod))
  const zones = new Map(nodes.items.map((node) => [node.metadata?.name, zoneOfNode(node)]))
  return {
    namespace,
    port,
    servers,
    others,
    services: services.items.filter((service) =>
      [...servers, ...others].some((pod) => selects(service, pod)),
    ),
    foundServices: deployment.found?.services,
    zoneOf: ({ spec }) => zones.get(spec?.nodeName) ?? '',
  }
}

function isLasting({ metadata, spec, status }: V1Pod): boolean {
  const hasEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed'
  return !hasEnded && !metadata?.deletionTimestamp && (spec?.restartPolicy ?? 'Always') === 'Always'
}

function selects({ spec: { selector = {} } = {} }: V1Service, pod: V1Pod): boolean {
  return Object.keys(selector).length > 0 && isSubset(selector, pod.metadata?.labels ?? {})
}

/** The port of a Service that leads to this port of a pod. */
export function portTo(service: V1Service, pod: V1Pod, port: number): number | undefined {
  if (!selects(service, pod)) return undefined
  const names = declared(pod, port).map(({ name }) => name)
  return service.spec?.ports?.find((one) => [port, ...names].includes(one.targetPort ?? one.port))
    ?.port
}

function declared({ spec }: V1Pod, port: number): { readonly name?: string }[] {
  return [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
    .flatMap(({ ports = [] }) => ports)
    .filter(({ containerPort }) => containerPort === port)
}

/** The pods with a helper's port: those that declare it, or else those that a Service leads to. */
export function helperPods(layout: Layout, port: number): V1Pod[] {
  const pods = [...(port === layout.port ? [] : layout.servers), ...layout.others]
  const declaring = pods.filter((pod) => declared(pod, port).length > 0)
  if (declaring.length > 0) return declaring
  return pods.filter((pod) => layout.services.some((one) => portTo(one, pod, port) !== undefined))
}

/**
 * How clients reach a port of these pods, also after the pods were replaced: by their DNS names.
 * Pods without one are reached by their present addresses, and through a Service.
 */
export function addressesOf(layout: Layout, pods: readonly V1Pod[], port: number): PlacedAddress[] {
  const { namespace, services, zoneOf } = layout
  const full = (name: string): string => `${name}.${namespace}.svc.cluster.local`
  const headless = services.filter(({ spec }) => spec?.clusterIP === 'None')
  const own = pods.map((pod) => {
    const { hostname, subdomain } = pod.spec ?? {}
    const ip = pod.status?.podIP ?? ''
    const isNamed =
      hostname && headless.some((one) => nameOf(one) === subdomain && selects(one, pod))
    return { host: isNamed ? full(`${hostname}.${subdomain}`) : ip, port, ip, zone: zoneOf(pod) }
  })
  if (own.every(({ host, ip }) => host !== ip)) return own
  const shared = services.flatMap((service) => {
    const ports = pods.map((pod) => portTo(service, pod, port))
    if (ports.includes(undefined)) return []
    return headless.includes(service)
      ? [{ host: full(nameOf(service)), port }]
      : [{ host: service.spec?.clusterIP ?? '', port: ports[0] ?? port }]
  })
  return [...own, ...shared.slice(0, 1)]
}
