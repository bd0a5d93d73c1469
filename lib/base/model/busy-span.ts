import { z } from 'zod'

/** A time in which the lab's machine, or the process of one of our clients, had no CPU time to spare. */
export const busySpanSchema = z.object({
  of: z.enum(['host', 'client']),
  fromNs: z.number(),
  untilNs: z.number(),
})
