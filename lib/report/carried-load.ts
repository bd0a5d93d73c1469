import { declarationOf } from '../base/model/built-in-faults.ts'
import type { CarriedLoad } from '../base/model/carried-load.ts'
import type { InjectedFault } from '../base/model/fault-numbers.ts'
import { NO_LOAD_FACTS } from '../base/model/rate.ts'
import { formatDuration } from '../base/std/text.ts'
import { type LoggedOperation, measureLoad } from '../verdict/checkers/carried-load.ts'
import type { LoadOnRunClock, ServiceWindow, ZoneOperations } from './zone-service.ts'

/** See `measureLoad`. */
export function carriedLoad(
  clients: readonly ZoneOperations[],
  { fromMs, healMs = Infinity, steadyMs }: ServiceWindow,
  injected: readonly InjectedFault[],
  { startsAtMs, facts }: LoadOnRunClock = { startsAtMs: 0, facts: NO_LOAD_FACTS },
): CarriedLoad | undefined {
  const toNs = (ms: number): number => Math.round((ms - startsAtMs) * 1e6)
  const history = clients.flatMap(({ zone, operations }) =>
    operations.map(({ dueMs, doneMs, kind = 'insert', key = '', ...rest }): LoggedOperation =>
      Object.assign(rest, { zone, kind, key, dueNs: toNs(dueMs), doneNs: toNs(doneMs) }),
    ),
  )
  const takesServers = injected.some(({ name }) =>
    ['zone', 'nodes'].includes(declarationOf(name)?.breaks ?? ''),
  )
  const untilNs = toNs(Math.min(healMs, steadyMs))
  return measureLoad(history, facts, {
    fromNs: toNs(fromMs),
    untilNs,
    takesServers,
    endsByItself: steadyMs < healMs,
  })
}

const SHARED_CORES =
  "Only a cluster can tell whether fewer servers carry this rate, because the lab's zones share their cores, and the servers have no CPU limits that fit into those."

/** `2 zones served 59 of 60 operations a second, and the 99th percentile rose from 12 ms to 48 ms.` */
export function loadSentences(load: CarriedLoad | undefined): string[] {
  if (!load) return []
  const { zones, forZones, offeredPerSecond, servedPerSecond, failoverMs, sharesCores } = load
  const left = `${zones.length} ${zones.length === 1 ? 'zone' : 'zones'}`
  const when = failoverMs === undefined ? '' : ' outside the downtime'
  const who = forZones.length > 0 ? `With the whole load, ${left}` : 'The database'
  const served = `${who} served ${rateText(servedPerSecond)} of ${rateText(offeredPerSecond)} operations a second${when}`
  return [
    `${served}${latencyText(load)}.`,
    ...(sharesCores && !load.overload ? [SHARED_CORES] : []),
  ]
}

function latencyText({ p99Ms, p99BeforeMs }: CarriedLoad): string {
  if (p99Ms === undefined || p99BeforeMs === undefined) return ''
  const [from, to] = [formatDuration(p99BeforeMs), formatDuration(p99Ms)]
  const change = `${p99Ms > p99BeforeMs ? 'rose' : 'fell'} from ${from} to`
  return `, and the 99th percentile ${from === to ? 'stayed at' : change} ${to}`
}

export function overloadSentences(load: CarriedLoad | undefined): string[] {
  if (!load?.overload) return []
  const { promptPerSecond, medianMs, medianBeforeMs } = load.overload
  return [
    `The surviving servers seem to have been overloaded. Before the heal, they answered ${rateText(promptPerSecond)} of ${rateText(load.offeredPerSecond)} operations a second in time, ` +
      `and the median latency had risen from ${formatDuration(medianBeforeMs)} to ${formatDuration(medianMs)}.`,
  ]
}

function rateText(perSecond: number): string {
  return perSecond.toLocaleString('en-US', { maximumFractionDigits: perSecond < 10 ? 1 : 0 })
}
