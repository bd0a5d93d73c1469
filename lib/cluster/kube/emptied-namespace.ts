import type { V1Namespace } from '@kubernetes/client-node'

const WANTED = {
  NamespaceDeletionDiscoveryFailure: 'True',
  NamespaceDeletionContentFailure: 'False',
  NamespaceContentRemaining: 'False',
  NamespaceFinalizersRemaining: 'False',
}

/**
 * Whether a deleted namespace is empty, and stays only because an API such as that of metrics-server
 * is down. Kubernetes removes it once that API answers. False for any other kind of object.
 */
export function isEmptiedNamespace({ status }: Pick<V1Namespace, 'metadata' | 'status'>): boolean {
  return Object.entries(WANTED).every(
    ([type, value]) =>
      status?.phase === 'Terminating' &&
      status.conditions?.some((one) => one.type === type && one.status === value),
  )
}
