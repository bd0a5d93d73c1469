import { z } from 'zod'
import { busySpanSchema } from './busy-span.ts'
import { searchSchema } from './headroom.ts'
import { operationRecordSchema } from './operation.ts'
import { serverSpanSchema } from './server-use.ts'
import { isRate, RATE_EXPECTED } from './rate-limits.ts'

/** The operations a second of each zone's client, unless something else is asked for. */
export const DEFAULT_RATE_PER_ZONE = 20
/** The same for the usual three zones together. */
export const DEFAULT_RATE = 3 * DEFAULT_RATE_PER_ZONE
/** Half of the database's load, because each request to an application passes through more programs. */
export const APPLICATION_RATE_PER_ZONE = 10
/** The operations a second of all zones together. */
export const rateSchema = z.number(RATE_EXPECTED).refine(isRate, RATE_EXPECTED)

/**
 * Operations of one zone that were due in the same second, and ended alike. They have the due time of the
 * first, and their latency is rounded up to two digits. Their only error is `NO_RECORD`, and such operations are
 * counted when the load stops.
 */
export const countedSchema = operationRecordSchema
  .pick({
    zone: true,
    kind: true,
    dueNs: true,
    doneNs: true,
    outcome: true,
    forZone: true,
    latest: true,
    error: true,
  })
  .extend({
    count: z.int(),
    /** Set if a fault has ended their pod, and has spared others of its zone. They say nothing about the service. */
    isHit: z.literal(true).exactOptional(),
  })
export type Counted = z.infer<typeof countedSchema>

export type BusySpan = z.infer<typeof busySpanSchema>

/** The reads among a load's operations, and the ids or receipts that they look for. Neither grows with time. */
export const checkCostSchema = z.object({
  readsPerSecond: z.number(),
  soughtPerSecond: z.number(),
  of: z.enum(['ids', 'receipts']),
  /** Whether the database gets marker rows. */
  hasMarkers: z.boolean().exactOptional(),
})
export type CheckCost = z.infer<typeof checkCostSchema>

/** What is known of a load besides its history. The times are those of its records. */
export const loadFactsSchema = z.object({
  /** The operations a second of these clients, if they follow the setting `rate`. */
  statedRate: z.number().exactOptional(),
  /** All operations of the background load. */
  background: z.array(countedSchema).readonly(),
  busy: z.array(busySpanSchema).readonly(),
  /** Set if a stated rate above the default runs on the lab, where a server can use the cores of the others. */
  sharesCores: z.literal(true).exactOptional(),
  /** Only of a load that is about speed. */
  servers: z.array(serverSpanSchema).readonly().exactOptional(),
  checks: checkCostSchema.exactOptional(),
  /** The other facts leave these times out. */
  searches: z.array(searchSchema).readonly().exactOptional(),
})
export type LoadFacts = z.infer<typeof loadFactsSchema>

export const NO_LOAD_FACTS: LoadFacts = { background: [], busy: [] }

/** The acknowledged writes of the background load that are in no history. */
export interface BackgroundWrites {
  /** Those that the last reads have found. */
  readonly kept: number
  readonly unjudged: number
}
