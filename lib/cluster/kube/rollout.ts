import type { V1Deployment, V1StatefulSet } from '@kubernetes/client-node'

/** Whether a workload has only ready pods of its newest template. */
export function isRolledOut({ metadata, spec, status }: V1Deployment | V1StatefulSet): boolean {
  return (
    status?.observedGeneration === metadata?.generation &&
    [status?.replicas, status?.updatedReplicas, status?.readyReplicas].every(
      (count = 0) => count === spec?.replicas,
    )
  )
}
