import type { V1EndpointSlice, V1Pod, V1Service, V1ServicePort } from '@kubernetes/client-node'
import { PROXY_IMAGE } from '../../cluster/manifests/workload/database-sets.ts'
import { isSubset } from '../../cluster/manifests/workload/selectors.ts'
import { FOR_WRITES, pinningOf } from '../../discovery/topology/pinned-service.ts'

/** A port of a Service, and what is behind it. */
export interface Entrance {
  readonly service: string
  readonly port: number
  /** As the settings name it: `pg-rw`, or `mysql-router:6446` if the port isn't the usual one. */
  readonly name: string
  /** Absent for a headless Service. */
  readonly clusterIp?: string
  /** Empty if a program keeps the Service's endpoints, as Patroni does. */
  readonly selector: Readonly<Record<string, string>>
  readonly pods: readonly string[]
  /** `other` is not known to speak SQL. */
  readonly leadsTo: 'servers' | 'proxy' | 'other'
  /** What its names or its number say that it is for. */
  readonly purpose: 'writes' | 'reads' | undefined
  /** Whether its selector names one pod, so that it can't follow a failover. */
  readonly isPinned: boolean
}

/** The objects of a database's namespace. */
export interface Surroundings {
  readonly services: readonly V1Service[]
  readonly pods: readonly V1Pod[]
  /** Without them, Services that have no selector are left out. */
  readonly slices?: readonly V1EndpointSlice[]
  /** The database's own pods, and their port. */
  readonly servers: readonly string[]
  readonly port: number
}

/** The defaults of MySQL Router, ProxySQL, MaxScale and PgBouncer. */
const PROXY_PORTS = new Set([6446, 6447, 6450, 6033, 4006, 4008, 6432])
const READ_PORTS = new Set([6447, 4008])
const PROXY_NAME = /router|proxy|pooler|bouncer/
const SQL_NAME = /^(?:tcp-)?(?:mysql|postgres|postgresql|pgsql|sql|db)$/
/** Web pages, metrics, administration, caches, Galera's and MySQL's other protocols. */
const OTHER_PORTS = new Set([
  80, 443, 1936, 4444, 4567, 4568, 6032, 6070, 6379, 6448, 6449, 8008, 8080, 8404, 8443, 9104, 9127,
  9187, 9898, 33_060, 33_061, 33_062,
])
const OTHER_NAME = /metrics|exporter|prom|stats|admin|http|web|health|mysqlx|proxy-protocol/
const FOR_READS = /(?:^|-)(?:r|ro|read(?:s|ers?|only)?|repl(?:icas?)?|secondary|slaves?|standbys?)$/

/** All ports of the Services that lead to pods, by name and number. */
export function entrancesOf(around: Surroundings): Entrance[] {
  return around.services
    .flatMap((service) => entrancesOfService(service, around))
    .toSorted((a, b) => a.service.localeCompare(b.service, 'en') || a.port - b.port)
}

function entrancesOfService(object: V1Service, around: Surroundings): Entrance[] {
  const { metadata, spec = {} } = object
  const { selector = {}, clusterIP: clusterIp = 'None', ports = [{ port: around.port }] } = spec
  const service = metadata?.name ?? ''
  const hasSelector = Object.keys(selector).length > 0
  const selected = hasSelector
    ? around.pods.filter((pod) => isBehind(selector, pod))
    : serversListedFor(service, around)
  if (!hasSelector && selected.length === 0) return []
  const pods = selected.map((pod) => pod.metadata?.name ?? '')
  const hasServers = pods.some((pod) => around.servers.includes(pod))
  const containers = selected.flatMap((pod) => pod.spec?.containers ?? [])
  const looksLikeProxy =
    PROXY_NAME.test(service) || containers.some(({ image = '' }) => PROXY_IMAGE.test(image))
  const leadsTo = ({ name = '', port }: V1ServicePort, target: number): Entrance['leadsTo'] => {
    if (hasServers && target === around.port) return 'servers'
    if (OTHER_PORTS.has(target) || OTHER_NAME.test(name)) return 'other'
    if (PROXY_PORTS.has(target) || looksLikeProxy) return 'proxy'
    const isSql = [port, target].includes(around.port) || SQL_NAME.test(name)
    return isSql && pods.length > 0 ? 'proxy' : 'other'
  }
  return ports.map((one): Entrance => {
    const { targetPort = one.port } = one
    const named = containers.flatMap((all) => all.ports ?? []).find((p) => p.name === targetPort)
    const target = typeof targetPort === 'number' ? targetPort : (named?.containerPort ?? one.port)
    // The name of a headless Service leads to the pods themselves.
    const port = clusterIp === 'None' ? target : one.port
    return {
      service,
      port,
      name: port === around.port ? service : `${service}:${port}`,
      ...(clusterIp === 'None' ? {} : { clusterIp }),
      selector,
      pods,
      leadsTo: leadsTo(one, target),
      purpose: READ_PORTS.has(target) ? 'reads' : (purposeOf(one.name) ?? purposeOf(service)),
      isPinned: pinningOf(object) === 'pinned',
    }
  })
}

/**
 * The name by which clients in the Service's namespace reach it. The short one holds under any
 * cluster domain. But a headless Service may have no address, and a search would then go on.
 */
export function serviceHost(
  { service, clusterIp }: Pick<Entrance, 'service' | 'clusterIp'>,
  namespace: string,
): string {
  return clusterIp === undefined ? `${service}.${namespace}.svc.cluster.local` : service
}

/** The servers among a Service's endpoints. Those of Crunchy's `-primary` are another Service. */
function serversListedFor(service: string, around: Surroundings): V1Pod[] {
  const { slices = [], services, pods, servers } = around
  const addressesOf = (name: string | undefined): string[] =>
    slices
      .filter(({ metadata }) => metadata?.labels?.['kubernetes.io/service-name'] === name)
      // An empty slice has null here.
      .flatMap(({ endpoints }) => (Array.isArray(endpoints) ? endpoints : []))
      .flatMap(({ addresses }) => addresses)
  const addresses = addressesOf(service).flatMap((address) => {
    const next = services.find(({ spec }) => spec?.clusterIP === address)
    return next ? addressesOf(next.metadata?.name) : [address]
  })
  return pods.filter(
    ({ metadata, status }) =>
      servers.includes(metadata?.name ?? '') && addresses.includes(status?.podIP ?? ''),
  )
}

/** Whether a Service with this selector leads to the pod, once the pod is Ready. */
export function isBehind(selector: Entrance['selector'], { metadata, status }: V1Pod): boolean {
  const hasEnded = status?.phase === 'Succeeded' || status?.phase === 'Failed'
  return !hasEnded && !metadata?.deletionTimestamp && isSubset(selector, metadata?.labels ?? {})
}

function purposeOf(name = ''): Entrance['purpose'] {
  if (FOR_WRITES.test(name)) return 'writes'
  return FOR_READS.test(name.replace(/-only$/, '')) ? 'reads' : undefined
}
