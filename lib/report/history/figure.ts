import { z } from 'zod'
import { formatDuration } from '../../base/std/text.ts'

/** A measured value that can be compared between runs. */
export const figureSchema = z.object({
  /** Figures with the same id are compared. Histories store it, so it must never change. */
  id: z.string(),
  /** Says what was measured, and names no zone. */
  what: z.string(),
  unit: z.enum(['ms', 'writes', 'percent', 'per-second']),
  value: z.number().nonnegative(),
  /** For a served rate: the offered one. */
  offered: z.number().exactOptional(),
  /** Set if the service had not returned at the end, or if too much failed for a p99. The value is a lower bound then. */
  isOpen: z.literal(true).exactOptional(),
  /** Set for a headroom that may be higher, because something else than the database gave out first. */
  isAtLeast: z.literal(true).exactOptional(),
  /** Beside that: the lowest rate that was certainly not carried. */
  below: z.number().exactOptional(),
  /** For a headroom: the goal `p99` that it had to meet. */
  p99LimitMs: z.number().exactOptional(),
  /** The database's own part of a time that lasted until its pods had started again. */
  ownMs: z.number().nonnegative().exactOptional(),
  /** The part of a time that is known to be a wait for AWS, Kubernetes or other workloads. */
  waitedMs: z.number().nonnegative().exactOptional(),
  /** The `downtimeMethod` of its result. Older lines have it only for the figures that it has changed. */
  method: z.int().exactOptional(),
  /** Set if `underLoad` held the fault. Before 0.7.0, it healed as soon as service was steady. */
  wasHeld: z.literal(true).exactOptional(),
  /** Set if a longer fault would not have made it larger, as with a failover that ended before the heal. */
  ignoresHold: z.literal(true).exactOptional(),
  /** The operations a second that the clients sent during the fault. */
  rate: z.number().exactOptional(),
  /** Set if other zones took over the load of a lost one. */
  hadTakeover: z.literal(true).exactOptional(),
})
export type Figure = z.infer<typeof figureSchema>

export type FigureKind =
  | 'loss'
  | 'downtime'
  | 'recovery'
  | 'latency'
  | 'errors'
  | 'longest-outage'
  | 'headroom'

export function kindOf({ id, unit }: Pick<Figure, 'id' | 'unit'>): FigureKind {
  if (unit === 'writes') return 'loss'
  const name = id.slice(id.lastIndexOf('/') + 1)
  if (name === 'longest-outage' || name === 'headroom') return name
  if (unit !== 'ms') return 'errors'
  if (name.startsWith('p99')) return 'latency'
  return name === 'steady-state' || name.startsWith('catch-up') ? 'recovery' : 'downtime'
}

/** A figure exceeds another only if it is worse by both an amount and a share of the other's `badness`. */
export type Margin = Readonly<Record<'amount' | 'share', number>>

interface Margins {
  /** A figure beyond this is worse if it stays there. */
  readonly slow: Margin
  readonly gross: Margin
  /** Set if one stall of a server can make a gross difference, so that a single night proves nothing. */
  readonly hasSpikes?: true
}

/** An unchanged Cassandra has taken 23 to 50 s to recover, with 0 to 9 s of downtime. `gross` is beyond that. */
const OF_TIMES: Margins = {
  slow: { amount: 5000, share: 0.5 },
  gross: { amount: 15_000, share: 2 },
}
/** How many writes a fault loses depends on its moment. Any loss is worse than none. */
const DOUBLED: Margin = { amount: 0, share: 1 }

const MARGINS: Readonly<Record<FigureKind, Margins>> = {
  loss: { slow: DOUBLED, gross: DOUBLED },
  downtime: OF_TIMES,
  recovery: OF_TIMES,
  latency: { slow: { amount: 25, share: 2 }, gross: { amount: 250, share: 9 }, hasSpikes: true },
  errors: { slow: { amount: 2, share: 0.5 }, gross: { amount: 10, share: 1 }, hasSpikes: true },
  'longest-outage': { slow: DOUBLED, gross: { amount: 0, share: 4 }, hasSpikes: true },
  // Two searches agree within 15 %. These margins are falls by that much, and by a third.
  headroom: { slow: { amount: 0, share: 0.18 }, gross: { amount: 0, share: 0.5 } },
}

/** The p99 before a fault is only shown. Nothing records whether our own side was busy in that time. */
const NEVER: Margin = { amount: Infinity, share: 0 }

export function marginsOf(figure: Figure): Margins {
  return figure.id.endsWith('/p99-before') ? { slow: NEVER, gross: NEVER } : MARGINS[kindOf(figure)]
}

/** The value on a scale on which more is worse. For a served rate, that is the missing share in percent. */
export function badness(figure: Figure): number {
  const { value, offered } = figure
  if (offered !== undefined) return 100 * (1 - value / offered)
  return ['longest-outage', 'headroom'].includes(kindOf(figure)) ? 1 / (value + 1) : value
}

export function exceeds(figure: Figure, base: Figure, { amount, share }: Margin): boolean {
  return badness(figure) - badness(base) > Math.max(amount, badness(base) * share)
}

/** The worst figure of each id. */
export function worstOfEach(figures: readonly Figure[]): Figure[] {
  const size = (figure: Figure): number => {
    if (figure.isOpen) return Infinity
    return badness(kindOf(figure) === 'recovery' ? withoutWaits(figure, []).now : figure)
  }
  return [...Map.groupBy(figures, ({ id }) => id).values()].map((group) =>
    group.reduce((a, b) => (size(b) > size(a) ? b : a)),
  )
}

export function worstLoss(figures: readonly Figure[]): Figure | undefined {
  return figures.filter((one) => kindOf(one) === 'loss').toSorted((a, b) => b.value - a.value)[0]
}

/**
 * A figure and its earlier values, without the waits for others.
 *
 * Only if the last run had an own part too are these parts compared. Otherwise a database that used
 * to fail over, and now waits for its pod, would look no worse.
 */
export function withoutWaits(
  now: Figure,
  before: readonly Figure[],
): { readonly now: Figure; readonly before: readonly Figure[] } {
  const byOwnPart = [now, before.at(-1) ?? now].every(({ ownMs }) => ownMs !== undefined)
  const reduce = (figure: Figure): Figure => {
    const value = byOwnPart ? (figure.ownMs ?? 0) : figure.value - (figure.waitedMs ?? 0)
    const what = value < figure.value ? `not counting waits, ${figure.what}` : figure.what
    return { ...figure, what, value }
  }
  return {
    now: reduce(now),
    before: before.filter(({ ownMs }) => !byOwnPart || ownMs !== undefined).map(reduce),
  }
}

export function figureText(figure: Omit<Figure, 'what'>): string {
  const { unit, value, offered, isOpen } = figure
  if (isOpen) return kindOf(figure) === 'latency' ? 'none (over 1 % failed)' : 'until the end'
  if (figure.isAtLeast) return `at least ${numberText(value)}`
  if (unit === 'ms') return value === 0 ? '0 s' : formatDuration(value)
  if (unit === 'percent') return `${numberText(value)} %`
  return offered === undefined
    ? numberText(value)
    : `${numberText(value)} of ${numberText(offered)}`
}

export function numberText(value: number): string {
  return value.toLocaleString('en-US', { maximumFractionDigits: value < 100 ? 1 : 0 })
}

export function timeFigure(id: string, what: string, ms: number, hasEnded = true): Figure {
  return {
    id,
    what,
    unit: 'ms',
    value: Math.max(0, Math.round(ms)),
    ...(!hasEnded && { isOpen: true }),
  }
}
