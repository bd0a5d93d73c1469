/** A way to describe pods that several operators share: by `size` and `antiAffinityTopologyKey`. */
import { z } from 'zod'
import { FIELDS, keptApart, placingSchema, type PodGroup, volumeSpecSchema } from './outline.ts'

export const sizedPodsSchema = placingSchema.extend({
  size: FIELDS.count.default(0),
  labels: FIELDS.labels,
  affinity: z
    .object({
      antiAffinityTopologyKey: z.string().optional(),
      advanced: placingSchema.shape.affinity,
    })
    .prefault({}),
  volumeSpec: volumeSpecSchema,
})

/** @param own the labels that the operator gives these pods */
export function sizedPods(
  pods: z.infer<typeof sizedPodsSchema>,
  own: Record<string, string>,
): PodGroup {
  const { advanced, antiAffinityTopologyKey: key } = pods.affinity
  return {
    ...pods,
    count: pods.size,
    labels: { ...pods.labels, ...own },
    affinity: advanced ?? (key === 'none' ? {} : keptApart(own, key)),
    topologySpreadConstraints: pods.topologySpreadConstraints?.map((one) =>
      one.matchLabelKeys ? one : Object.assign({ labelSelector: { matchLabels: own } }, one),
    ),
    ...pods.volumeSpec,
  }
}
