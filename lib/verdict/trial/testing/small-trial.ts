import type { ServiceWindow } from '../../judge/outage.ts'
import { found, record } from '../../checkers/testing/records.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { type ClientsVerdict, evaluateClients } from '../evaluate-clients.ts'
import type { Problem } from '../findings.ts'
import type { ClientsFacts, EarlierWrites, TrialCourse, TrialPlan } from '../record.ts'
import { TrialHistory } from '../trial-history.ts'

/**
 * A trial for the verdict's tests, with a history that is small enough to read. Zone a is dark from
 * second 10 to 100, the load ends at 200, and the last reads are at 202. A client writes an id every
 * other second, and then reads it from the primary and from a replica.
 */

export const S = 1e9
export const DARK: ServiceWindow = { fromNs: 10 * S, untilNs: 100 * S, steadyNs: 20 * S }
export const AFTER: ServiceWindow = { fromNs: 100 * S, untilNs: 200 * S, steadyNs: 5 * S }

export type What = 'write' | 'latest' | 'replica'
export interface Operation {
  readonly what: What
  readonly zone: string
  readonly at: number
}
export interface Given extends Pick<ClientsFacts, 'load' | 'background'> {
  readonly change?: (operation: Operation) => Partial<OperationRecord> | false
  readonly shows?: (write: Operation, read: Operation) => boolean
  /** Makes it a team's load, and says whether a read's client has a write's receipt. */
  readonly knows?: (write: Operation, read: Operation) => boolean
  readonly plan?: Partial<TrialPlan>
  readonly course?: Partial<TrialCourse>
  readonly hasNames?: false
  readonly isCutShort?: true
  readonly readsMayLag?: false
  readonly clockUncertaintyNs?: number
  readonly doubts?: string[]
  readonly problems?: readonly Problem[]
  readonly onlyReads?: true
  readonly earlierWrites?: EarlierWrites
}

/** Changes the operations of one kind in a time, in some zones. */
export const during =
  (what: What, from: number, until: number, fields: Partial<OperationRecord>, zones = 'abc') =>
  (one: Operation): Partial<OperationRecord> | false =>
    one.what === what && one.at >= from && one.at < until && zones.includes(one.zone) && fields

/** The reads from the fault until `readUntil` lack the writes of this time. */
export const lacks =
  (from: number, until: number, readUntil = Infinity): NonNullable<Given['shows']> =>
  (write, read) =>
    write.at < from || write.at >= until || read.at < 10 || read.at >= readUntil

export function judge(given: Given = {}): ClientsVerdict['row'] & { verdict: ClientsVerdict } {
  const verdict = evaluateClients(factsOf(given))
  return { ...verdict.row, verdict }
}

export function factsOf(given: Given): ClientsFacts {
  const { change, shows, knows, readsMayLag = true, clockUncertaintyNs = 0, doubts = [] } = given
  const records: OperationRecord[] = []
  const written: Operation[] = []
  const idOf = ({ zone, at }: Operation): string => `${zone}${at}`
  const send = (operation: Operation): void => {
    const { what, zone, at } = operation
    const sought = written.filter((write) => knows?.(write, operation) ?? true)
    const isShown = (write: Operation): boolean => shows?.(write, operation) ?? true
    const ids = sought.filter(isShown).map(idOf)
    const sent = record({
      ...(what === 'write'
        ? { kind: 'insert', value: idOf(operation) }
        : { kind: 'read-set', found: found(...ids) }),
      ...(what === 'latest' && { latest: true }),
      zone,
      process: zone,
      ...(given.hasNames !== false && { coordinator: at < 10 ? 'old' : 'new' }),
      sentNs: at * S,
      doneNs: at * S + 1e6,
      ...change?.(operation),
    })
    if (knows && sent.outcome === 'ok') {
      if (what === 'write') sent.receipt ??= `"${idOf(operation)}"`
      else sent.missed = sought.filter((write) => !isShown(write)).map(idOf)
    }
    records.push(sent)
    if (what === 'write' && sent.outcome === 'ok') written.push(operation)
  }
  const zones = ['a', 'b', 'c']
  for (let at = 0; at < 200; at += 2) {
    for (const zone of zones) send({ what: 'write', zone, at })
    for (const zone of zones) {
      if (readsMayLag) send({ what: 'latest', zone, at: at + 1 })
      send({ what: 'replica', zone, at: at + 1 })
    }
  }
  for (const zone of zones) send({ what: readsMayLag ? 'latest' : 'replica', zone, at: 202 })
  const plan: TrialPlan = {
    zone: 'a',
    others: ['b', 'c'],
    fault: 'zone-outage',
    hasOneWriter: true,
    hasPrimary: true,
    limitMs: 30_000,
    rpoMs: 0,
    holdMs: 0,
    ...given.plan,
  }
  const course = {
    dark: DARK,
    unavailable: [],
    diagnoses: [],
    lostServices: [],
    ...(!given.isCutShort && {
      after: AFTER,
      returned: { zone: 'a', healedNs: 120 * S },
      stoppedNs: 200 * S,
    }),
    ...given.course,
  }
  const history = new TrialHistory(records, readsMayLag, plan.hasOneWriter)
  return {
    plan,
    course,
    history,
    clockUncertaintyNs,
    earlierWrites: given.earlierWrites,
    load: given.load,
    background: given.background,
    onlyReads: given.onlyReads ?? false,
    problems: given.problems ?? [],
    doubts: doubts.map((text) => ({ kind: 'review', text })),
  }
}
