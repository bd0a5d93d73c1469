import { z } from 'zod'
import { countedSchema, type LoadFacts, loadFactsSchema } from './rate.ts'

/** It lies beside the histories of a load. Releases wrote none. */
export const FACTS_FILE = 'load.json'

const seriesSchema = countedSchema.omit({ dueNs: true, doneNs: true, count: true }).extend({
  /** The due time and the latency in milliseconds, and the number of operations. */
  counts: z.array(z.tuple([z.number(), z.number(), z.int()])),
})

/** Reads the file as `LoadFacts`. */
export const factsFileSchema = loadFactsSchema
  .extend({ background: z.array(seriesSchema) })
  .transform((file): LoadFacts => ({
    ...file,
    background: file.background.flatMap(({ counts, ...alike }) =>
      counts.map(([dueMs, latencyMs, count]) =>
        Object.assign({ dueNs: dueMs * 1e6, doneNs: (dueMs + latencyMs) * 1e6, count }, alike),
      ),
    ),
  }))

export function factsFileText(facts: LoadFacts): string {
  const series = Map.groupBy(
    facts.background,
    ({ zone, kind, outcome, forZone, latest, error, isHit }) =>
      JSON.stringify({ zone, kind, outcome, forZone, latest, error, isHit }),
  )
  const background = [...series].map(([alike, all]) =>
    Object.assign(JSON.parse(alike), {
      counts: all.map(({ dueNs, doneNs, count }) => [
        Math.floor(dueNs / 1e6),
        Math.round((doneNs - dueNs) / 1e6),
        count,
      ]),
    }),
  )
  return `${JSON.stringify({ ...facts, background })}\n`
}
