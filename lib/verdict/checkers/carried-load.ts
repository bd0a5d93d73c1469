import type { CarriedLoad } from '../../base/model/carried-load.ts'
import { isUnrecorded } from '../../base/model/operation.ts'
import { tenths } from '../../base/std/tenths.ts'
import {
  kindsIn,
  latencyMs,
  lateShare,
  type LoadScope,
  type Operation,
  p99,
  type Sample,
  sampleOf,
  shareIn,
  TELLING_NS,
  waitingFor,
} from '../judge/carried.ts'
import { type Case, casesOf, type LoadRecord } from '../judge/cases.ts'
import { baselineOf } from '../judge/baseline.ts'
import { SLOW_NS } from '../judge/outage.ts'
import { bottleneckIn } from '../judge/own-trouble.ts'
import { serversIn } from '../judge/server-use.ts'
import { isIn, lengthOf, SECOND_NS, type Span, timeIn } from '../judge/span.ts'
import { countOf } from '../judge/counting.ts'
import { overloadUntil } from './served-rate.ts'

/** The servers may have been slow all along. An overload that the fault has caused makes them so much slower. */
const SLOWER = 5
/**
 * At a stated rate, the clients send the newest operation first, and let the excess time out. The others then wait
 * only in the servers' own queues.
 */
const SHEDDING = { slower: 1.5, medianMs: 10 } as const

/**
 * The figures that results print of the load during a fault. They are those that its limits are judged by.
 *
 * @param takesServers whether the fault has left fewer servers with the load
 * @returns undefined if the clients have hardly run then
 */
export function measureLoad(
  load: LoadRecord,
  scope: LoadScope,
  takesServers: boolean,
): CarriedLoad | undefined {
  const { seen, recorded, better } = casesOf(load)
  const sample = sampleOf(load, scope)
  const { failover } = sample
  const zones = [...new Set([...scope.zones.writes, ...scope.zones.reads])].toSorted()
  const own = [...seen.logged, ...seen.background].filter(
    (one) => zones.includes(one.zone) && !isUnrecorded(one),
  )
  const during = own.filter(({ dueNs }) => isIn(dueNs, sample))
  const taken = during.filter(({ forZone }) => forZone !== undefined)
  const span = [taken, during].map(wholeSecondsOf).find((one) => lengthOf(one) > 0)
  if (!span) return undefined
  const leftOut = [...(failover ? [waitingFor(failover)] : []), ...(load.searches ?? [])]
  const lengthNs = lengthOf(span) - timeIn(leftOut)(span)
  if (lengthNs <= 0) return undefined
  const answers = sample.of(seen).filter((one) => !isUnrecorded(one))
  const { bad, due } = shareIn(answers, span, (one) => !isServed(one))
  const usual = own.filter((one) => one.doneNs < sample.fromNs && isServed(one))
  const overload =
    takesServers && usual.length > 0 && lengthOf(span) >= TELLING_NS
      ? overloadOf(during, span.untilNs, latencyMs(usual, 0.5), load)
      : undefined
  const bottleneck = bottleneckIn(load.busy, sample)
  const { statedRate, checks } = load
  const servers = serversIn(load, scope, sample)
  const rateOf = (count: number): number => tenths((SECOND_NS * count) / lengthNs)
  return {
    zones,
    forZones: [...new Set(taken.flatMap(({ forZone }) => forZone ?? []))].toSorted(),
    offeredPerSecond: rateOf(due),
    servedPerSecond: rateOf(due - bad),
    ...figuresOf(load, scope, sample, recorded),
    ...p99Before(load, scope, baselineOf(usual, sample.fromNs)),
    ...(failover && { failoverMs: Math.round(lengthOf(failover) / 1e6) }),
    ...(overload && { overload }),
    ...(bottleneck && {
      bottleneck: {
        of: bottleneck,
        share: timeIn(load.busy)(sample) / (lengthOf(sample) - timeIn(load.searches)(sample)),
        ...withoutKinds(figuresOf(load, scope, sample, better.at(-1) ?? recorded)),
      },
    }),
    ...(statedRate !== undefined && { statedRate }),
    ...(servers.length > 0 && { servers }),
    ...(checks && { checks }),
  }
}

type Figures = Pick<CarriedLoad, 'p99Ms' | 'p99MsOf' | 'hasNoP99' | 'lateShare'>

function figuresOf(load: LoadRecord, scope: LoadScope, sample: Sample, one: Case): Figures {
  const all = kindsIn(load, scope).flatMap((kind) => {
    const ms = p99(sample, kind)(one).slowest?.ms
    return ms === undefined ? [] : [[kind, tenths(ms)] as const]
  })
  const highestMs = Math.max(...all.map(([, ms]) => ms))
  const { bad, due } = lateShare(sample)(one)
  return {
    p99MsOf: Object.fromEntries(all.filter(([, ms]) => ms < Infinity)),
    ...(Number.isFinite(highestMs) && { p99Ms: highestMs }),
    ...(highestMs === Infinity && { hasNoP99: true }),
    ...(due > 0 && { lateShare: bad / due }),
  }
}

function withoutKinds({ p99MsOf: _kinds, ...rest }: Figures): Figures {
  return rest
}

/** Only the answers count. */
function p99Before(
  load: LoadRecord,
  { zones, fromNs }: LoadScope,
  baseline: Span | undefined,
): Pick<CarriedLoad, 'p99BeforeMs'> {
  if (!baseline) return {}
  const isUsual = (one: Operation): boolean => isServed(one) && one.doneNs < fromNs
  const [logged, background] = [load.logged.filter(isUsual), load.background.filter(isUsual)]
  const scope = { zones, ...baseline }
  const answers = { logged, background, busy: [] }
  const { p99Ms } = figuresOf(answers, scope, sampleOf(answers, scope), casesOf(answers).seen)
  return p99Ms === undefined ? {} : { p99BeforeMs: p99Ms }
}

function overloadOf(
  due: readonly Operation[],
  untilNs: number,
  usualMs: number,
  { statedRate }: LoadRecord,
): CarriedLoad['overload'] {
  const failed = due.filter((one) => !isServed(one) && one.dueNs >= untilNs - TELLING_NS)
  const timedOut = failed.filter(({ dueNs, doneNs }) => doneNs - dueNs > SLOW_NS)
  const sheds = statedRate !== undefined && 2 * countOf(timedOut) > countOf(failed)
  const { promptPerSecond = 0, medianMs = 0 } =
    overloadUntil(due, untilNs, sheds ? SHEDDING.medianMs : undefined) ?? {}
  if (medianMs <= (sheds ? SHEDDING.slower : SLOWER) * usualMs) return undefined
  return { promptPerSecond, medianMs: tenths(medianMs), medianBeforeMs: tenths(usualMs) }
}

/** The background load is counted by whole seconds. */
function wholeSecondsOf(operations: readonly Operation[]): Span {
  const seconds = operations.map(({ dueNs }) => dueNs / SECOND_NS)
  return {
    fromNs: Math.ceil(seconds.reduce((a, b) => Math.min(a, b), Infinity)) * SECOND_NS,
    untilNs: Math.floor(seconds.reduce((a, b) => Math.max(a, b), -Infinity)) * SECOND_NS,
  }
}

function isServed({ outcome }: Operation): boolean {
  return outcome === 'ok'
}
