export const PHASE_NAMES = ['before', 'during', 'recovering', 'after'] as const
export type PhaseName = (typeof PHASE_NAMES)[number]

/** A stretch of the clients' time. It includes its start, and not its end. */
export interface Phase {
  readonly name: string
  readonly fromNs: number
  readonly untilNs: number
  /** When each fault that began in the phase was seen to act. It may have acted at any time before. */
  readonly seenNs?: readonly number[]
  /** The faults that are active in it, or that it follows. The first fault is 1. */
  readonly faults?: readonly number[]
  /** Set if a gap that begins in it counts in full, so that an early heal can't hide an outage. */
  readonly gapsGoOn?: true
  /** Set for a recovery in which a fault still acts, because its heal only waits. */
  readonly isStillActive?: true
  /** Set for a last `during` whose only faults deleted pods, which have returned. */
  readonly hasEnded?: true
}

/** The life of one fault, from the clients' start. What never happened has the time Infinity. */
export interface FaultTimes {
  readonly beginNs: number
  readonly seenNs: number
  /** When its heal began. */
  readonly endNs: number
  /** When everything that it took away was back. */
  readonly backNs: number
  /** Set if its heal takes nothing back, and only waits. */
  readonly endsByItself?: true | undefined
}

/**
 * Divides the time from 0 to `untilNs`, so that each moment is in exactly one phase.
 * - `before` ends when the first fault begins.
 * - `during` is all time with an active fault. Faults that overlap share a phase until one of them
 *   is healed. The others then get a new one, whose answers can't make up for earlier failures.
 * - `recovering` lasts from the heal of the last active fault until everything is back.
 * - `after` lasts until the next fault.
 *
 * @param wholeNs when the database was seen to be whole. A node that is back may not know the others
 *   yet, so `recovering` lasts until then, if that is before the next fault.
 */
export function divideIntoPhases(
  given: readonly FaultTimes[],
  wholeNs: readonly number[],
  untilNs: number,
): Phase[] {
  const faults = given
    .filter(({ beginNs, endNs }) => endNs > Math.max(0, beginNs) && beginNs < untilNs)
    .toSorted((a, b) => a.beginNs - b.beginNs)
    .map((fault, at) => ({ ...fault, beginNs: Math.max(0, fault.beginNs), number: at + 1 }))
  let fromNs = faults[0]?.beginNs ?? untilNs
  const phases: Phase[] = [{ name: 'before', fromNs: 0, untilNs: fromNs }]
  const add = (name: PhaseName, endNs: number, rest: Partial<Phase>): void => {
    if (endNs <= fromNs) return
    phases.push({ name, fromNs, untilNs: endNs, ...rest })
    fromNs = endNs
  }
  const unrecovered = new Set<number>()
  for (let startNs = fromNs; startNs < untilNs; startNs = fromNs) {
    const open = faults.filter(({ endNs }) => endNs > startNs)
    const nextNs = open[0]?.beginNs ?? untilNs
    if (nextNs <= startNs) {
      const healNs = Math.min(untilNs, ...open.map(({ endNs }) => endNs))
      const active = open.filter(({ beginNs }) => beginNs < healNs)
      const seenNs = active
        .filter(({ beginNs }) => beginNs >= startNs)
        .map((fault) => Math.min(healNs, Math.max(startNs, fault.seenNs)))
      const numbers = active.map(({ number }) => number)
      for (const number of numbers) unrecovered.add(number)
      add('during', healNs, {
        faults: numbers,
        gapsGoOn: true,
        ...(seenNs.length > 0 && { seenNs }),
      })
      continue
    }
    const healed = faults.filter(({ endNs }) => endNs <= startNs)
    const backNs = Math.max(startNs, ...healed.map((fault) => fault.backNs))
    const steadyNs = wholeNs.find((atNs) => atNs >= backNs && atNs <= nextNs) ?? backNs
    const isStillActive = healed.some((one) => one.endsByItself && unrecovered.has(one.number))
    add('recovering', Math.min(nextNs, steadyNs), {
      faults: [...unrecovered],
      gapsGoOn: true,
      ...(isStillActive && { isStillActive }),
    })
    add('after', nextNs, { faults: [...unrecovered] })
    unrecovered.clear()
  }
  return phases
}

/**
 * The phases that a check covers: those of one fault, or of all. If the clients stopped before the
 * last of them began, an empty phase stands for it, in which nothing can be proven.
 */
export function phasesToCheck(all: readonly Phase[], name: PhaseName, fault?: number): Phase[] {
  const phases = all.filter(
    ({ faults }) => fault === undefined || (faults?.includes(fault) ?? true),
  )
  const last = phases.at(-1)
  const isReached =
    phases.some((phase) => phase.name === name) &&
    PHASE_NAMES.slice(PHASE_NAMES.indexOf(name)).some((later) => later === last?.name)
  const endNs = last?.untilNs ?? 0
  return isReached ? phases : [...phases, { name, fromNs: endNs, untilNs: endNs }]
}

/**
 * Whether a phase must have enough operations to prove a check: each one in which a fault began, or
 * else the last. The others may last only a moment, such as the time between two faults.
 *
 * @param named all phases of its name
 */
export function needsProof(phase: Phase, named: readonly Phase[]): boolean {
  return named.some(({ seenNs }) => seenNs) ? phase.seenNs !== undefined : phase === named.at(-1)
}

/** When a fault began; undefined if the clients saw none. The first fault is 1. */
export function faultBeginNs(phases: readonly Phase[], fault = 1): number | undefined {
  return phases.find(({ faults }) => faults?.includes(fault))?.fromNs
}
