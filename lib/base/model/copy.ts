import { z } from 'zod'

const texts = z.array(z.string()).readonly()

/** What an answer must say about a copy of a running database. */
export const copyFactsSchema = z.object({
  /** `shop/orders` */
  database: z.string(),
  context: z.string(),
  /** How it differs from the original, a sentence each. */
  differences: texts,
  /** What only the original's servers know, although it decides the result. Each follows "assumes that". */
  assumes: texts,
  /** Why the original may fail although the copy survives. */
  doubts: texts,
  /** Set if a failover may need the original's operator, and that runs in only one zone. */
  hasLoneOperator: z.literal(true).exactOptional(),
})
export type CopyFacts = z.infer<typeof copyFactsSchema>

const placedWorkloadSchema = z.object({
  kind: z.string(),
  name: z.string(),
  /** The pods of a Deployment have no lasting names. */
  pods: z
    .array(
      z.object({
        name: z.string().exactOptional(),
        zone: z.string(),
        claims: texts.exactOptional(),
      }),
    )
    .readonly(),
})
export type PlacedWorkload = z.infer<typeof placedWorkloadSchema>

/** All that a copy knows of its original beyond the objects. It travels with the manifests. */
export const copyRecordSchema = copyFactsSchema
  .extend({
    zones: z.array(z.string()).min(2).readonly(),
    /** The fewest nodes on which its pods have the same choice of zones as on the real ones. */
    pools: z
      .array(
        z.object({
          labels: z.record(z.string(), z.string()),
          zones: texts,
          nodesPerZone: z.int().min(1),
        }),
      )
      .min(1)
      .readonly(),
    workloads: z.array(placedWorkloadSchema).readonly(),
    /** The zone of each pod of the cluster's DNS. Empty if it has no such pods. */
    dns: texts,
  })
  .refine(
    ({ zones, pools, workloads, dns }) =>
      [
        ...dns,
        ...pools.flatMap((pool) => pool.zones),
        ...workloads.flatMap(({ pods }) => pods.map(({ zone }) => zone)),
      ].every((zone) => zones.includes(zone)),
    { path: ['zones'], message: 'lacks the zone of a pod or a pool' },
  )
export type CopyRecord = z.infer<typeof copyRecordSchema>

/** Holds the scheduler back while a run puts the pods of a copy into their zones. */
export const START_OF_COPY_TAINT = 'zonefall.io/start-of-copy'

/** Marks the Jobs that a copy has taken from its original. Unlike the user's own, they may fail. */
export const OLD_JOB_LABEL = 'zonefall.io/old-job'

/** Servers that don't replicate in a copy prove nothing about the original. */
export const NOT_JOINED =
  "Nothing in the copied objects joins the servers, but somebody may have joined the original's by hand. Add a Job that does it, with -f."
