import { z } from 'zod'
import { headroomSchema } from './headroom.ts'
import { busySpanSchema } from './busy-span.ts'
import { loadFactsSchema } from './rate.ts'
import { serverUseSchema } from './server-use.ts'

const figuresSchema = z.object({
  /** The higher of `p99MsOf`. Before 0.9.0, it was one figure for all zones, reads and writes. */
  p99Ms: z.number().exactOptional(),
  /** Set in place of `p99Ms` if over 1 % failed after the failover. */
  hasNoP99: z.literal(true).exactOptional(),
  /** The share that failed or took over a second in the last 15 s before the heal, outside the failover. */
  lateShare: z.number().exactOptional(),
})

/**
 * The load of the clients that a fault has spared, until its heal. If they took over another zone's share, only
 * that time counts.
 */
export const carriedLoadSchema = figuresSchema.extend({
  zones: z.array(z.string()).readonly(),
  /** The zones whose share they took over. */
  forZones: z.array(z.string()).readonly(),
  offeredPerSecond: z.number(),
  servedPerSecond: z.number(),
  /**
   * The p99 of the writes and of the reads, from the end of the failover until the heal. A kind is absent if it has
   * no p99.
   */
  p99MsOf: z
    .object({ writes: z.number().exactOptional(), reads: z.number().exactOptional() })
    .exactOptional(),
  /** Of the last 10 s before the fault. Absent if the latency had not settled by then. */
  p99BeforeMs: z.number().exactOptional(),
  /** The first stretch of downtime, which the other figures leave out. Absent if none has ended. */
  failoverMs: z.number().exactOptional(),
  /** Set if the last 15 s before the heal look like too much work for the servers that were left. */
  overload: z
    .object({
      /** The operations that were served within a second. */
      promptPerSecond: z.number(),
      medianMs: z.number(),
      medianBeforeMs: z.number(),
    })
    .exactOptional(),
  /** Set if our own side had no CPU time to spare at some time. Its figures are those without that time. */
  bottleneck: figuresSchema
    .extend({
      of: busySpanSchema.shape.of,
      /** That time's share of the fault. Absent before 0.9.0. */
      share: z.number().exactOptional(),
    })
    .exactOptional(),
  /** Those in the spared zones, from the end of the failover until the heal. */
  servers: z.array(serverUseSchema).readonly().exactOptional(),
  /** The result of a search during this fault. The other figures leave its time out. */
  headroom: headroomSchema.exactOptional(),
  /** Before 0.9.0, a lab's result had this if its servers had no CPU limits that fit the machine. */
  sharesCores: z.literal(true).exactOptional(),
  ...loadFactsSchema.pick({ statedRate: true, checks: true }).shape,
})
export type CarriedLoad = z.infer<typeof carriedLoadSchema>
