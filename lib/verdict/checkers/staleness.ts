import type { OperationRecord } from '../../base/model/operation.ts'
import type { Measure } from '../../base/model/scenario.ts'
import type { Judgement } from '../../base/model/verdict.ts'
import { formatDuration } from '../../base/std/text.ts'
import { judge, type Quantiles, quantilesMs, seconds } from './findings.ts'
import { collectSets, type Element } from './set-elements.ts'
import { missedBy } from './receipts.ts'

export interface StalenessOptions {
  /** The largest difference between any client's clock and the common one. */
  readonly clockUncertaintyNs: number
}

/** The age of the data that one server showed to the clients of one zone. */
export type ServerStaleness = {
  readonly zone: string
  readonly server: string
  readonly reads: number
  /** Reads that certainly missed a write that had been acknowledged. */
  readonly behind: number
  /** By how much the reads were behind, certainly and possibly; the truth lies between the two. */
  readonly atLeastMs: Quantiles
  readonly atMostMs: Quantiles
  /** When the read was sent that was furthest behind, since the clients' start. */
  readonly oldestSentMs: number
}

export type StalenessEvidence = {
  readonly servers: readonly ServerStaleness[]
  readonly details: readonly string[]
}

/** The age of the data that a read showed, as two bounds; nanoseconds, -∞ if it missed nothing. */
interface Age {
  readonly read: OperationRecord
  readonly atLeastNs: number
  readonly atMostNs: number
}

/**
 * How far behind the reads are that may go to replicas (those not of the latest state). A read's
 * staleness is the time from when the oldest write that it misses took effect until the read took
 * effect (t-staleness; Bailis et al., Probabilistically Bounded Staleness, 2012). Neither moment is
 * known exactly, but each lies between the sending and the answer. So there are two bounds:
 * - at least: from the earliest acknowledgement among the missed writes until the read was sent
 * - at most: from the earliest sending among the missed writes until the read was answered
 *
 * Both include the clocks' uncertainty, and are never below 0. A write with an unknown outcome
 * counts for the upper bound once any read found it. An id that no later read finds is lost, not
 * late: `checkDurability` reports that. Registers need one writer with rising timestamps.
 *
 * This only measures and has no limits: it is unknown only if there was nothing to measure. Linear
 * in the size of the history, except for sorting.
 */
export function checkStaleness(
  history: Iterable<OperationRecord>,
  { clockUncertaintyNs }: StalenessOptions,
): Judgement<StalenessEvidence> {
  const records = [...history]
  const ages = [...agesOfSets(records), ...agesOfRegisters(records)].map(
    ({ read, atLeastNs, atMostNs }): Age => ({
      read,
      atLeastNs: Math.max(0, atLeastNs - 2 * clockUncertaintyNs),
      atMostNs: Math.max(0, atMostNs + 2 * clockUncertaintyNs),
    }),
  )
  const servers = [...Map.groupBy(ages, ({ read }) => read.zone)]
    .flatMap(([zone, ofZone]) => measure(zone, ofZone))
    .toSorted((a, b) => a.zone.localeCompare(b.zone) || a.server.localeCompare(b.server))
  const unknown = servers.length === 0 ? ['No read was answered by a server that may lag.'] : []
  return judge([], unknown, told(servers), { servers })
}

function measure(zone: string, ofZone: readonly Age[]): ServerStaleness[] {
  const servers = Map.groupBy(ofZone, ({ read }) => read.coordinator ?? 'nobody knows whom')
  return Array.from(servers, ([server, ages]) => ({
    zone,
    server,
    reads: ages.length,
    behind: ages.filter(({ atLeastNs }) => atLeastNs > 0).length,
    atLeastMs: quantilesMs(ages.map(({ atLeastNs }) => atLeastNs)),
    atMostMs: quantilesMs(ages.map(({ atMostNs }) => atMostNs)),
    oldestSentMs: ages.reduce((a, b) => (b.atLeastNs > a.atLeastNs ? b : a)).read.sentNs / 1e6,
  }))
}

function agesOfSets(records: readonly OperationRecord[]): Age[] {
  const sets = collectSets(records, ({ latest }) => latest === true)
  return Array.from(sets, ({ reads, elements }) => {
    const all = [...elements.values()]
    const acknowledged = all
      .filter(({ insert }) => insert?.outcome === 'ok')
      .toSorted((a, b) => endOf(a) - endOf(b))
    const possible = all.toSorted((a, b) => beginOf(a) - beginOf(b))
    return reads.records.filter(mayLag).map((read): Age => {
      const isLacking = missedBy(read)
      const isMissed = ({ value, lastFoundNs }: Element): boolean =>
        isLacking(value) && lastFoundNs > read.sentNs
      const known = acknowledged.find(isMissed)
      const oldest = possible.find(isMissed)
      return {
        read,
        atLeastNs: known === undefined ? Number.NEGATIVE_INFINITY : read.sentNs - endOf(known),
        atMostNs: oldest === undefined ? Number.NEGATIVE_INFINITY : read.doneNs - beginOf(oldest),
      }
    })
  }).flat()
}

