import { z } from 'zod'
import { declarationOf, type FaultName, lastsUntilHealed } from './built-in-faults.ts'
import { serverUseSchema } from './server-use.ts'

/** The longest time of a search, from its first step to the end of its last one. */
export const SEARCH_MS = 10 * 60_000
/** Faults end by themselves after 20 minutes, so neither a search nor a trial keeps one for longer than this. */
export const LONGEST_FAULT_MS = 17 * 60_000

/** Whether a fault keeps servers away for as long as a search needs. */
export function canSearchDuring(fault: FaultName): boolean {
  const { breaks, sparesClients } = declarationOf(fault)
  // A drained pod may move, and serve again.
  return lastsUntilHealed(fault) && ['zone', 'nodes'].includes(breaks) && !sparesClients
}

/** One rate that a search has tried. Rates are the operations a second of all zones together. */
export const stepSchema = z.object({
  ratePerSecond: z.number(),
  /** Set for a step of a minute. Only such a step proves a rate. */
  isConfirmation: z.literal(true).exactOptional(),
  /** Whether the database carried the rate. It is unknown if our clients or the lab gave out. */
  verdict: z.enum(['true', 'false', 'unknown']),
  /** Why the verdict is not true, in whole sentences. */
  why: z.string().exactOptional(),
  servedPerSecond: z.number(),
  /** The writes among those. Their share grows with the rate. */
  writesPerSecond: z.number().exactOptional(),
  /** Each latency is absent if too many operations failed to have one. */
  medianMs: z.number().exactOptional(),
  p99Ms: z.number().exactOptional(),
  servers: z.array(serverUseSchema).readonly(),
})
export type Step = z.infer<typeof stepSchema>

/** How much load the database carries during one fault. */
export const headroomSchema = z.object({
  /** The zones that were away. It is empty if the fault took only some nodes. */
  lostZones: z.array(z.string()).readonly(),
  statedRate: z.number(),
  /** The goal `p99`, which each step had to meet. */
  p99LimitMs: z.number().exactOptional(),
  /** Absent if not even the stated rate was proven. */
  carriedPerSecond: z.number().exactOptional(),
  /** The lowest rate that the database did not carry. Without it, `carriedPerSecond` is only a lower bound. */
  brokeAtPerSecond: z.number().exactOptional(),
  /** What broke at that rate, or else why the search went no higher. These are whole sentences. */
  why: z.string(),
  /** In their order. The first is at the stated rate. */
  steps: z.array(stepSchema).readonly(),
})
export type Headroom = z.infer<typeof headroomSchema>

/** A time of deliberate overload, on the clients' clock. Its operations count only in the checks of the data. */
export const searchSchema = z.object({
  fromNs: z.number(),
  untilNs: z.number(),
  /** From the heal that followed it to the next fault. The lost servers then catch up with its writes. */
  backlog: z.object({ fromNs: z.number(), untilNs: z.number() }).exactOptional(),
  /** Only the clients that have made the search have its result. */
  headroom: headroomSchema.exactOptional(),
})
export type Search = z.infer<typeof searchSchema>
