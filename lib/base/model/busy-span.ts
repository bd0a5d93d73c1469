import { z } from 'zod'

/**
 * A time in which the lab's machine, or the process of one of our clients, had no CPU time to spare. With `search`,
 * the servers may have been busy with the backlog that a search for headroom has left.
 */
export const busySpanSchema = z.object({
  of: z.enum(['host', 'client', 'search']),
  fromNs: z.number(),
  untilNs: z.number(),
})
