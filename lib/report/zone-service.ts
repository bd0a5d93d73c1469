import { baselineOf } from '../verdict/judge/baseline.ts'
import { latencyMs } from '../verdict/judge/carried.ts'
import { STEADY_NS } from '../verdict/judge/downtime.ts'
import { longestGap } from '../verdict/judge/longest-gap.ts'
import { measureOutage, attemptsOf } from '../verdict/judge/outage.ts'
import { isIn, type Span } from '../verdict/judge/span.ts'
import type { ZoneService } from '../base/model/fault-numbers.ts'
import {
  isUnrecorded,
  type OperationOutcome,
  type OperationRecord,
} from '../base/model/operation.ts'
import type { Hold } from '../base/model/fault-events.ts'
import type { LoadFacts } from '../base/model/rate.ts'
import { tenths } from '../base/std/tenths.ts'

/** An operation of a client; times are milliseconds of the run's clock. */
export interface ServedOperation extends Partial<
  Pick<
    OperationRecord,
    'kind' | 'key' | 'lane' | 'error' | 'latest' | 'pinned' | 'stale' | 'forZone'
  >
> {
  readonly dueMs: number
  /** When its outcome was known. */
  readonly doneMs: number
  readonly outcome: OperationOutcome
}

/** The operations of one zone's clients. */
export interface ZoneOperations {
  readonly zone: string
  readonly operations: readonly ServedOperation[]
  readonly clockUncertaintyMs: number
}

/** The facts of a load, whose times count from its start. */
export interface LoadOnRunClock {
  readonly startsAtMs: number
  readonly facts: LoadFacts
}

/**
 * The time of a fault for one zone: the injection, the time when it should be served as before, and
 * the end.
 */
export interface ServiceWindow {
  readonly fromMs: number
  /** When the heal began. */
  readonly healMs?: number | undefined
  /** The holds that have delayed a heal. */
  readonly holds?: readonly Hold[]
  /** Operations that were due later neither count nor fail. */
  readonly steadyMs: number
  /** Acknowledgements count until this time. */
  readonly untilMs: number
}

/** A zone that is served without a failure for this time has recovered. */
const SETTLED_MS = STEADY_NS / 1e6

/** A stretch in which operations fail; others may be served meanwhile. */
interface Outage {
  /** When the first operation that failed was due. */
  readonly fromMs: number
  /** When the last operation that failed was due. */
  lastMs: number
  /** The first acknowledgement of an operation that was due later. */
  servedMs?: number
  /** Whether it has been served for so long since then that the next failure is another outage. */
  isOver: boolean
}

/**
 * How well a zone was served during a fault. An outage begins when its first failed operation was
 * due. It ends with the first acknowledgement after its last failed one, because one node may serve
 * a client while another doesn't answer it. A gap begins when the next operation after an
 * acknowledgement was due, and ends with the next acknowledgement. Operations that were running at
 * the injection wait from then on. If they failed, they are part of an outage, but they don't count
 * as due, nor for the bad seconds, which must be those that the judge finds.
 */
