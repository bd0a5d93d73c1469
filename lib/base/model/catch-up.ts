import { z } from 'zod'

/** The kind of the timeline's event whose data is a `CatchUp`. */
export const CAUGHT_UP = 'database.caught-up'

/** An estimate of how long a server may be away, and still get what it has missed from the others. */
const longestOutageSchema = z.object({
  /** With its value: `gcache.size = 128M`. */
  setting: z.string(),
  /** What it needs after a longer outage. */
  needs: z.enum(['full-copy', 'repair']),
  /** Absent if only the room on the volumes limits it. */
  ms: z.number().exactOptional(),
  /** The measured growth of the log, if the estimate rests on it. */
  bytesPerSecond: z.number().exactOptional(),
})
export type LongestOutage = z.infer<typeof longestOutageSchema>

/** Sorts the shortest first. */
export function byOutageLength(a: LongestOutage, b: LongestOutage): number {
  return (a.ms ?? Number.MAX_VALUE) - (b.ms ?? Number.MAX_VALUE)
}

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
  /** When it was last seen without them. Set if zonefall's questions were so slow that `ms` is only an upper bound. */
  lackedMs: z.number().exactOptional(),
  /** Set if the times count from the effect of a fault that nothing can prolong, such as a kill. */
  isFromEffect: z.literal(true).exactOptional(),
  /** When its pod was Ready, from the same moment. */
  readyMs: z.number().exactOptional(),
  /** Says which probe has killed it meanwhile, and how to avoid that. */
  probeKill: z.string().exactOptional(),
  longestOutage: longestOutageSchema.exactOptional(),
})
export type CatchUp = z.infer<typeof catchUpSchema>
