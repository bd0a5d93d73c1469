import { declarationOf } from '../base/model/built-in-faults.ts'
import type { CarriedLoad, InjectedFault } from '../base/model/fault-numbers.ts'
import { isUnrecorded } from '../base/model/operation.ts'
import { formatDuration } from '../base/std/text.ts'
import { quantilesMs } from '../verdict/checkers/findings.ts'
import { overloadUntil } from '../verdict/checkers/served-rate.ts'
import { tenths } from './tenths.ts'
import type { ServedOperation, ServiceWindow, ZoneOperations } from './zone-service.ts'

/** A shorter time has no rate. */
const SHORTEST_MS = 1000
/** The servers may have been slow all along. An overload that the fault has caused makes them so much slower. */
const SLOWER = 5
/** A shorter fault may have had only its failover. */
const TELLING_MS = 15_000

/** The offered and the served rate during a fault; undefined if the clients have hardly run then. */
export function carriedLoad(
  clients: readonly ZoneOperations[],
  { fromMs, healMs = Infinity, steadyMs }: ServiceWindow,
  injected: readonly InjectedFault[],
): CarriedLoad | undefined {
  const taken = dueIn(clients, fromMs, steadyMs).filter(({ forZone }) => forZone !== undefined)
  const forZones = [...new Set(taken.flatMap(({ forZone }) => forZone ?? []))].toSorted()
  const left = clients.filter(({ zone }) => !forZones.includes(zone))
  const [beginMs, endMs] = spanOf(taken.length > 0 ? taken : dueIn(left, fromMs, steadyMs))
  if (!(endMs - beginMs >= SHORTEST_MS)) return undefined
  const [before, due] = [dueIn(left, -Infinity, fromMs), dueIn(left, beginMs, endMs)]
  const [usual, during] = [latenciesOf(before), latenciesOf(due)]
  const untilMs = Math.min(healMs, endMs)
  const takesServers = injected.some(({ name }) =>
    ['zone', 'nodes'].includes(declarationOf(name)?.breaks ?? ''),
  )
  const overload =
    takesServers && usual && untilMs - beginMs >= TELLING_MS
      ? overloadOf(due, untilMs, usual.p50)
      : undefined
  return {
    zones: left.map(({ zone }) => zone),
    forZones,
    offeredPerSecond: rateOf(due, endMs - beginMs),
    servedPerSecond: rateOf(due.filter(isServed), endMs - beginMs),
    ...(during && { p99Ms: tenths(during.p99) }),
    ...(usual && { p99BeforeMs: tenths(usual.p99) }),
    ...(overload && { overload }),
  }
}

function overloadOf(
  due: readonly ServedOperation[],
  untilMs: number,
  usualMs: number,
): CarriedLoad['overload'] {
  const timed = due.map(({ outcome, dueMs, doneMs }) => ({
    outcome,
    dueNs: dueMs * 1e6,
    doneNs: doneMs * 1e6,
  }))
  const { promptPerSecond = 0, medianMs = 0 } = overloadUntil(timed, untilMs * 1e6) ?? {}
  if (medianMs <= SLOWER * usualMs) return undefined
  return { promptPerSecond, medianMs: tenths(medianMs), medianBeforeMs: tenths(usualMs) }
}

function dueIn(
  clients: readonly ZoneOperations[],
  fromMs: number,
  untilMs: number,
): ServedOperation[] {
  return clients.flatMap(({ operations }) =>
    operations.filter((one) => one.dueMs >= fromMs && one.dueMs < untilMs && !isUnrecorded(one)),
  )
}

/** The last reads are no part of the load, so it ends with its last write, if it has any. */
function spanOf(operations: readonly ServedOperation[]): [fromMs: number, untilMs: number] {
  const writes = operations.filter(({ kind }) => !kind?.startsWith('read'))
  const timesMs = (writes.length > 0 ? writes : operations).map(({ dueMs }) => dueMs)
  return [
    timesMs.reduce((a, b) => Math.min(a, b), Infinity),
    timesMs.reduce((a, b) => Math.max(a, b), -Infinity),
  ]
}

function isServed({ outcome }: ServedOperation): boolean {
  return outcome === 'ok'
}

function latenciesOf(
  operations: readonly ServedOperation[],
): ReturnType<typeof quantilesMs> | undefined {
  const lengthsNs = operations.filter(isServed).map(({ dueMs, doneMs }) => (doneMs - dueMs) * 1e6)
  return lengthsNs.length === 0 ? undefined : quantilesMs(lengthsNs)
}

function rateOf({ length }: readonly unknown[], ms: number): number {
  return tenths((1000 * length) / ms)
}

/** `2 zones served 59 of 60 operations a second, and the 99th percentile rose from 12 ms to 48 ms.` */
export function loadSentences(load: CarriedLoad | undefined): string[] {
  if (!load) return []
  const { zones, forZones, offeredPerSecond, servedPerSecond, p99Ms, p99BeforeMs } = load
  const left = `${zones.length} ${zones.length === 1 ? 'zone' : 'zones'}`
  const who = forZones.length > 0 ? `With the whole load, ${left}` : 'The database'
  const served = `${who} served ${rateText(servedPerSecond)} of ${rateText(offeredPerSecond)} operations a second`
  if (p99Ms === undefined || p99BeforeMs === undefined) return [`${served}.`]
  const [from, to] = [formatDuration(p99BeforeMs), formatDuration(p99Ms)]
  const change = `${p99Ms > p99BeforeMs ? 'rose' : 'fell'} from ${from} to`
  return [`${served}, and the 99th percentile ${from === to ? 'stayed at' : change} ${to}.`]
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
