import { z } from 'zod'

/** The kind of the timeline's event whose data is a `CatchUp`. */
export const CAUGHT_UP = 'database.caught-up'

/** When the servers that a fault had hit had every write that was acknowledged before its heal. */
export const catchUpSchema = z.object({
  /**
   * `behind`: it still lacked some when the wait ended. `falling-behind`: it got them, but later writes took
   * even longer. `unknown`: the driver can't tell.
   */
  state: z.enum(['caught-up', 'behind', 'falling-behind', 'unknown']),
  /** The slowest server. */
  pod: z.string(),
  /** From the beginning of the heal. Unless it got the writes, the end of the wait. */
  ms: z.number(),
  /** When its pod was Ready, from the same moment. */
  readyMs: z.number().exactOptional(),
})
export type CatchUp = z.infer<typeof catchUpSchema>
