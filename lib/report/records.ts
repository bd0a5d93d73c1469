import { z } from 'zod'
import { TIERS } from '../base/model/choices.ts'
import { withTitle } from '../base/model/older-formats/results.ts'
import { stageSchema } from '../base/model/stage.ts'
import { awsAccessSchema, targetSchema } from '../base/model/target.ts'
import { type TimelineEvent, timelineEventSchema } from '../base/model/timeline.ts'
import { readNdjson } from '../base/std/ndjson.ts'
import { processIdentitySchema } from '../base/std/process-identity.ts'
import { readStoredLines, UnreadableError } from './stored-data.ts'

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
        options: z.object({
          tags: z.array(z.string()).default([]),
          faults: z.array(z.string()).exactOptional(),
          eachZone: z.literal(true).exactOptional(),
        }),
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
  return readNdjson(path, (line) => timelineEventSchema.safeParse(line).data).records.flatMap(
    (event) => event ?? [],
  )
}

/**
 * The entries of a journal. A torn line is ignored: its write never returned, so no change followed.
 *
 * @throws UnreadableError for any other line that can't be read, and if a change lacks its intent
 */
export function readJournalAs<T extends { readonly step: string; readonly id: string }>(
  path: string,
  schema: z.ZodType<T>,
): readonly T[] {
  const entries = readStoredLines(path, schema)
  const intended = new Set(entries.filter(({ step }) => step === 'intent').map(({ id }) => id))
  const lone = entries.find(({ step, id }) => step === 'changed' && !intended.has(id))
  if (lone) throw new UnreadableError(path, `the line with the undo of change ${lone.id} is lost`)
  return entries
}

/**
 * Checks a past run's timeline before a report is made from it.
 *
 * @throws UnreadableError
 */
export function checkTimeline(path: string): void {
  readStoredLines(path, z.unknown())
}