function endOf({ insert }: Element): number {
  return insert?.doneNs ?? Number.POSITIVE_INFINITY
}

function beginOf({ insert }: Element): number {
  return insert?.sentNs ?? Number.POSITIVE_INFINITY
}

function agesOfRegisters(records: readonly OperationRecord[]): Age[] {
  const registers = Map.groupBy(records, ({ key }) => key)
  return [...registers.values()].flatMap((register) => {
    const reads = register.filter(({ kind, outcome }) => kind === 'read' && outcome === 'ok')
    const shown = new Set(reads.map(({ found }) => found?.[0]?.value))
    const writes = register
      .filter(
        ({ kind, outcome, value }) =>
          kind === 'write' && (outcome === 'ok' || (outcome === 'info' && shown.has(value))),
      )
      .toSorted((a, b) => (b.timestampMicros ?? 0) - (a.timestampMicros ?? 0))
    // The earliest acknowledgement and the earliest sending of a write and all newer ones.
    let end = Number.POSITIVE_INFINITY
    let begin = Number.POSITIVE_INFINITY
    const since = new Map<string | undefined, { readonly end: number; readonly begin: number }>()
    for (const write of writes) {
      since.set(write.value, { end, begin })
      if (write.outcome === 'ok') end = Math.min(end, write.doneNs)
      begin = Math.min(begin, write.sentNs)
    }
    since.set(undefined, { end, begin })
    return reads.filter(mayLag).flatMap((read): Age[] => {
      const newer = since.get(read.found?.[0]?.value)
      // A value that nobody wrote, or whose write was refused, is wrong, not old.
      if (newer === undefined) return []
      return [{ read, atLeastNs: read.sentNs - newer.end, atMostNs: read.doneNs - newer.begin }]
    })
  })
}

function mayLag({ latest }: OperationRecord): boolean {
  return latest !== true
}

/** Describes the server with the oldest read. The table has all servers. */
function told(servers: readonly ServerStaleness[]): string {
  const [reads, behind] = [sum(servers, 'reads'), sum(servers, 'behind')]
  const [oldest] = behind === 0 ? [] : servers.toSorted((a, b) => b.atMostMs.max - a.atMostMs.max)
  return oldest === undefined
    ? `None of ${reads} reads is known to be behind.`
    : `${behind} of ${reads} reads were behind, the oldest by ${rangeOf(oldest)} (${oldest.server}, read from ${oldest.zone}).`
}

function sum(servers: readonly ServerStaleness[], what: 'reads' | 'behind'): number {
  return servers.reduce((total, server) => total + server[what], 0)
}

function rangeOf({ atLeastMs, atMostMs }: ServerStaleness): string {
  return `${seconds(atLeastMs.max * 1e6)} to ${seconds(atMostMs.max * 1e6)}`
}

/** How far each server was behind. There is no limit for it. */
export function stalenessMeasures(servers: readonly ServerStaleness[]): Measure[] {
  return servers.map((server) => ({
    of: `${server.server}, read from ${server.zone}`,
    what: `${server.behind} of ${server.reads} reads behind`,
    value: `the oldest by ${rangeOf(server)}`,
  }))
}

interface FreshnessOptions extends StalenessOptions {
  readonly maxAgeMs: number
  /** When the first fault began. */
  readonly faultNs?: number | undefined
}

/**
 * Whether no read missed a write that had been acknowledged more than this long before the read was sent.
 * Only the lower bound counts, because a write that is still under way need not show.
 */
export function checkFreshness(
  history: Iterable<OperationRecord>,
  { maxAgeMs, faultNs = 0, ...options }: FreshnessOptions,
): Judgement<StalenessEvidence> & { readonly measures: Measure[]; readonly reads: number } {
  const measured = checkStaleness(history, options)
  const { servers } = measured.evidence
  const limit = formatDuration(maxAgeMs)
  const measures = servers.map(({ server, zone, atLeastMs, oldestSentMs }): Measure => ({
    of: `${server}, read from ${zone}`,
    what: 'age of the oldest read',
    ...(oldestSentMs * 1e6 < faultNs && { phase: 'before' }),
    value: formatDuration(atLeastMs.max),
    limit: `at most ${limit}`,
    holds: atLeastMs.max <= maxAgeMs,
  }))
  const result = { ...measured, measures, reads: sum(servers, 'reads') }
  if (!Number.isFinite(options.clockUncertaintyNs)) {
    const summary = 'The clock of a client was never compared, so old data would not show.'
    return { ...result, verdict: 'unknown', summary }
  }
  const oldestMs = oldestReadMs(servers)
  if (oldestMs <= maxAgeMs) return result
  const summary = `Reads got data that was up to ${formatDuration(oldestMs)} old (limit: ${limit}). ${measured.summary}`
  return { ...result, verdict: 'false', summary }
}

/** The age that the oldest read certainly had. */
export function oldestReadMs(servers: readonly Pick<ServerStaleness, 'atLeastMs'>[]): number {
  return Math.max(0, ...servers.map(({ atLeastMs }) => atLeastMs.max))
}
