import { declarationOf } from '../base/model/built-in-faults.ts'
import type { CarriedLoad, InjectedFault } from '../base/model/fault-numbers.ts'
import { isUnrecorded } from '../base/model/operation.ts'
import { formatDuration } from '../base/std/text.ts'
import { quantilesMs } from '../verdict/checkers/findings.ts'
import { SLOW_NS } from '../verdict/checkers/outage.ts'
import type { ServedOperation, ServiceWindow, ZoneOperations } from './zone-service.ts'

/** A shorter time has no rate. */
const SHORTEST_MS = 1000
/**
 * Overloaded servers still answer, but most of their answers are slow. A failover gives no answers, and a lost
 * server that still gets requests leaves the others prompt.
 */
const OVERLOAD = { lastMs: 15_000, served: 0.05, prompt: 0.9, slower: 5, medianMs: 100 } as const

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
    takesServers && usual && untilMs - beginMs >= OVERLOAD.lastMs
      ? overloadOf(dueIn(left, untilMs - OVERLOAD.lastMs, untilMs), usual.p50)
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

function overloadOf(due: readonly ServedOperation[], usualMs: number): CarriedLoad['overload'] {
  const served = due.filter(isServed)
  const prompt = served.filter(({ dueMs, doneMs }) => doneMs - dueMs <= SLOW_NS / 1e6)
  const medianMs = latenciesOf(due)?.p50 ?? 0
  const isOverloaded =
    served.length > OVERLOAD.served * due.length &&
    prompt.length < OVERLOAD.prompt * due.length &&
    medianMs > Math.max(OVERLOAD.medianMs, OVERLOAD.slower * usualMs)
  if (!isOverloaded) return undefined
  const promptPerSecond = rateOf(prompt, OVERLOAD.lastMs)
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

function tenths(value: number): number {
  return Math.round(value * 10) / 10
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
