import type { CarriedLoad } from '../../base/model/carried-load.ts'
import type { Downtime, FaultNumbers } from '../../base/model/fault-numbers.ts'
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
    const { clients = [], application = [] } = Object.groupBy(own, ({ subject }) => subject)
    const judgedDowntime = { clients: worstOf(clients), application: worstOf(application) }
    return { ...fault, ...figuresOf(clients), judgedDowntime }
  })
}

/** One entry of the numbers may span several faults, and several loads. It shows the worst of them. */
function figuresOf(all: readonly Judged[]): Pick<FaultNumbers, 'load' | 'downtimeAtMostMs'> {
  if (all.length === 0) return {}
  const carried = all
    .flatMap(({ load, window }) => measureLoad(load, window.untilHeal, window.takesServers) ?? [])
    .toSorted(worstLast)
    .at(-1)
  const [headroom] = all.flatMap(({ load, window }) => headroomIn(load, window) ?? [])
  const worstMs = Math.max(
    ...all.flatMap(({ load, window }) =>
      GROUPS.map((kind) => measure(load, downtime(window.ofServed, kind)).worst),
    ),
  )
  return {
    ...(carried && { load: { ...carried, ...(headroom && { headroom }) } }),
    downtimeAtMostMs: worstMs < Infinity ? worstMs : null,
  }
}

/** A load of which over 1 % failed has no p99, so the share that was served only decides among those. */
function worstLast(a: CarriedLoad, b: CarriedLoad): number {
  const p99Of = ({ hasNoP99, p99Ms = 0 }: CarriedLoad): number =>
    hasNoP99 ? Number.MAX_VALUE : p99Ms
  const shareOf = (one: CarriedLoad): number => one.servedPerSecond / one.offeredPerSecond
  return p99Of(a) - p99Of(b) || shareOf(b) - shareOf(a)
}

/** The longest downtime of each kind that had any. */
function worstOf(all: readonly Judged[]): Partial<Record<OperationGroup, Downtime>> {
  const worst: Partial<Record<OperationGroup, Downtime>> = {}
  for (const kind of GROUPS) {
    const each = all.map((one) => provenDowntime(one, kind)).filter(({ badMs }) => badMs > 0)
    if (each.length === 0) continue
    worst[kind] = {
      badMs: Math.max(...each.map(({ badMs }) => badMs)),
      recovered: each.every(({ recovered }) => recovered),
    }
  }
  return worst
}

/** What the records prove is only a lower bound if some are missing. An outage that the heal has ended is over. */
function provenDowntime({ load, window }: Judged, kind: OperationGroup): Downtime {
  const { ofServed } = window
  const endings = ofServed.endings.filter(({ untilNs }) => untilNs === ofServed.untilNs)
  const figure = downtime({ ...ofServed, endings }, kind)
  const { seen, recorded } = casesOf(load)
  const [{ badMs }, atMost] = [figure(recorded).outage, figure(seen).outage]
  return { badMs, recovered: atMost.recovered && atMost.badMs === badMs }
}
