import type { KubernetesObject } from '@kubernetes/client-node'

const REMOVED_API = /^(apps|extensions)\/v1beta\d$/

/** Says what to write for a workload whose API version Kubernetes has removed. */
export function removedApiOf({
  apiVersion = '',
  kind = '',
  metadata,
}: KubernetesObject): string | undefined {
  return REMOVED_API.test(apiVersion) && /^((Stateful|Replica|Daemon)Set|Deployment)$/.test(kind)
    ? `${kind} ${metadata?.name} has the API version ${apiVersion}, which Kubernetes has removed. Write apps/v1, which also needs spec.selector.`
    : undefined
}
