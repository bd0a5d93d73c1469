import type { FaultNumbers } from '../../base/model/fault-numbers.ts'
import { DEFAULT_RTO_MS } from '../../base/model/zone-trial.ts'
import { measureLoad } from '../checkers/carried-load.ts'
import { headroomIn } from '../headroom/goal.ts'
import { casesOf, type LoadRecord } from '../judge/cases.ts'
import { GROUPS, type OperationGroup } from '../judge/operation-groups.ts'
import { downtime } from '../judge/downtime.ts'
import { measure } from '../judge/limit.ts'
import { type FaultWindow, faultWindows } from './fault-windows.ts'
import type { ScenarioRecord } from './record.ts'

/** A fault's time in the phases and in its numbers comes from the same event, but is rounded. */
const ROUNDING_MS = 1

interface Judged {
  readonly load: LoadRecord
  readonly window: FaultWindow
}

/** Adds the judge's figures to the numbers of a scenario's faults, so that results print what was judged. */
export function withLoadFigures(
  numbers: readonly FaultNumbers[],
  { loads, demands }: Pick<ScenarioRecord, 'loads' | 'demands'>,
): FaultNumbers[] {
  const windows = loads.flatMap((one) =>
    faultWindows(one, demands.goals?.rtoMs ?? DEFAULT_RTO_MS).map((window) => ({
      window,
      subject: one.subject,
      load: one.load,
      atMs: one.startedAtMs + window.fromNs / 1e6 + ROUNDING_MS,
    })),
  )
  return numbers.map((fault, at) => {
    const nextMs = numbers[at + 1]?.startedAtMs ?? Infinity
    const own = windows.filter(({ atMs }) => atMs >= fault.startedAtMs && atMs < nextMs)
    if (own.length === 0) return fault
    const clients = own.findLast(({ subject }) => subject === 'clients')
    const application = own.findLast(({ subject }) => subject === 'application')
    return {
      ...fault,
      ...(clients && figuresOf(clients)),
      sparedDowntimeMs: {
        ...(clients && { clients: provenDowntimeMs(clients) }),
        ...(application && { application: provenDowntimeMs(application) }),
      },
    }
  })
}

function figuresOf({ load, window }: Judged): Pick<FaultNumbers, 'load' | 'downtimeAtMostMs'> {
  const carried = measureLoad(load, window.untilHeal, window.takesServers)
  const headroom = headroomIn(load, window)
  const worstMs = Math.max(
    ...GROUPS.map((kind) => measure(load, downtime(window.ofSpared, kind)).worst),
  )
  return {
    ...(carried && { load: { ...carried, ...(headroom && { headroom }) } }),
    downtimeAtMostMs: worstMs < Infinity ? worstMs : null,
  }
}

function provenDowntimeMs({ load, window }: Judged): Record<OperationGroup, number> {
  const badMs = (kind: OperationGroup): number =>
    downtime(window.ofSpared, kind)(casesOf(load).recorded).outage.badMs
  return { writes: badMs('writes'), reads: badMs('reads') }
}
