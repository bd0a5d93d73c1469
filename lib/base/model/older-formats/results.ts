import { z } from 'zod'
import type { SkipKind } from '../skip.ts'

/**
 * Reads a scenario's record. Its title was called `claim` in `run.json` of format 1 and
 * `report.json` of version 1; such runs stay readable, and can be undone.
 */
export function withTitle<T extends z.ZodType>(schema: T) {
  return z.preprocess(
    (value) =>
      typeof value === 'object' && value !== null && 'claim' in value
        ? { title: value.claim, ...value }
        : value,
    schema,
  )
}

/** How the reasons began in versions that wrote no `skip`. Stored texts no longer change. */
const FORMER_REASONS: readonly (readonly [RegExp, SkipKind])[] = [
  [/^needs /, 'unmet-need'],
  [/^(Node \S+ can't be |Zone \S+ can't be cut off|A partition of zone )/, 'ineffective-fault'],
  [/^an earlier trial did not pass/, 'earlier-failure'],
  [/^no zone is left to try/, 'no-turn-left'],
]

const skippedWithoutKind = z.looseObject({
  outcome: z.literal('skipped'),
  reason: z.string().default(''),
  skip: z.undefined().optional(),
})

/** Adds `skip` to a skipped result that an earlier version has stored without it. */
export function withSkipKind(stored: unknown): unknown {
  const { data } = skippedWithoutKind.safeParse(stored)
  if (!data) return stored
  const kind = FORMER_REASONS.find(([start]) => start.test(data.reason))?.[1] ?? 'other'
  return Object.assign({}, stored, { skip: { kind } })
}
