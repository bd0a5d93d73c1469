import type { KubernetesObject, V1Pod } from '@kubernetes/client-node'

/** Kinds of Kubernetes itself, and CloudNativePG's, that are pods or make them. */
export const POD_OWNERS: ReadonlySet<string> = new Set([
  'Pod',
  'StatefulSet',
  'Deployment',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
  'Job',
  'CronJob',
  'Cluster',
  'Pooler',
])

/**
 * Whether a pod is this object, or comes from it. A ReplicaSet or a Job in between is known by its
 * name, because it may be gone already, and a run need not have the right to read it.
 */
export function isPodOf({ metadata: pod }: V1Pod, { kind, metadata }: KubernetesObject): boolean {
  const { uid, name } = metadata ?? {}
  if (kind === 'Pod') return pod?.uid === uid
  return (pod?.ownerReferences ?? []).some((owner) => {
    if (kind === 'CronJob')
      return owner.kind === 'Job' && /^(.+)-\d{8,}$/.exec(owner.name)?.[1] === name
    // A Pooler makes a Deployment of its own name.
    if (kind !== 'Deployment' && kind !== 'Pooler') return owner.uid === uid
    return (
      owner.kind === 'ReplicaSet' && owner.name === `${name}-${pod?.labels?.['pod-template-hash']}`
    )
  })
}
