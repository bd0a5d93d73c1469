/** Rules about what a database and its clients need beside its own pods. */
import { type Dependency, primaryOf, type Topology, zonesOf } from '../../base/model/topology.ts'
import { listOf } from '../../base/std/list-of.ts'
import type { Finding, Rule, TopologyRule } from '../topology/rule.ts'
import { zonesText } from './findings.ts'

const MOVED = 'until Kubernetes starts a pod elsewhere, by default after more than 5 minutes'

export const OPERATOR_IN_ONE_ZONE: TopologyRule = {
  id: 'operator-in-one-zone',
  needsOnlyPlaces: true,
  severity: 'high',
  summary:
    "The operator, or a tool that promotes replicas, runs in one zone. Medium while the primary is in another, and low if failover doesn't need the operator.",
  find({ topology }) {
    if (topology.members.length < 2) return []
    const primary = primaryOf(topology)
    return [
      ...inOneZone(topology, 'operator', (where) => ({
        severity: 'low',
        reason: `The operator ${where}. Failover doesn't need it, but repairs do.`,
      })),
      ...inOneZone(topology, 'promoter', (where, zone) =>
        (primary?.zone ?? zone) === zone
          ? {
              reason: `The operator ${where}, ${primary ? `as does the primary ${primary.name}` : 'where the primary may be'}. Without that zone there is no failover ${MOVED}.`,
              effect: 'outage',
              ...(primary && { needs: { primaryIn: zone } }),
            }
          : {
              severity: 'medium',
              reason: `The operator ${where}. If the primary ever shares that zone, there is no failover ${MOVED}.`,
              zones: [],
              needs: { primaryIn: zone },
            },
      ),
    ]
  },
}

export const OPERATOR_NOT_SEEN: Rule = {
  id: 'operator-not-seen',
  severity: 'medium',
  isRunOnly: true,
  summary:
    'An operator runs the database, and the run found no ready pod of it. So no trial is known to have lost it.',
}

export const PROXY_IN_ONE_ZONE: TopologyRule = {
  id: 'proxy-in-one-zone',
  needsOnlyPlaces: true,
  severity: 'high',
  summary:
    'A pooler or router runs in one zone. Medium for manifests in which nothing spreads its pods.',
  find: ({ topology }) => [
    ...inOneZone(topology, 'proxy', (where) => ({
      effect: 'outage',
      reason: `The proxy ${where}. Without that zone its clients can't reach ${topology.name}.`,
    })),
    ...(topology.dependencies ?? [])
      .filter((one) => one.role === 'proxy' && one.staysSpread === false && !onlyZoneOf(one))
      .map(({ name, fix, object }): Finding => {
        const reason = `Nothing keeps the pods of the proxy ${name} in different zones.`
        return { severity: 'medium', reason, fix, object }
      }),
  ],
}

export const SERVICE_TO_ONE_POD: TopologyRule = {
  id: 'service-to-one-pod',
  severity: 'high',
  summary:
    "A Service always selects the same pod, or leads to it through a proxy or an ExternalName. It then doesn't follow a failover. A Service for each pod is fine. Medium if a trial's clients use another Service.",
  find: ({ topology: { failover, endpoints = [] } }) =>
    endpoints
      .filter(({ isPinned }) => isPinned && failover?.by.value !== 'fixed')
      .map(({ service, pods, usedFor, object, advice }) => ({
        reason: `Service ${service} leads only to ${listOf(pods.map(({ name }) => name))}. Without the zone of that pod, its clients reach nobody.`,
        fix:
          (failover?.by.value ?? 'unknown') === 'unknown'
            ? `Keep Service ${service} if clients write through it. First set up failover, because none was seen. Then make that Service follow the primary.`
            : `Give Service ${service} the selector of a proxy that follows the primary and has pods in 2 zones. Or move its clients to an address that does.`,
        ...advice,
        object,
        ...(usedFor === 'nothing'
          ? { severity: 'medium' }
          : { zones: zonesOf(pods), effect: 'outage' }),
      })),
}

export const READS_IN_ONE_ZONE: TopologyRule = {
  id: 'reads-in-one-zone',
  severity: 'high',
  isRunOnly: true,
  summary:
    'A Service for reads has servers in only one zone. Medium unless the setting `readsFrom` names it.',
  find: ({ topology: { endpoints = [] } }) =>
    endpoints
      .filter((one) => one.usedFor === 'reads' && !one.isPinned && zonesOf(one.pods).length === 1)
      .map(({ service, pods }) => ({
        zones: zonesOf(pods),
        effect: 'outage',
        reason: `Service ${service}, which is for reads, has servers only in ${zonesOf(pods).join()}.`,
        fix: `Add a replica in another zone, or let ${service} select the primary too.`,
      })),
}

export const DEPENDENCY_RULES: readonly Rule[] = [
  OPERATOR_IN_ONE_ZONE,
  OPERATOR_NOT_SEEN,
  PROXY_IN_ONE_ZONE,
  SERVICE_TO_ONE_POD,
  READS_IN_ONE_ZONE,
  {
    id: 'dns-in-one-zone',
    severity: 'high',
    summary: "All ready pods of the cluster's DNS are in one zone.",
    find: ({ topology }) =>
      inOneZone(topology, 'dns', (where) => ({
        effect: 'outage',
        reason: `The DNS server ${where}. Without that zone no database is found by its name ${MOVED}.`,
      })),
  },
  {
    id: 'csi-controller-in-one-zone',
    severity: 'low',
    summary:
      'The controller that attaches the volumes runs in one zone. Pods that keep running do not need it.',
    find: ({ topology }) =>
      inOneZone(topology, 'csi-controller', (where) => ({
        reason: `The CSI controller ${where}. Without that zone no volume is made or attached ${MOVED}.`,
      })),
  },
]

/** A finding for each dependency with this role whose ready pods are all in one zone. */
function inOneZone(
  topology: Topology,
  role: Dependency['role'],
  describe: (where: string, zone: string) => Omit<Finding, 'fix'>,
): Finding[] {
  return (topology.dependencies ?? []).flatMap((dependency) => {
    const { name, fix, object, mayBeBypassed } = dependency
    const zone = dependency.role === role ? onlyZoneOf(dependency) : undefined
    if (zone === undefined) return []
    const where = `${name} runs only in ${zonesText(topology, [zone])}`
    const finding = describe(where, zone)
    const pods = dependency.pods.flatMap(({ name: pod, node, isReady }) =>
      isReady && node !== undefined ? [{ name: pod, node }] : [],
    )
    const needs = { ...finding.needs, ...(pods.length > 0 && { pods }) }
    const isTried = finding.severity !== 'low' && Object.keys(needs).length > 0
    return [
      {
        fix,
        object,
        zones: [zone],
        ...finding,
        ...(isTried && { needs }),
        ...(mayBeBypassed && { needsLuck: true }),
      },
    ]
  })
}

function onlyZoneOf({ pods }: Dependency): string | undefined {
  const [zone, ...others] = new Set(pods.filter((pod) => pod.isReady).map((pod) => pod.zone))
  return others.length > 0 ? undefined : zone
}
