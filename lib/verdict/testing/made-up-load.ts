import { NO_RECORD, type OperationRecord } from '../../base/model/operation.ts'
import type { BusySpan } from '../../base/model/rate.ts'
import { OperationTally } from '../../traffic/agent/remote/operation-tally.ts'
import { divideIntoPhases } from '../checkers/phases.ts'
import type { LoadRecord } from '../judge/cases.ts'
import type { ScenarioLoad } from '../scenario/record.ts'

export const S = 1e9
/** In seconds since the clients' start: zone a is lost, its heal begins, it is back, and the load ends. */
export const TIMES = { fault: 10, heal: 90, back: 95, end: 130 } as const
export const ZONES: readonly string[] = ['a', 'b', 'c']
export const SPARED: readonly string[] = ['b', 'c']

export interface Sent {
  /** The seconds since the fault began. */
  readonly at: number
  readonly zone: string
  readonly isRead: boolean
  /** A fixed number from 0 to 1 for each operation. */
  readonly chance: number
}

/** A latency in milliseconds, an error, or no record. Undefined is an answer after 5 ms. */
export type Fate = (sent: Sent) => number | 'fails' | 'silent' | undefined

export interface MadeUp {
  readonly fate?: Fate
  /** Adds 40 operations a second to each zone's 10, with one read in twenty. */
  readonly hasRate?: boolean
  /** From and until, in seconds since the fault began. */
  readonly busy?: readonly (readonly [number, number])[]
}

/** Lets the operations fail in these seconds since the fault began. */
export function down(from: number, until: number, only?: (sent: Sent) => boolean): Fate {
  return (sent) =>
    sent.at >= from && sent.at < until && (only?.(sent) ?? true) ? 'fails' : undefined
}

/** The first fate that applies counts. */
export function either(...fates: readonly Fate[]): Fate {
  return (sent) => fates.map((fate) => fate(sent)).find(Boolean)
}

/** Three zones, of which the first is not served from the fault until its heal. One in three operations is a read. */
export function madeUpLoad({ fate, hasRate = false, busy = [] }: MadeUp): LoadRecord {
  const send = (zone: string, perSecond: number, readEvery: number): OperationRecord[] =>
    Array.from({ length: perSecond * TIMES.end }, (_, index) => {
      const [dueNs, isRead] = [Math.round((index * S) / perSecond), index % readEvery === 0]
      const at = dueNs / S - TIMES.fault
      const chance =
        (Math.sin(index * 12.9898 + zone.charCodeAt(0) + perSecond) * 43_758.5 + 1e6) % 1
      const isAway = zone === 'a' && at >= 0 && at < TIMES.heal - TIMES.fault
      const given = isAway ? 'fails' : (fate?.({ at, zone, isRead, chance }) ?? 5)
      const sent = { index, zone, process: zone, key: `k${index % 47}`, dueNs, sentNs: dueNs }
      const kind = isRead ? 'read' : 'write'
      if (given === 'silent')
        return { ...sent, kind, doneNs: dueNs, outcome: 'info', error: NO_RECORD }
      if (given === 'fails')
        return { ...sent, kind, doneNs: dueNs + 5 * S, outcome: 'info', error: 'timeout' }
      return { ...sent, kind, doneNs: dueNs + given * 1e6, outcome: 'ok' }
    })
  const background = (hasRate ? ZONES : []).flatMap((zone) => {
    const tally = new OperationTally()
    for (const one of send(zone, 40, 20)) tally.add(one)
    return tally.counted
  })
  return {
    logged: ZONES.flatMap((zone) => send(zone, 10, 3)),
    background,
    busy: busy.map(([from, until]): BusySpan => ({
      of: 'host',
      fromNs: (TIMES.fault + from) * S,
      untilNs: (TIMES.fault + until) * S,
    })),
    ...(hasRate && { statedRate: 150 }),
  }
}

/** The same as a scenario's, in which zone a is cut off. */
export function scenarioLoad(given: MadeUp, more: Partial<ScenarioLoad> = {}): ScenarioLoad {
  const [beginNs, endNs] = [TIMES.fault * S, TIMES.heal * S]
  const times = { beginNs, seenNs: beginNs + S, endNs, backNs: TIMES.back * S }
  const phases = divideIntoPhases([times], [], TIMES.end * S)
  return {
    subject: 'clients',
    startedAtMs: 0,
    load: madeUpLoad(given),
    places: ZONES.map((zone) => ({ zone, node: `node-${zone}` })),
    faults: [
      {
        name: 'zone-partition',
        touches: ['zone/a'],
        beganNs: beginNs,
        healNs: endNs,
        canBeHeld: true,
      },
    ],
    phases,
    phasesToReturn: phases,
    claims: [],
    ...more,
  }
}