export function zoneService(
  { zone, operations, clockUncertaintyMs }: ZoneOperations,
  { fromMs, healMs, holds = [], steadyMs, untilMs }: ServiceWindow,
): ZoneService {
  const counts: Record<OperationOutcome, number> = { ok: 0, fail: 0, info: 0 }
  const due = operations.filter(({ dueMs }) => dueMs >= fromMs && dueMs < steadyMs)
  for (const { outcome } of due) counts[outcome] += 1
  const unrecorded = due.filter(isUnrecorded).length
  const waiting = operations
    .filter(({ doneMs }) => doneMs >= fromMs)
    .map((operation) => ({ ...operation, dueMs: Math.max(operation.dueMs, fromMs) }))
    .toSorted((a, b) => a.dueMs - b.dueMs)
  const outages = outagesOf(waiting, { fromMs, steadyMs, untilMs })
  const answers = operations
    .filter(({ outcome }) => outcome === 'ok')
    .map(({ outcome, dueMs, doneMs }) => ({ outcome, dueNs: dueMs * 1e6, doneNs: doneMs * 1e6 }))
  const p99In = (span: Span | undefined): number | undefined => {
    const own = span ? answers.filter(({ dueNs }) => isIn(dueNs, span)) : []
    return own.length === 0 ? undefined : latencyMs(own, 0.99)
  }
  const p99Ms = p99In({ fromNs: fromMs * 1e6, untilNs: steadyMs * 1e6 })
  const p99BeforeMs = p99In(baselineOf(answers, fromMs * 1e6))
  // Downtime counts for as long as the checks count it. The last reads come after the load.
  const lastOfLoad = waiting.findLast((operation) => !isRead(operation)) ?? waiting.at(-1)
  const lastRecordMs = waiting.findLast((operation) => !isUnrecorded(operation))?.dueMs ?? 0
  // A client that dies once all is back has still measured the fault.
  const knownMs = Math.max(steadyMs + SETTLED_MS, lastRecordMs)
  const endMs = Math.min(untilMs, knownMs, lastOfLoad?.dueMs ?? fromMs)
  const downtimeIf = (hasFailed: (operation: ServedOperation) => boolean): BadSeconds => ({
    outages: badSecondsOf(operations, hasFailed, fromMs, endMs),
    ...(healMs !== undefined && {
      outagesAfterHeal: badSecondsOf(waiting, hasFailed, healMs, endMs),
    }),
  })
  const atMost = downtimeIf(hasFailedAtMost)
  const proven = waiting.some(isUnrecorded)
    ? downtimeIf((operation) => operation.outcome !== 'ok' && !isUnrecorded(operation))
    : atMost
  const stillDown = (['writes', 'reads'] as const).filter((kind) => {
    const { badMs, recovered } = atMost.outages[kind]
    const own = waiting.filter((one) => !one.pinned && isRead(one) === (kind === 'reads'))
    const last = outagesOf(own, { fromMs, steadyMs, untilMs }).at(-1)
    return badMs > 0 && !recovered && last !== undefined && last.servedMs === undefined
  })
  // The checks judge steadiness only from when everything is back, and so must the figure beside them.
  const atEnd = badSecondsOf(
    operations,
    hasFailedAtMost,
    Math.max(fromMs, Math.floor(endMs) - SETTLED_MS - 1),
    endMs,
  )
  const steadyAtEnd = (['writes', 'reads'] as const).filter(
    (kind) =>
      !atMost.outages[kind].recovered &&
      atEnd[kind].recovered &&
      !waiting.some((one) => one.dueMs >= steadyMs && one.dueMs < endMs && hasFailedAtMost(one)),
  )
  const heldFor = (kind: 'writes' | 'reads'): number =>
    holds
      .filter(({ expected }) => expected.some((one) => one.zone === zone && one.kind === kind))
      .map((hold) => badSecondsOf(waiting, hasFailedAtMost, hold.fromMs, hold.untilMs)[kind].badMs)
      .reduce((sum, ms) => sum + ms, 0)
  const heldMs = { writes: heldFor('writes'), reads: heldFor('reads') }
  return {
    zone,
    due: due.length,
    ...counts,
    longestGapMs: tenths(longestGapMs(waiting, fromMs, untilMs)),
    // A zone without any requests had no outage, but it was not served either.
    ...(waiting.length === 0
      ? {}
      : recovery(outages, fromMs, Math.min(untilMs, waiting.at(-1)?.dueMs ?? fromMs))),
    ...(waiting.length === 0 ? {} : atMost),
    ...(heldMs.writes + heldMs.reads > 0 && { heldMs }),
    ...(stillDown.length > 0 && { stillDown }),
    ...(steadyAtEnd.length > 0 && { steadyAtEnd }),
    ...(unrecorded > 0 && { unrecorded }),
    ...(totalMs(proven) < totalMs(atMost) && { proven }),
    ...(p99Ms === undefined ? {} : { p99Ms: tenths(p99Ms) }),
    ...(p99BeforeMs === undefined ? {} : { p99BeforeMs: tenths(p99BeforeMs) }),
    clockUncertaintyMs: tenths(clockUncertaintyMs),
  }
}

