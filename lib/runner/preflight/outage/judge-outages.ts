import { faultNamed } from '../../../faults/index.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { judgeLists } from '../consent-lists.ts'
import { whyEvicts } from './evictions.ts'
import { type VolumeFacts, whyLosesVolumes } from './local-volumes.ts'
import { judgeOtherZones, takesZone } from './other-zones.ts'
import type { OutageFacts } from './outage-facts.ts'
import {
  judgeTolerations,
  limitInWords,
  longestHoldMs,
  type OutageLimit,
  outageLimit,
  postponedInWords,
  postponedPods,
} from './outage-limit.ts'

/** `--hold` and `--zone`. */
export interface OutageOptions {
  readonly holdMs?: number | undefined
  readonly zone?: string | undefined
}

interface OutageJudgement {
  readonly refusals: readonly Refusal[]
  readonly notes: readonly string[]
  readonly limit?: OutageLimit
}

/** The faults that would destroy others' volumes or evict protected pods at once, each with the reason. */
export function harmfulFaults(
  facts: VolumeFacts,
  faults: readonly FaultName[],
): Record<string, string> {
  const nodes = nodesInScope(facts)
  return Object.fromEntries(
    faults.flatMap((name) => {
      const fault = faultNamed(name)
      const why = whyLosesVolumes(fault, facts, nodes) ?? whyEvicts(fault, facts, nodes)
      return why === undefined ? [] : [[name, why]]
    }),
  )
}

/** Whether a run may take nodes away with these faults, and for how long. */
export function judgeOutages(
  facts: OutageFacts,
  names: readonly FaultName[],
  { holdMs = 0, zone }: OutageOptions,
): OutageJudgement {
  const faults = names.map((name) => faultNamed(name)).filter((fault) => takesZone(fault))
  const impaired = faults.length > 0 ? judgeOtherZones(facts, zone === undefined ? [] : [zone]) : []
  const nodes = nodesInScope(facts, zone)
  const losesNodes = faults.some(({ closesNodesBy }) => closesNodesBy === 'taint')
  const limit = losesNodes && outageLimit(facts, nodes)
  if (!limit) return { refusals: impaired, notes: [] }
  const invalid = judgeLists(facts.consent ?? {})
  if (invalid) return { refusals: [invalid], notes: [] }
  return {
    refusals: [...impaired, ...judgeTolerations(facts, nodes), ...judgeHold(holdMs, limit)],
    notes: [
      limitInWords('A fault takes nodes away for at most', limit),
      ...postponedInWords(postponedPods(facts, nodes)),
    ],
    limit,
  }
}

function judgeHold(holdMs: number, limit: OutageLimit): Refusal[] {
  const longestMs = longestHoldMs(limit)
  if (holdMs <= longestMs) return []
  return [
    {
      check: 'hold',
      text: `A zone can't be away for the ${formatDuration(holdMs)} of --hold, because ${limit.why}.`,
      todo: `Use --hold ${longestMs / 1000}s or less. ${limit.todo ?? ''}`.trim(),
    },
  ]
}

function nodesInScope({ target }: OutageFacts, zone?: string): string[] {
  return target.zones
    .filter(({ name }) => name === (zone ?? name))
    .flatMap(({ nodes }) => nodes.map(({ name }) => name))
}
