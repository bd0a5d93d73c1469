import { type Downtime, downtimeOf, type FaultNumbers } from '../base/model/fault-numbers.ts'
import type { RecoveryTime } from '../base/model/recovery-time.ts'
import type { ScenarioOutcome, ScenarioResult } from '../base/model/scenario.ts'
import { lastsUntilHealed } from '../base/model/built-in-faults.ts'

/** One fault of a run, as `faultSummary` in `report.json` has it. What was not measured is absent. */
export interface FaultSummaryRow {
  readonly scenario: string
  /** The scenario's outcome. */
  readonly outcome: ScenarioOutcome
  /** Several, if they overlapped. */
  readonly faults: readonly string[]
  /** The names of the custom faults that `patch-object` stands for. */
  readonly customNames?: readonly string[]
  /** False if the scenario was skipped, or ended before its fault. */
  readonly isInjected: boolean
  /** Why the scenario was skipped. */
  readonly skippedBecause?: string
  readonly zones: readonly string[]
  /** How long it lasted. Of faults that overlapped, the longest one that waited for its heal counts. */
  readonly lastedMs?: number
  readonly hadClients: boolean
  readonly writes?: { readonly lost: number; readonly acknowledged: number }
  /** The downtime of writes, and that of reads, in the spared zones together. */
  readonly writeDowntime?: Downtime
  readonly readDowntime?: Downtime
  /** The longer of the two, if operations without a record count as failed. */
  readonly longestStop?: Downtime
  /** From the injection until the nodes and the database's pods were seen to be back. */
  readonly wholeAfterMs?: number
  /** Whose time that was. */
  readonly recovery?: RecoveryTime
}

/** The faults of a run in their order. The trials of the zone test have a table of their own. */
export function faultSummary(results: readonly ScenarioResult[]): FaultSummaryRow[] {
  return results.flatMap((result) => {
    const { id: scenario, outcome, reason, faults = [], customNames, numbers = [] } = result
    if (faults.length === 0) return []
    const about = {
      scenario,
      outcome,
      ...(outcome === 'skipped' && reason !== undefined && { skippedBecause: reason }),
    }
    return numbers.length === 0
      ? {
          ...about,
          faults,
          ...(customNames && { customNames }),
          isInjected: false,
          zones: [],
          hadClients: false,
        }
      : numbers.map((one) => ({ ...about, ...measured(one) }))
  })
}

/** @param of whose downtime it tells */
export function measured(
  numbers: FaultNumbers,
  of: 'clients' | 'application' = numbers.zones.length > 0 ? 'clients' : 'application',
): Omit<FaultSummaryRow, 'scenario' | 'outcome'> {
  const { injected = [], rpo, phases, recovery } = numbers
  const hit = injected.flatMap(({ zones }) => zones)
  const clients = of === 'clients' ? numbers.zones : (numbers.application ?? [])
  const others = clients.filter(({ zone }) => !hit.includes(zone))
  const [writeDowntime, readDowntime] = (['writes', 'reads'] as const).map((kind) =>
    together(downtimeOf(others, kind), numbers.judgedDowntime?.[of][kind]),
  )
  const stops = [
    ...others.flatMap(({ outages }) => (outages ? [outages.writes, outages.reads] : [])),
    ...Object.values(numbers.judgedDowntime?.[of] ?? {}),
  ]
  const healed = injected.filter(({ name }) => lastsUntilHealed(name))
  const lengths = (healed.length > 0 ? healed : injected).flatMap(({ lastedMs }) => lastedMs ?? [])
  const whole = phases.find(({ phase }) => phase === 'steady-state')
  const customNames = [...new Set(injected.flatMap(({ customName }) => customName ?? []))]
  return {
    faults: [...new Set(injected.map(({ name }) => name))],
    ...(customNames.length > 0 && { customNames }),
    isInjected: true,
    zones: [...new Set(hit)],
    ...(lengths.length > 0 && { lastedMs: Math.max(...lengths) }),
    hadClients: clients.length > 0 || numbers.hasUnreadClients === true,
    ...(rpo && { writes: { lost: rpo.lost, acknowledged: rpo.acknowledged } }),
    ...(writeDowntime && { writeDowntime }),
    ...(readDowntime && { readDowntime }),
    ...(stops.length > 0 && {
      longestStop: {
        badMs: Math.max(...stops.map(({ badMs }) => badMs)),
        recovered: stops.every(({ recovered }) => recovered),
      },
    }),
    ...(whole && { wholeAfterMs: whole.atMs }),
    ...(recovery && { recovery }),
  }
}

/** Zones that were down at different times add up. The results of earlier releases have only the longest of them. */
function together(longest: Downtime | undefined, judged?: Downtime): Downtime | undefined {
  if (!judged) return longest
  return { ...judged, recovered: judged.recovered && longest?.recovered !== false }
}
