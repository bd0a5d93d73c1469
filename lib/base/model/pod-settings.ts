import { z } from 'zod'

const texts = z.record(z.string(), z.string()).exactOptional()

/** The setting `pods`: what a cluster's admission rules demand of zonefall's own pods. */
export const podSettingsSchema = z.object({
  labels: texts,
  annotations: texts,
  resources: z.object({ requests: texts, limits: texts }).exactOptional(),
})
export type PodSettings = z.infer<typeof podSettingsSchema>
