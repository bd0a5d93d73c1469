import { isUnrecorded, type OperationRecord } from '../../base/model/operation.ts'
import type { Counted, LoadFacts } from '../../base/model/rate.ts'
import { firstAbove } from './counting.ts'
import { isOf } from './operation-groups.ts'
import { type Span, timeIn } from './span.ts'

/** All that one set of clients has seen, be they a trial's, a scenario's or an application's. */
export interface LoadRecord extends LoadFacts {
  /** The history. Its times, and all others, count from the clients' start. */
  readonly logged: readonly OperationRecord[]
}

/** What can go wrong on our side: a client leaves no record, it stands still, or CPU time runs out. */
export type OwnTrouble = 'unrecorded' | 'starved' | 'busy'

/** The operations of a load that show the service, as they were or as they may have been. */
export interface Case {
  readonly logged: readonly OperationRecord[]
  readonly background: readonly Counted[]
  /** The part of a stretch that this case doesn't hold against the database. */
  readonly excusedNs: (span: Span) => number
}

interface Cases {
  /** An operation without a record has failed in it. */
  readonly seen: Case
  /** It has succeeded in this one. */
  readonly recorded: Case
  /** Each also does without the troubles of those before it. A trouble that the load didn't have has no case. */
  readonly better: readonly (Case & { readonly trouble: OwnTrouble })[]
}

type Operation = Pick<OperationRecord, 'zone' | 'kind' | 'outcome' | 'dueNs' | 'doneNs'>

/** A client doesn't wait for answers before it sends, so only its own machine can make it this late. */
const LATE_NS = 5e8
/** Even a busy machine gives an answer now and then. After so long without any, the service has stopped. */
const STOPPED_NS = { short: 10e9, long: 30e9 } as const

const known = new WeakMap<LoadRecord, Cases>()

/**
 * A load as our clients saw it, and as it may have been without each trouble of ours. No operation is
 * dropped, or worse than in the case before, so more trouble can only widen a figure's range.
 */
export function casesOf(load: LoadRecord): Cases {
  const cases = known.get(load) ?? makeCases(load)
  known.set(load, cases)
  return cases
}

/** Makes a function of a case keep its results. */
export function onceForEach<Value>(compute: (one: Case) => Value): (one: Case) => Value {
  const results = new Map<Case['logged'], Value>()
  return (one) => {
    const value = results.get(one.logged) ?? compute(one)
    results.set(one.logged, value)
    return value
  }
}

function makeCases({ logged: all, background: counted, busy, statedRate }: LoadRecord): Cases {
  const logged = all.filter((one) => !one.background)
  const background = counted.filter(({ isHit }) => !isHit)
  const seen: Case = { logged, background, excusedNs: () => 0 }
  const recorded = {
    ...seen,
    logged: logged.map(asRecorded),
    background: background.map(asRecorded),
  }
  const stalls = stallsIn(logged)
  const without = (busySpans: readonly Span[]): Case => {
    const ours = byZone((zone) => timeIn([...(stalls.get(zone) ?? []), ...busySpans]))
    const busyNs = timeIn(busySpans)
    const stalled = byZone((zone) => timeIn(stalls.get(zone)))
    const ofZone = silencesIn(recorded.logged, ({ zone }) => zone)
    const ofAll = silencesIn(recorded.logged, () => '')
    const isExcused = (one: Operation): boolean => {
      const due = { fromNs: one.dueNs, untilNs: one.dueNs + 1 }
      return (
        (stalled(one.zone)(due) > 0 && ofAll(one) < STOPPED_NS.long) ||
        (busyNs(due) > 0 && ofZone(one) < STOPPED_NS[statedRate === undefined ? 'short' : 'long'])
      )
    }
    const relieved = <One extends Operation>(one: One): One => {
      const { zone, outcome, dueNs, doneNs } = one
      if (outcome !== 'ok' && !isExcused(one)) return one
      const lostNs = ours(zone)({ fromNs: dueNs, untilNs: doneNs })
      return { ...one, outcome: 'ok', doneNs: doneNs - lostNs }
    }
    return {
      logged: recorded.logged.map(relieved),
      background: recorded.background.map(relieved),
      excusedNs: busyNs,
    }
  }
  let better: Cases['better'] | undefined
  return {
    seen,
    recorded,
    // A wait asks many times a minute, and mostly needs none of these.
    get better() {
      return (better ??= [
        ...(logged.some(isUnrecorded) || background.some(isUnrecorded)
          ? [{ trouble: 'unrecorded' as const, ...recorded }]
          : []),
        ...(stalls.size > 0 ? [{ trouble: 'starved' as const, ...without([]) }] : []),
        ...(busy.length > 0 ? [{ trouble: 'busy' as const, ...without(busy) }] : []),
      ])
    },
  }
}

function asRecorded<One extends OperationRecord | Counted>(one: One): One {
  return isUnrecorded(one) ? { ...one, outcome: 'ok', doneNs: one.dueNs } : one
}

/** The times in which the client of each zone stood still. */
export function stallsIn(logged: readonly OperationRecord[]): Map<string, Span[]> {
  const late = logged.filter(({ dueNs, sentNs }) => sentNs - dueNs > LATE_NS)
  return new Map(
    [...Map.groupBy(late, ({ zone }) => zone)].map(([zone, own]) => [
      zone,
      own.map(({ dueNs, sentNs }) => ({ fromNs: dueNs, untilNs: sentNs })),
    ]),
  )
}

/** Makes a function for the time around an operation in which the clients of its place got no answer to its kind. */
function silencesIn(
  logged: readonly OperationRecord[],
  placeOf: (one: Operation) => string,
): (one: Operation) => number {
  const groupOf = (one: Operation): string => `${placeOf(one)} ${isOf(one, 'writes')}`
  const answered = logged
    .filter((one) => one.outcome === 'ok' && !isUnrecorded(one) && !one.pinned)
    .toSorted((a, b) => a.dueNs - b.dueNs)
  const times = new Map(
    [...Map.groupBy(answered, groupOf)].map(([group, own]) => [
      group,
      own.map(({ dueNs }) => dueNs),
    ]),
  )
  const endNs = logged.reduce((last, { dueNs }) => Math.max(last, dueNs), 0)
  return (one) => {
    const timesNs = times.get(groupOf(one)) ?? []
    const next = firstAbove(timesNs, one.dueNs)
    return (timesNs[next] ?? endNs) - (timesNs[next - 1] ?? 0)
  }
}

function byZone<Value>(make: (zone: string) => Value): (zone: string) => Value {
  const made = new Map<string, Value>()
  return (zone) => {
    const value = made.get(zone) ?? make(zone)
    made.set(zone, value)
    return value
  }
}
