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
 * Raises the rate until a step is bad, halves the gap, and confirms the last good rate.
 *
 * @param steps the first is at the stated rate
 * @returns `done` also if the highest rate is confirmed
 */
export function nextStep(
  steps: readonly Step[],
  bounds: SearchBounds,
): NextStep | 'done' | 'out of time' {
  const wanted = wantedStep(steps, bounds)
  if (!wanted) return 'done'
  const timeOf = (step: Pick<NextStep, 'isConfirmation'>): number => durationMsOf(step) + PAUSE_MS
  const confirmationMs = timeOf({ isConfirmation: true })
  const { leftMs } = bounds
  if (leftMs < confirmationMs) return 'out of time'
  if (wanted.isConfirmation) return wanted
  const { good, proven } = bracketOf(steps)
  // A probe is of use only if a confirmation can follow, and a first one may fail.
  const reserveMs = (good === proven ? 1 : 2) * confirmationMs
  if (leftMs >= timeOf(wanted) + reserveMs) return wanted
  return confirm((good === proven ? wanted : (good ?? wanted)).ratePerSecond)
}

function wantedStep(
  steps: readonly Step[],
  { highestPerSecond, goalPerSecond = 0 }: SearchBounds,
): NextStep | undefined {
  const { bad, good, proven } = bracketOf(steps)
  const [stated] = steps
  if (!stated || !good || !proven) return undefined
  if (!bad && good.ratePerSecond < highestPerSecond) {
    const steepest = (highestPerSecond / stated.ratePerSecond) ** (1 / GROWTH.steps)
    const higher = rounded(good.ratePerSecond * Math.max(GROWTH.least, steepest), Math.ceil)
    return { ratePerSecond: Math.min(highestPerSecond, higher) }
  }
  if (!bad) return good === proven ? undefined : confirm(good.ratePerSecond)
  const decidesGoal = (from: Step): boolean =>
    from.ratePerSecond < goalPerSecond && goalPerSecond < bad.ratePerSecond
  if (!bad.isConfirmation) {
    if (!areClose(good, bad))
      return { ratePerSecond: rounded(Math.sqrt(good.ratePerSecond * bad.ratePerSecond)) }
    // One pause of a server can spoil a short step.
    if (steps.filter((one) => one.ratePerSecond === bad.ratePerSecond).length === 1)
      return { ratePerSecond: bad.ratePerSecond }
    if (good !== proven) return confirm(decidesGoal(good) ? goalPerSecond : good.ratePerSecond)
  }
  // Short steps have been too hopeful, so only long ones follow.
  if (!areClose(proven, bad)) return confirm(rounded(bad.ratePerSecond / CLOSE_ENOUGH, Math.ceil))
  return decidesGoal(proven) ? confirm(goalPerSecond) : undefined
}

function confirm(ratePerSecond: number): NextStep {
  return { ratePerSecond, isConfirmation: true }
}

/** To a whole number. From 100 on, it has three digits that count, of which the last is 0 or 5. */
function rounded(rate: number, round = Math.round): number {
  const unit = rate < 100 ? 1 : 5 * 10 ** (Math.floor(Math.log10(rate)) - 2)
  return round(rate / unit - 1e-9) * unit
}
