import { z } from 'zod'

/** One line of the doctor's report. */
export const findingSchema = z.object({
  check: z.string(),
  /** `unknown`: it was not checked. `note`: a fact that is neither good nor bad. */
  state: z.enum(['ok', 'problem', 'unknown', 'note']),
  /** The result of the check. */
  text: z.string(),
  /** The way to fix a problem. */
  todo: z.string().exactOptional(),
})

export type Finding = z.infer<typeof findingSchema>
