import type { V1Node, V1Pod } from '@kubernetes/client-node'
import type { ClusterFacts } from './facts.ts'
import type { Refusal } from './refusal.ts'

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

/** Reports it if all running pods of CoreDNS are in one of several zones. */
export function dnsInOneZone({ pods, nodes }: Pick<ClusterFacts, 'pods' | 'nodes'>): Refusal[] {
  if (new Set(nodes.flatMap((node) => zoneOf(node) ?? [])).size < 2) return []
  const running = pods.filter(
    ({ metadata, status }) =>
      metadata?.labels?.[DNS.label] === DNS.value &&
      metadata.deletionTimestamp === undefined &&
      status?.phase === 'Running',
  )
  const [zone, ...others] = new Set(running.map((pod) => zoneOf(nodeOf(pod, nodes))))
  if (zone === undefined || others.length > 0) return []
  const fix =
    running.length === 1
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