/** An operation without a record may have failed. */
function hasFailedAtMost({ outcome }: ServedOperation): boolean {
  return outcome !== 'ok'
}

function isRead({ kind }: ServedOperation): boolean {
  return kind?.startsWith('read') === true
}

type BadSeconds = NonNullable<ZoneService['proven']>

function totalMs({ outages, outagesAfterHeal }: BadSeconds): number {
  return [outages, outagesAfterHeal ?? outages]
    .flatMap(({ writes, reads }) => [writes, reads])
    .reduce((sum, { badMs }) => sum + badMs, 0)
}

function badSecondsOf(
  operations: readonly ServedOperation[],
  hasFailed: (operation: ServedOperation) => boolean,
  fromMs: number,
  untilMs: number,
): NonNullable<ZoneService['outages']> {
  const window = { fromNs: fromMs * 1e6, untilNs: untilMs * 1e6, steadyNs: SETTLED_MS * 1e6 }
  const history = operations.map(({ kind = 'write', ...operation }) => ({
    ...operation,
    kind,
    zone: '',
    outcome: hasFailed(operation) ? ('fail' as const) : ('ok' as const),
    dueNs: operation.dueMs * 1e6,
    doneNs: operation.doneMs * 1e6,
  }))
  const { writes, reads } = attemptsOf(history)
  return { writes: measureOutage(writes, window), reads: measureOutage(reads, window) }
}

function outagesOf(
  waiting: readonly ServedOperation[],
  { steadyMs, untilMs }: ServiceWindow,
): Outage[] {
  const outages: Outage[] = []
  for (const { dueMs, doneMs, outcome } of waiting) {
    const last = outages.at(-1)
    if (outcome !== 'ok') {
      if (dueMs >= steadyMs) continue
      if (!last || last.isOver) outages.push({ fromMs: dueMs, lastMs: dueMs, isOver: false })
      else {
        last.lastMs = dueMs
        delete last.servedMs
      }
    } else if (last && !last.isOver && dueMs > last.lastMs && doneMs <= untilMs) {
      last.servedMs = Math.min(last.servedMs ?? doneMs, doneMs)
      last.isOver = dueMs - last.lastMs >= SETTLED_MS
    }
  }
  return outages
}

/** @param endMs the time until which the state of an unserved zone is known */
function recovery(
  outages: readonly Outage[],
  injectedMs: number,
  endMs: number,
): Pick<ZoneService, 'firstFailureMs' | 'rtoMs' | 'servedAgainMs'> {
  const lengthMs = ({ fromMs, servedMs = endMs }: Outage): number => servedMs - fromMs
  const [longest] = outages.toSorted((a, b) => lengthMs(b) - lengthMs(a))
  const [first] = outages
  if (!longest || !first) return { rtoMs: 0 }
  return {
    firstFailureMs: tenths(first.fromMs - injectedMs),
    ...(longest.servedMs === undefined
      ? {}
      : {
          rtoMs: tenths(lengthMs(longest)),
          servedAgainMs: tenths(longest.servedMs - injectedMs),
        }),
  }
}

function longestGapMs(
  waiting: readonly ServedOperation[],
  fromMs: number,
  untilMs: number,
): number {
  const toNs = (ms: number): number => Math.round(ms * 1e6)
  const okNs = waiting
    .filter(({ outcome, doneMs }) => outcome === 'ok' && doneMs <= untilMs)
    .map(({ doneMs }) => toNs(doneMs))
    .toSorted((a, b) => a - b)
  const dueNs = waiting.map(({ dueMs }) => toNs(dueMs))
  const window = { fromNs: toNs(fromMs), untilNs: toNs(untilMs) }
  const loadEndNs = Math.max(dueNs.at(-1) ?? window.fromNs, okNs.at(-1) ?? window.fromNs)
  return longestGap({ okNs, dueNs, loadEndNs }, window).lengthMs
}
