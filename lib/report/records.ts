import { z } from 'zod'
import { TIERS } from '../base/model/choices.ts'
import { withTitle } from '../base/model/scenario.ts'
import { stageSchema } from '../base/model/stage.ts'
import { awsAccessSchema, targetSchema } from '../base/model/target.ts'
import { type TimelineEvent, timelineEventSchema } from '../base/model/timeline.ts'
import { readNdjson } from '../base/std/ndjson.ts'
import { processIdentitySchema } from '../base/std/process-identity.ts'

/**
 * The fields of `run.json` that a report needs. Another version may have written the file, so the
 * others are not read (lib/runner/run/records.ts has all). Nor are the keys of `aws`.
 */
export const pastRunSchema = z.object({
  runId: z.string(),
  startedAt: z.string(),
  seed: z.string(),
  target: targetSchema.extend({
    aws: awsAccessSchema.pick({ region: true, endpoint: true, profile: true }).exactOptional(),
  }),
  options: z.object({ tier: z.enum(TIERS) }),
  /** The scenarios that were chosen, in order. */
  selected: z.array(
    withTitle(
      z.object({
        id: z.string(),
        file: z.string(),
        title: z.string(),
        options: z.object({ tags: z.array(z.string()).default([]) }),
      }),
    ),
  ),
  /**
   * The order and the place of the files. If absent, they run one after another, in the target's
   * namespace.
   */
  stages: z.array(stageSchema).exactOptional(),
  /**
   * The supervisor's process. Its pid alone is not enough, because another process may have it now.
   */
  supervisor: processIdentitySchema,
})

/** The fields of a journal's line that a report needs. */
export const journalSchema = z.object({
  step: z.enum(['intent', 'changed', 'refused', 'uncertain', 'undone', 'undo-failed']),
  id: z.string(),
  action: z.string().exactOptional(),
  error: z.string().exactOptional(),
  undo: z.looseObject({ kind: z.string() }).exactOptional(),
})

/**
 * The events of a `timeline.ndjson`. Lines in another format are left out; an absent file has no
 * events.
 */
export function readTimeline(path: string): TimelineEvent[] {
  return readLines(path, timelineEventSchema)
}

/** The lines of a file that match a schema; a report can't use the others. */
export function readLines<T>(path: string, schema: z.ZodType<T>): T[] {
  return readNdjson(path, (line) => schema.safeParse(line)).records.flatMap((line) =>
    line.success ? [line.data] : [],
  )
}
