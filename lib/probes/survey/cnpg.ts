import { z } from 'zod'

export const CNPG_API = 'postgresql.cnpg.io/v1'

/** The fields of a Cluster of CloudNativePG that say what a commit waits for. */
export const commitSettingsSchema = z.looseObject({
  minSyncReplicas: z.number().nullish(),
  maxSyncReplicas: z.number().nullish(),
  postgresql: z
    .looseObject({
      parameters: z.record(z.string(), z.unknown()).nullish(),
      synchronous: z
        .looseObject({ number: z.number(), dataDurability: z.string().nullish() })
        .nullish(),
    })
    .nullish(),
})

export interface Commits {
  /** How many standbys a commit waits for. */
  readonly standbys: number
  /** False if the operator lowers that number when standbys are missing. */
  readonly isRequired: boolean
}

/** Undefined without a Cluster. */
export function commitsOf(cluster: object | undefined): Commits | undefined {
  const spec = commitSettingsSchema.safeParse(
    cluster && 'spec' in cluster ? cluster.spec : undefined,
  ).data
  if (spec === undefined) return undefined
  const { synchronous, parameters } = spec.postgresql ?? {}
  if (/^(off|local|false|no|0)$/i.test(String(parameters?.['synchronous_commit'])))
    return { standbys: 0, isRequired: false }
  return synchronous
    ? { standbys: synchronous.number, isRequired: synchronous.dataDurability !== 'preferred' }
    : { standbys: spec.maxSyncReplicas ?? 0, isRequired: false }
}
