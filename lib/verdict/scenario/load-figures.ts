import type { FaultNumbers } from '../../base/model/fault-numbers.ts'
import { DEFAULT_RTO_MS } from '../../base/model/zone-trial.ts'
import { measureLoad } from '../checkers/carried-load.ts'
import { headroomIn } from '../headroom/goal.ts'
import { GROUPS } from '../judge/operation-groups.ts'
import { downtime } from '../judge/downtime.ts'
import { measure } from '../judge/limit.ts'
import { faultWindows } from './fault-windows.ts'
import type { ScenarioRecord } from './record.ts'

/** A fault's time in the phases and in its numbers comes from the same event, but is rounded. */
const ROUNDING_MS = 1

/** Adds the judge's figures to the numbers of a scenario's faults, so that results print what was judged. */
export function withLoadFigures(
  numbers: readonly FaultNumbers[],
  { loads, demands }: Pick<ScenarioRecord, 'loads' | 'demands'>,
): FaultNumbers[] {
  const windows = loads
    .filter(({ subject }) => subject === 'clients')
    .flatMap((one) =>
      faultWindows(one, demands.goals?.rtoMs ?? DEFAULT_RTO_MS).map((window) => ({
        window,
        load: one.load,
        atMs: one.startedAtMs + window.fromNs / 1e6 + ROUNDING_MS,
      })),
    )
  return numbers.map((fault, at) => {
    const nextMs = numbers[at + 1]?.startedAtMs ?? Infinity
    const found = windows.findLast(({ atMs }) => atMs >= fault.startedAtMs && atMs < nextMs)
    if (!found) return fault
    const { window, load } = found
    const carried = measureLoad(load, window.untilHeal, window.takesServers)
    const headroom = headroomIn(load, window)
    const worstMs = Math.max(
      ...GROUPS.map((kind) => measure(load, downtime(window.ofSpared, kind)).worst),
    )
    return {
      ...fault,
      ...(carried && { load: { ...carried, ...(headroom && { headroom }) } }),
      downtimeAtMostMs: worstMs < Infinity ? worstMs : null,
    }
  })
}
