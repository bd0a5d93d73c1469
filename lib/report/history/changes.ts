import { sizeText } from '../../base/model/fill.ts'
import { DEFAULT_RATE } from '../../base/model/rate.ts'
import { formatDuration } from '../../base/std/text.ts'
import type { Basis } from './basis.ts'
import { type Figure, type FigureKind, kindOf, numberText } from './figure.ts'

/** A figure, with the circumstances of its run. */
export interface Measured {
  readonly figure: Figure
  readonly basis: Basis
}

/** A difference between two runs that affects a figure. */
export interface Change {
  /** Completes "because …". */
  readonly text: string
  /** Set if the test has become easier, so that this change can't explain a worse figure. */
  readonly isEasier?: boolean
  /** Set if an upgrade of zonefall has made it. */
  readonly isUpgrade?: true
}

type Rule = (then: Measured, now: Measured) => Change | undefined

const TIMES: readonly FigureKind[] = ['downtime', 'recovery']
const SPEEDS: readonly FigureKind[] = ['latency', 'errors']

/** Each rule, and the kinds of figures that its change affects. */
const RULES: readonly (readonly [Rule, readonly FigureKind[]])[] = [
  [otherMethod, [...TIMES, ...SPEEDS]],
  [otherOutage, [...TIMES, ...SPEEDS, 'headroom']],
  [otherLab, TIMES],
  [otherHold, TIMES],
  [otherRate, [...TIMES, ...SPEEDS, 'loss', 'longest-outage']],
  [otherSize, [...TIMES, ...SPEEDS, 'headroom']],
  [otherSearch, ['recovery']],
  [otherLatencyGoal, ['headroom']],
]

/** The differences between two runs that affect this figure. Without any, its values are alike. */
export function changesOf(then: Measured, now: Measured): Change[] {
  const kind = kindOf(now.figure)
  const rules = RULES.filter(([, kinds]) => kinds.includes(kind))
  const changes = [otherPlace(then.basis, now.basis), ...rules.map(([rule]) => rule(then, now))]
  return changes.filter((change) => change !== undefined)
}

/** Whether a figure can be worse than an earlier one in spite of these changes. A loss always can. */
export function stillCounts(figure: Figure, changes: readonly Change[]): boolean {
  return kindOf(figure) === 'loss' || changes.every(({ isEasier }) => isEasier)
}

/** The change if two runs have tested different things. */
export function otherPlace(then: Basis, now: Basis): Change | undefined {
  return (
    replaced('the target', then.target, now.target) ??
    replaced('the database', then.database, now.database) ??
    replaced('the planted defect', then.defect ?? 'none', now.defect ?? 'none')
  )
}

/** This figure among those of another run. Before 0.5.0, a scenario's fault had one figure for both downtimes. */
export function counterpart(figure: Figure, figures: readonly Figure[]): Figure | undefined {
  const older = figure.id.replace(/^(fault-\d+)\/(?:writes|reads)(-in-zone)?$/, '$1/outage$2')
  return figures.find(({ id }) => id === figure.id || id === older)
}

/** Since this method, the other zones take over the load of a lost one. It has changed nothing else. */
const TAKEOVER_METHOD = 2

function otherMethod({ figure: then }: Measured, { figure: now }: Measured): Change | undefined {
  // The method before that changed only how a downtime is measured.
  const oldest = kindOf(now) === 'downtime' ? 0 : 1
  const methodOf = ({ method = oldest }: Figure): number =>
    method === TAKEOVER_METHOD && !now.hadTakeover ? method - 1 : method
  return then.id === now.id && methodOf(then) === methodOf(now)
    ? undefined
    : { text: 'another release measured in another way', isUpgrade: true }
}

function otherOutage({ basis: then }: Measured, { basis: now }: Measured): Change | undefined {
  return replaced('the outage', then.outage, now.outage)
}

function otherLab({ basis: then }: Measured, { basis: now }: Measured): Change | undefined {
  const timers = ({ hasShortTimers }: Basis): string => (hasShortTimers ? 'short' : 'real')
  const unkind = ({ isUnkind }: Basis): string => (isUnkind ? 'on' : 'off')
  return (
    replaced('the timers', timers(then), timers(now)) ??
    replaced('--unkind', unkind(then), unkind(now))
  )
}

/** The real length of a fault follows from the downtime, so only the length that was asked for counts. */
function otherHold(then: Measured, now: Measured): Change | undefined {
  if (then.figure.ignoresHold ?? now.figure.ignoresHold) return undefined
  if (then.figure.wasHeld !== now.figure.wasHeld) {
    const text = `underLoad ${now.figure.wasHeld ? 'now holds' : 'no longer holds'} the fault`
    return { text, isUpgrade: true }
  }
  if (now.figure.id.startsWith('fault-') && !now.figure.wasHeld) return undefined
  const hold = ({ basis: { holdMs } }: Measured): string =>
    holdMs === undefined ? 'the default' : formatDuration(holdMs)
  return replaced('--hold', hold(then), hold(now))
}

/** A measured rate varies a little, and so small a difference explains nothing. */
const SAME_RATE = 1.2

/** The stated rates stand in if one of the runs has not measured what its clients sent. */
function otherRate(then: Measured, now: Measured): Change | undefined {
  const isMeasured = then.figure.rate !== undefined && now.figure.rate !== undefined
  const rateOf = ({ figure, basis }: Measured): number =>
    (isMeasured ? figure.rate : basis.rate) ?? DEFAULT_RATE
  const [from, to] = [rateOf(then), rateOf(now)]
  if (Math.max(from, to) <= SAME_RATE * Math.min(from, to)) return undefined
  const text = `the rate changed from ${numberText(from)} to ${numberText(to)} operations a second`
  return { text, isEasier: to < from }
}

function otherSize({ basis: then }: Measured, { basis: now }: Measured): Change | undefined {
  const size = (basis: Basis): string => (basis.size === undefined ? 'none' : sizeText(basis.size))
  const change = replaced('the size', size(then), size(now))
  return change && { ...change, isEasier: (now.size ?? 0) < (then.size ?? 0) }
}

/** A server that returns after a search has more to catch up. */
function otherSearch({ basis: then }: Measured, { basis: now }: Measured): Change | undefined {
  const search = ({ hasSearch }: Basis): string => (hasSearch ? 'on' : 'off')
  const change = replaced('the search for headroom', search(then), search(now))
  return change && { ...change, isEasier: !now.hasSearch }
}

function otherLatencyGoal(then: Measured, now: Measured): Change | undefined {
  const limitOf = ({ figure }: Measured): number => figure.p99LimitMs ?? Infinity
  const goal = (one: Measured): string =>
    limitOf(one) === Infinity ? 'none' : formatDuration(limitOf(one))
  const change = replaced('the goal p99', goal(then), goal(now))
  return change && { ...change, isEasier: limitOf(now) > limitOf(then) }
}

/** A value that is not known is taken to be unchanged. */
function replaced(what: string, from?: string, to?: string): Change | undefined {
  return from === undefined || to === undefined || from === to
    ? undefined
    : { text: `${what} changed from ${from} to ${to}` }
}

/** An upgrade of Kubernetes that harms a database is worth a red night, so it only gets this sentence. */
export function versionNotes(then: readonly Basis[], now: Basis): string[] {
  const change = then
    .map(({ kubernetes }) => replaced('Kubernetes', kubernetes, now.kubernetes))
    .findLast((one) => one !== undefined)
  return change ? [`${change.text}. The runs are compared all the same.`] : []
}
