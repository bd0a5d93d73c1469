/**
 * A Service with `publishNotReadyAddresses` calls each of its pods ready, also one that is lost or
 * being deleted (`podToEndpoint` in k8s.io/endpointslice). The annotation `tolerate-unready-endpoints`
 * does no such harm: it never applied to EndpointSlices, and Kubernetes 1.24 removed it.
 */
import type { V1Service, V1ServicePort } from '@kubernetes/client-node'
import { zonesOf } from '../../base/model/topology.ts'
import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import { isSubset } from '../../cluster/manifests/workload/selectors.ts'
import type { Member, Part } from '../topology/parts.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import { labelsOf, ROLE_VALUE } from '../topology/settings.ts'

/** The names of Services and ports that are for the members themselves, or for monitoring. */
const NOT_FOR_CLIENTS =
  /\b(peers?|gossip|discovery|seeds?|internal|intra|transport|raft|election|follower|serf\w*|headless|unready|metrics|exporter|prom\w*|stats|admin|jmx|ui)\b/

const FIX_OF_PEERS =
  'If the members need the addresses of pods that are not ready, give them a headless Service of their own.'

/** A Service that may take clients to several pods. */
interface Route {
  readonly service: V1Service
  readonly name: string
  readonly pods: readonly Member[]
  /** Whether it selects by a role, which a lost pod may keep. */
  readonly isByRole: boolean
  /** False if only its names suggest that it is for clients. */
  readonly hasClientPort: boolean
}

export const SERVICE_KEEPS_LOST_PODS: Rule = {
  id: 'service-keeps-lost-pods',
  severity: 'high',
  isDoubt: true,
  summary:
    'A Service for clients has `publishNotReadyAddresses`, so it keeps sending them to lost pods. Medium if they may use another Service, or if it selects by a role. A headless Service is fine, but low if it is the only one for clients that try just one address.',
  find(subject) {
    const { namespace, parts, proxies, around } = subject
    if (!around.servicesIn(namespace).some(keepsLostPods)) return []
    const routes = [...routesTo(parts, subject), ...routesTo(proxies, subject)]
    const hasSoundRoute = routes.some(
      ({ service }) =>
        !keepsLostPods(service) && (!isHeadless(service) || subject.system?.clientsUseOneAddress),
    )
    const keeping = routes.filter(({ service }) => keepsLostPods(service))
    const balanced = keeping.filter(({ service }) => !isHeadless(service))
    if (balanced.length === 0 && !hasSoundRoute && subject.system?.clientsUseOneAddress)
      return keeping.filter(({ hasClientPort }) => hasClientPort).map((one) => aboutName(one))
    return balanced
      .filter((route) => !hasSoundRoute || !isForMembers(route, subject))
      .map((route) => aboutAddress(route, hasSoundRoute))
  },
}

function keepsLostPods({ spec }: V1Service): boolean {
  return spec?.publishNotReadyAddresses === true
}

function isHeadless({ spec }: V1Service): boolean {
  return (spec?.clusterIP ?? spec?.clusterIPs?.[0]) === 'None'
}

/** Whether it gives the pods their names, or an operator has chosen that field. */
function isForMembers({ service, name }: Route, { parts }: Subject): boolean {
  return (
    parts.some(({ shared }) => shared.serviceName === name) ||
    (service.metadata?.ownerReferences ?? []).some(({ apiVersion }) => !isKubernetesOwn(apiVersion))
  )
}

function routesTo(parts: readonly Part[], { namespace, system, around }: Subject): Route[] {
  const members = parts.flatMap((part) => part.members)
  const isInTemplate = (key: string): boolean =>
    parts.some((part) => part.kind === 'StatefulSet' && key in labelsOf(part))
  const numbers: unknown[] = [...(system?.ports ?? []), system?.definition?.port ?? 0]
  const names: unknown[] = [...(system?.portNames ?? [])]
  const isClientPort = ({ name, port, targetPort = port }: V1ServicePort): boolean =>
    [port, targetPort].some((one) => numbers.includes(one)) ||
    [name, targetPort].some((one) => names.includes(one))
  const routes = around.servicesIn(namespace).flatMap((service): Route[] => {
    const { selector = {}, ports = [], type } = service.spec ?? {}
    const wanted = Object.entries(selector)
    const fixed = wanted.filter(([key, value]) => !ROLE_VALUE.test(value) || isInTemplate(key))
    const pods = members.filter((one) => isSubset(Object.fromEntries(fixed), labelsOf(one)))
    if (type === 'ExternalName' || fixed.length === 0 || zonesOf(pods).length < 2) return []
    const name = service.metadata?.name ?? ''
    const isByRole = fixed.length < wanted.length
    return [{ service, name, pods, isByRole, hasClientPort: ports.some(isClientPort) }]
  })
  const certain = routes.filter(({ hasClientPort }) => hasClientPort)
  if (certain.length > 0) return certain
  return routes.filter(
    ({ name, service }) =>
      !NOT_FOR_CLIENTS.test(name) &&
      service.spec?.ports?.some((port) => !NOT_FOR_CLIENTS.test(port.name ?? '')),
  )
}

function objectOfRoute({ service, name }: Route): string {
  return `Service/${service.metadata?.namespace}/${name}`
}

function aboutAddress(route: Route, hasSoundRoute: boolean): Finding {
  const { name, pods, isByRole, hasClientPort } = route
  const finding = {
    reason: `Service ${name} has publishNotReadyAddresses, so it keeps a lost pod until that pod is gone${isByRole ? ' or loses its role label' : ''}. New connections that it sends there hang.`,
    fix: `Remove publishNotReadyAddresses from the spec of Service ${name}. ${FIX_OF_PEERS}`,
    object: objectOfRoute(route),
  }
  return hasSoundRoute || isByRole || !hasClientPort
    ? { ...finding, severity: 'medium' }
    : { ...finding, zones: zonesOf(pods), effect: 'outage' }
}

function aboutName(route: Route): Finding {
  return {
    severity: 'low',
    reason: `Clients have only the headless Service ${route.name}, whose name keeps the addresses of lost pods. They hang unless they try the next address after a timeout.`,
    fix: 'Add a Service for clients that has no publishNotReadyAddresses.',
    object: objectOfRoute(route),
  }
}
