import type { V1NetworkPolicy } from '@kubernetes/client-node'

/** Ports that the side cars of every database may need: name servers, and HTTPS. */
export const OPEN_PORTS = [
  { protocol: 'UDP', port: 53 },
  ...[53, 443, 6443].map((port) => ({ protocol: 'TCP', port })),
]

/**
 * Isolates pods from databases outside of their own namespace. They can reach the pods of their
 * namespace, name servers, and HTTPS, which the API server and stores for backups use. They can
 * reach nothing else. Everybody can reach them.
 *
 * @param pods labels of the pods that the policy is for
 */
export function isolationPolicy(
  name: string,
  {
    namespace,
    labels,
    pods,
  }: {
    readonly namespace: string
    readonly labels: Readonly<Record<string, string>>
    readonly pods: Readonly<Record<string, string>>
  },
): V1NetworkPolicy & { metadata: { name: string } } {
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name, namespace, labels: { ...labels } },
    spec: {
      podSelector: { matchLabels: { ...pods } },
      policyTypes: ['Ingress', 'Egress'],
      ingress: [{}],
      egress: [{ to: [{ podSelector: {} }] }, { ports: structuredClone(OPEN_PORTS) }],
    },
  }
}
