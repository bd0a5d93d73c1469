import type { V1Node, V1Pod } from '@kubernetes/client-node'
import type { ClusterFacts } from '../facts.ts'
import type { Refusal } from '../../../base/model/refusal.ts'

const DNS = { name: 'CoreDNS', label: 'k8s-app', value: 'kube-dns' } as const

/** Pods that influence a run's results, by their label. */
const HELPERS = [
  DNS,
  { name: "the EBS CSI driver's controller", label: 'app', value: 'ebs-csi-controller' },
] as const

/**
 * Names the nodes of CoreDNS and the CSI controller, because a fault there changes a run's results.
 */
export function whereHelpersRun({ pods, nodes }: Pick<ClusterFacts, 'pods' | 'nodes'>): string[] {
  const notes = HELPERS.flatMap(({ name, label, value }) => {
    const places = pods
      .filter(({ metadata }) => metadata?.labels?.[label] === value)
      // Pods that ended with their node stay in the list.
      .filter(({ status }) => !['Succeeded', 'Failed'].includes(status?.phase ?? ''))
      .map((pod) => place(pod, nodes))
    return places.length === 0 ? [] : [`${capital(name)} runs on ${places.join(', ')}.`]
  })
  return [...notes, ...dnsInOneZone({ pods, nodes }).map(({ text }) => text)]
}

export function runningDns(pods: readonly V1Pod[]): V1Pod[] {
  return pods.filter(
    ({ metadata, status }) =>
      metadata?.labels?.[DNS.label] === DNS.value &&
      metadata.deletionTimestamp === undefined &&
      status?.phase === 'Running',
  )
}

/** The zone that has all running pods of CoreDNS, if there is one and the cluster has others. */
export function onlyDnsZone({
  pods,
  nodes,
}: Pick<ClusterFacts, 'pods' | 'nodes'>): string | undefined {
  if (new Set(nodes.flatMap((node) => zoneOf(node) ?? [])).size < 2) return undefined
  const [zone, ...others] = new Set(runningDns(pods).map((pod) => zoneOf(nodeOf(pod, nodes))))
  return others.length === 0 ? zone : undefined
}

/** Reports such a zone, with the fix. */
export function dnsInOneZone(facts: Pick<ClusterFacts, 'pods' | 'nodes'>): Refusal[] {
  const zone = onlyDnsZone(facts)
  if (zone === undefined) return []
  const fix =
    runningDns(facts.pods).length === 1
      ? 'scale deployment coredns --replicas 2'
      : 'rollout restart deployment coredns'
  return [
    {
      check: 'DNS',
      text: `CoreDNS runs only in ${zone}. If this zone is lost, no name resolves for minutes, and a healthy database can fail.`,
      todo: `As an administrator: kubectl --context ADMIN_CONTEXT -n kube-system ${fix}`,
    },
  ]
}

function nodeOf({ spec }: V1Pod, nodes: readonly V1Node[]): V1Node | undefined {
  return nodes.find(({ metadata }) => metadata?.name === spec?.nodeName)
}

function zoneOf(node: V1Node | undefined): string | undefined {
  return node?.metadata?.labels?.['topology.kubernetes.io/zone']
}

function place(pod: V1Pod, nodes: readonly V1Node[]): string {
  const zone = zoneOf(nodeOf(pod, nodes))
  return `${pod.spec?.nodeName ?? 'no node'}${zone === undefined ? '' : ` (${zone})`}`
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
