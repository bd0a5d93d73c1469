import type { KubernetesObject } from '@kubernetes/client-node'
import { z } from 'zod'

const count = z.int().default(0)
const workloadSchema = z.object({
  metadata: z.object({ generation: count }),
  spec: z.object({
    replicas: z.int().optional(),
    paused: z.boolean().optional(),
    updateStrategy: z
      .object({
        type: z.string().optional(),
        rollingUpdate: z.object({ partition: count }).optional(),
      })
      .optional(),
  }),
  status: z
    .object({
      observedGeneration: count,
      replicas: count,
      updatedReplicas: count,
      availableReplicas: count,
      desiredNumberScheduled: count,
      currentNumberScheduled: count,
      updatedNumberScheduled: count,
      numberAvailable: count,
    })
    .prefault({}),
})

/** What the rollout of a Deployment, StatefulSet or DaemonSet waits for; undefined when it is over. */
export function rolloutProblem(workload: KubernetesObject): string | undefined {
  const { metadata, spec, status } = workloadSchema.parse(workload)
  if (status.observedGeneration < metadata.generation)
    return 'its controller has not seen the change'
  const [wanted, present, updated, available] =
    spec.replicas === undefined
      ? [
          status.desiredNumberScheduled,
          status.currentNumberScheduled,
          status.updatedNumberScheduled,
          status.numberAvailable,
        ]
      : [spec.replicas, status.replicas, status.updatedReplicas, status.availableReplicas]
  const due = whyNoRollout(workload)
    ? 0
    : wanted - (spec.updateStrategy?.rollingUpdate?.partition ?? 0)
  if (updated < due) return `${updated} of ${due} pods are updated`
  if (present > wanted) return `it has ${present} pods instead of ${wanted}`
  return available < wanted ? `${available} of ${wanted} pods are available` : undefined
}

export function isRolledOut(workload: KubernetesObject): boolean {
  return rolloutProblem(workload) === undefined
}

/** Why a new template would reach no pod, if it wouldn't. */
export function whyNoRollout(workload: KubernetesObject): string | undefined {
  const { replicas = 1, paused, updateStrategy } = workloadSchema.parse(workload).spec
  if (paused) return 'it is paused'
  if (updateStrategy?.type === 'OnDelete') return 'its updateStrategy is OnDelete'
  if (replicas === 0) return 'it has no pods'
  const { partition = 0 } = updateStrategy?.rollingUpdate ?? {}
  return partition >= replicas ? `its partition is ${partition}` : undefined
}
