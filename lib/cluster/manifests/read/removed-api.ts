import type { KubernetesObject } from '@kubernetes/client-node'

/** What to write for the kinds whose beta versions Kubernetes has all removed. */
const SUCCESSORS: readonly (readonly [kind: RegExp, advice: string])[] = [
  [/^((Stateful|Replica|Daemon)Set|Deployment)$/, 'apps/v1, which also needs spec.selector'],
  [/^PodDisruptionBudget$/, 'policy/v1'],
  [/^CronJob$/, 'batch/v1'],
  [/^HorizontalPodAutoscaler$/, 'autoscaling/v2'],
  [/^StorageClass$/, 'storage.k8s.io/v1'],
  [/^(Cluster)?Role(Binding)?$/, 'rbac.authorization.k8s.io/v1'],
]
const BETA = /^(\w+|(storage|rbac\.authorization)\.k8s\.io)\/v\dbeta\d$/

/** Says what to write for an object whose API version Kubernetes has removed. */
export function removedApiOf({
  apiVersion = '',
  kind = '',
  metadata,
}: KubernetesObject): string | undefined {
  const advice = SUCCESSORS.find(([kinds]) => kinds.test(kind))?.[1]
  return BETA.test(apiVersion) && advice !== undefined
    ? `${kind} ${metadata?.name} has the API version ${apiVersion}, which Kubernetes has removed. Write ${advice}.`
    : undefined
}
