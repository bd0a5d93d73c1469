import { badness, exceeds, type Figure, figureText, type Margin, marginsOf } from './figure.ts'

/** How many earlier nights make a baseline, tell what is usual, are drawn, and are searched for slow growth. */
export const NIGHTS = { baseline: 5, usual: 14, shown: 30, growth: 60 } as const
const WEEK = 7
/** For how many nights a difference must last if one night proves nothing. */
const LASTING = { slow: 3, gross: 2 } as const

/** How a figure exceeds its earlier values. */
export interface Growth {
  readonly text: string
  /** False if it may be chance. */
  readonly isWorse: boolean
}

/** @returns undefined if the figure doesn't exceed its earlier values */
export function growthOf(now: Figure, before: readonly Figure[]): Growth | undefined {
  const { slow, gross, hasSpikes } = marginsOf(now)
  if (now.isAtLeast) {
    const { isAtLeast: _isAtLeast, below, what, ...rest } = now
    if (below === undefined) return undefined
    return growthOf({ ...rest, what: `${what} below`, value: below }, before)
  }
  if (!now.isOpen && !before.some((earlier) => exceeds(now, earlier, slow))) return undefined
  const [last, usual] = [before.at(-1), usualOf(before)]
  if (!last || !usual) return undefined
  const told = `${now.what} ${figureText(now)}`
  const text = `${told}, usually ${figureText(usual)}`
  if (!hasSpikes && now.isOpen)
    return last.isOpen ? undefined : { text: `${told}, was ${figureText(last)}`, isWorse: true }
  if (!hasSpikes && exceeds(now, usual, gross)) return { text, isWorse: true }
  const all = [...before.slice(-NIGHTS.growth), now]
  // In a short fault, three failed operations are enough for a missing p99. Many show in the served rate.
  const measured = now.isOpen ? [] : all.filter(({ isOpen }) => !isOpen)
  const rise =
    lastingRise(measured, gross, LASTING.gross) ??
    lastingRise(all, slow, LASTING.slow) ??
    creepingRise(all, slow)
  if (rise) {
    const since = `from ${figureText(rise.from)} in ${rise.nights} nights`
    const verb = now.value < rise.from.value ? 'fallen' : 'grown'
    return { text: `${told}, has ${verb} ${since}`, isWorse: true }
  }
  return exceeds(now, usual, slow) ? { text, isWorse: false } : undefined
}

/** The upper quartile of the last nights. Unlike the median, it allows for a figure that has two usual values. */
export function usualOf(figures: readonly Figure[]): Figure | undefined {
  const sorted = figures.slice(-NIGHTS.usual).toSorted((a, b) => badness(a) - badness(b))
  return sorted[Math.floor((sorted.length - 1) * 0.75)]
}

interface Rise {
  readonly from: Figure
  readonly nights: number
}

/** The earlier value that all of the last nights exceed, if they are too many for chance. */
function lastingRise(figures: readonly Figure[], margin: Margin, least: number): Rise | undefined {
  for (let nights = least; nights <= WEEK; nights++) {
    const earlier = figures.slice(-nights - NIGHTS.usual, -nights)
    const from = usualOf(earlier)
    if (!from || earlier.length < NIGHTS.baseline) return undefined
    const isAbove = (figure: Figure): boolean => exceeds(figure, from, margin)
    // The more often a figure was high before, the longer it can stay high by chance.
    const isLongEnough = nights >= least + earlier.filter(isAbove).length
    if (isLongEnough && figures.slice(-nights).every(isAbove)) return { from, nights }
  }
  return undefined
}

/** Slow growth moves the usual value along, so the last week also faces the oldest one. */
function creepingRise(figures: readonly Figure[], margin: Margin): Rise | undefined {
  const from = usualOf(figures.slice(0, WEEK))
  return from && figures.slice(-WEEK).every((figure) => exceeds(figure, from, margin))
    ? { from, nights: figures.length }
    : undefined
}
