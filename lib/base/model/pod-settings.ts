import { z } from 'zod'

const texts = z.record(z.string(), z.string()).exactOptional()

export const LIMITED_RESOURCES = ['cpu', 'memory'] as const

/** The setting `pods`: what a cluster's admission rules demand of zonefall's own pods. */
export const podSettingsSchema = z.object({
  labels: texts,
  annotations: texts,
  resources: z.object({ requests: texts, limits: texts }).exactOptional(),
  /** No setting: the checks before a run find out which limits the namespace demands. */
  demandedLimits: z.array(z.enum(LIMITED_RESOURCES)).exactOptional(),
})
export type PodSettings = z.infer<typeof podSettingsSchema>
