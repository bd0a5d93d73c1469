import { z } from 'zod'
import { type ScenarioResult, STALENESS_EVIDENCE } from '../base/model/scenario.ts'
import { trialName } from '../base/model/zone-trial.ts'
import { formatDuration } from '../base/std/text.ts'

/** The page of each scenario has the figures of the others. */
const MOST_NAMED = 5

const stalenessSchema = z.object({
  servers: z.array(
    z.object({
      server: z.string(),
      reads: z.number(),
      behind: z.number(),
      atLeastMs: z.object({ max: z.number() }),
    }),
  ),
})

/** A sentence for each scenario whose reads missed acknowledged writes, those with the oldest reads first. */
export function staleItems(results: readonly ScenarioResult[]): { text: string }[] {
  const all = results.flatMap((result) => staleness(result)).toSorted((a, b) => b.ageMs - a.ageMs)
  const next = all[MOST_NAMED]
  const more = next && {
    text: `In ${all.length - MOST_NAMED} more, no read was older than ${formatDuration(next.ageMs)}.`,
  }
  return [...all.slice(0, MOST_NAMED).map(({ text }) => ({ text })), ...(more ? [more] : [])]
}

function staleness({ id, zoneTest, evidence }: ScenarioResult): { text: string; ageMs: number }[] {
  const servers = evidence
    .filter(({ check }) => check === STALENESS_EVIDENCE)
    .flatMap(({ data }) => stalenessSchema.safeParse(data).data?.servers ?? [])
  const [oldest] = servers.toSorted((a, b) => b.atLeastMs.max - a.atLeastMs.max)
  if (!oldest || oldest.behind === 0) return []
  const count = (what: 'reads' | 'behind'): string =>
    servers.reduce((sum, one) => sum + one[what], 0).toLocaleString('en-US')
  const ageMs = oldest.atLeastMs.max
  const name = zoneTest ? trialName(zoneTest.trial) : id
  const text = `${name}: ${count('behind')} of ${count('reads')} reads missed an acknowledged write. The oldest such write was ${formatDuration(ageMs)} old, and ${oldest.server} answered that read.`
  return [{ text, ageMs }]
}
