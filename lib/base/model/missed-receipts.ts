import { z } from 'zod'

/** An acknowledged write of a team's load whose receipt `find` did not return. */
const missedReceiptSchema = z.object({
  /** The receipt's values as text, by the team's own names. */
  fields: z.record(z.string(), z.string()),
  /** The same as JSON, as the operation log has it, but without secrets. */
  receipt: z.string(),
  /** In ISO 8601, by the clock of the machine that runs zonefall. */
  acknowledgedAt: z.string(),
  /** That of the client. */
  zone: z.string(),
  /**
   * `missing`: it is lost. `reused`: it is lost, and a later write has got the same receipt. `altered`: its
   * row seems to be there, with trimmed or rounded values.
   */
  state: z.enum(['missing', 'reused', 'altered']),
  /** The row that `find` has returned in its place, and how that differs. */
  found: z.object({ row: z.string(), differences: z.string() }).exactOptional(),
})
export type MissedReceipt = z.infer<typeof missedReceiptSchema>

/** All those of a scenario. */
export const missedReceiptsSchema = z.object({
  lost: z.int(),
  altered: z.int(),
  /** The first ones. Lost ones come before altered ones. */
  first: z.array(missedReceiptSchema).readonly(),
  /** The CSV file with all of them, below the run's folder; absent if it could not be written. */
  file: z.string().exactOptional(),
})
export type MissedReceipts = z.infer<typeof missedReceiptsSchema>
