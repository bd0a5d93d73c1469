import { z } from 'zod'

/** A time in which the run waited for others than the database. It counts from the injection. */
const waitSchema = z.object({
  /**
   * `aws` ends, launches and starts instances, and detaches volumes. `kubernetes` notices a lost
   * node, places a pod, moves its volume and pulls its image. `neighbours` are other workloads,
   * whose volumes were still attached to a terminated node.
   */
  for: z.enum(['aws', 'kubernetes', 'neighbours']),
  fromMs: z.number(),
  untilMs: z.number(),
  /** The neighbours' claims, such as `shop/data-ledger-0`. */
  claims: z.array(z.string()).readonly().exactOptional(),
})
export type Wait = z.infer<typeof waitSchema>

/** Whose time it was, from a fault's injection until pods and nodes were back. */
export const recoveryTimeSchema = z.object({
  /**
   * How long the slowest pod took to stop and to start, and the database then to be seen healthy.
   * Absent if the fault took no pod away.
   */
  databaseMs: z.number().exactOptional(),
  /** When the last of these pods could start, since the injection. */
  lastStartMs: z.number().exactOptional(),
  /** In their order. They overlap neither each other nor the database's time. */
  waits: z.array(waitSchema).readonly(),
})
export type RecoveryTime = z.infer<typeof recoveryTimeSchema>

/** The length of these waits, or of their part between two times. */
export function waitedMs(waits: readonly Wait[], fromMs = 0, untilMs = Infinity): number {
  return waits
    .map((wait) => Math.min(wait.untilMs, untilMs) - Math.max(wait.fromMs, fromMs))
    .reduce((sum, ms) => sum + Math.max(0, ms), 0)
}
