import type { Step } from '../../../base/model/headroom.ts'
import { areClose, bracketOf, CLOSE_ENOUGH } from '../../../verdict/headroom/bracket.ts'

/** The first seconds of a step are not judged, because the clients open more connections then. */
export const LEAD_IN_MS = 5000
const JUDGED_MS = { probe: 15_000, confirmation: 60_000 } as const
/** The usual time between two steps, for the reports and the next order. */
const PAUSE_MS = 10_000
/** A steep rise could break the database for good. But the highest rate must be within so many steps. */
const GROWTH = { least: 1.4, steps: 10 } as const

export type NextStep = Pick<Step, 'ratePerSecond' | 'isConfirmation'>

export interface SearchBounds {
  readonly highestPerSecond: number
  /** The rate that a goal demands. It is tried if the result would otherwise not decide the goal. */
  readonly goalPerSecond?: number | undefined
  readonly leftMs: number
}

export function durationMsOf({ isConfirmation }: Pick<NextStep, 'isConfirmation'>): number {
  return LEAD_IN_MS + JUDGED_MS[isConfirmation ? 'confirmation' : 'probe']
}

/**
 * Short steps raise the rate until one is bad, and narrow the gap roughly. Long ones do the rest, because a server
 * may carry a rate for some seconds that it can't carry for a minute.
 *
 * @param steps the first is at the stated rate
 * @returns `done` also if the highest rate is confirmed
 */
export function nextStep(
  steps: readonly Step[],
  bounds: SearchBounds,
): NextStep | 'done' | 'out of time' {
  const timeOf = (step: Pick<NextStep, 'isConfirmation'>): number => durationMsOf(step) + PAUSE_MS
  const confirmationMs = timeOf({ isConfirmation: true })
  const [probe, long] = [nextProbe(steps, bounds), nextConfirmation(steps, bounds)]
  const rate = long ?? probe
  if (rate === undefined) return 'done'
  // A probe is of use only if confirmations can follow, and a first one may fail.
  const reserveMs = (long === undefined ? 1 : 2) * confirmationMs
  if (probe !== undefined && bounds.leftMs >= timeOf({}) + reserveMs)
    return { ratePerSecond: probe }
  return bounds.leftMs < confirmationMs ? 'out of time' : confirm(rate)
}

function nextProbe(steps: readonly Step[], { highestPerSecond }: SearchBounds): number | undefined {
  const { bad, good, proven } = bracketOf(steps)
  if (!good || bad?.isConfirmation) return undefined
  const [stated = good] = steps
  if (!bad) {
    const steepest = (highestPerSecond / stated.ratePerSecond) ** (1 / GROWTH.steps)
    const higher = rounded(good.ratePerSecond * Math.max(GROWTH.least, steepest), Math.ceil)
    return good.ratePerSecond < highestPerSecond ? Math.min(highestPerSecond, higher) : undefined
  }
  if (good.ratePerSecond < closeBelow(closeBelow(bad.ratePerSecond))) return between(good, bad)
  // One pause can spoil a short step, and a server gets faster as it warms up. So a search repeats its first bad rate.
  const isFirstBad = bad === steps.find(({ verdict }) => verdict !== 'true')
  return isFirstBad && good === proven ? bad.ratePerSecond : undefined
}

/** Each is chosen so that one more closes the gap, whether it is carried or not. */
function nextConfirmation(
  steps: readonly Step[],
  { goalPerSecond = 0 }: SearchBounds,
): number | undefined {
  const { bad, good: highest, proven } = bracketOf(steps)
  if (!proven) return undefined
  const good = highest ?? proven
  if (!bad) return good === proven ? undefined : good.ratePerSecond
  if (areClose(proven, bad)) {
    const isUndecided = proven.ratePerSecond < goalPerSecond && goalPerSecond < bad.ratePerSecond
    return isUndecided ? goalPerSecond : undefined
  }
  const close = closeBelow(bad.ratePerSecond)
  // After a failed confirmation, the short steps below it have been too hopeful as well.
  const hopedFor = Math.max(closeBelow(close), bad.isConfirmation ? 0 : good.ratePerSecond)
  if (hopedFor <= proven.ratePerSecond) return close
  // A server that misses two has become slower. Small steps down would use up the time, and confirm nothing.
  const missed = steps.filter(({ isConfirmation, verdict }) => isConfirmation && verdict !== 'true')
  return missed.length < 2 ? hopedFor : Math.min(hopedFor, between(proven, bad))
}

function between(good: Step, bad: Step): number {
  return rounded(Math.sqrt(good.ratePerSecond * bad.ratePerSecond))
}

/** The lowest rate that would end the search if it were confirmed. */
function closeBelow(badPerSecond: number): number {
  return rounded(badPerSecond / CLOSE_ENOUGH, Math.ceil)
}

function confirm(ratePerSecond: number): NextStep {
  return { ratePerSecond, isConfirmation: true }
}

/** To a whole number. From 100 on, it has three digits that count, of which the last is 0 or 5. */
function rounded(rate: number, round = Math.round): number {
  const unit = rate < 100 ? 1 : 5 * 10 ** (Math.floor(Math.log10(rate)) - 2)
  return round(rate / unit - 1e-9) * unit
}
