/** One comparison of an agent's clock with the run's; nanoseconds. */
export interface ClockSample {
  /** Each start of the agent's process has a clock of its own. */
  readonly incarnation: number
  readonly clockNs: number
  /** The run's time in the middle of the round trip. */
  readonly runNs: number
  /** Half the round trip: the reading was taken somewhere in it. */
  readonly uncertaintyNs: number
}

/**
 * The largest drift of a clock that was compared only once: the fastest that NTP may slew a clock.
 */
const MAX_DRIFT = 500e-6

/**
 * Converts an agent's times to the run's clock. Between two comparisons of a clock, its drift is
 * taken as even. Outside of them, the drift has an upper limit, which adds to the uncertainty.
 */
export class ClockMap {
  readonly #samples = new Map<number, ClockSample[]>()

  /** Keeps the best of several readings that were taken together: the one with the shortest round trip. */
  add(samples: readonly ClockSample[]): void {
    const [best] = samples.toSorted((a, b) => a.uncertaintyNs - b.uncertaintyNs)
    if (!best) return
    const known = this.#samples.get(best.incarnation) ?? []
    this.#samples.set(
      best.incarnation,
      [...known, best].toSorted((a, b) => a.clockNs - b.clockNs),
    )
  }

  knows(incarnation: number): boolean {
    return this.#samples.has(incarnation)
  }

  /**
   * Converts a moment on an incarnation's clock to the run's time, and says how far off it may be.
   *
   * @throws RangeError on an incarnation whose clock was never compared
   */
  toRun(incarnation: number, clockNs: number): { runNs: number; uncertaintyNs: number } {
    const { before, after } = this.#around(incarnation, clockNs)
    if (before && after && before !== after) {
      const share = (clockNs - before.clockNs) / (after.clockNs - before.clockNs)
      return {
        runNs: before.runNs + share * (after.runNs - before.runNs),
        uncertaintyNs: Math.max(before.uncertaintyNs, after.uncertaintyNs),
      }
    }
    const nearest = before ?? after
    if (!nearest) throw new RangeError(`The clock of incarnation ${incarnation} is not known.`)
    const distanceNs = clockNs - nearest.clockNs
    return {
      runNs: nearest.runNs + distanceNs,
      uncertaintyNs: nearest.uncertaintyNs + Math.abs(distanceNs) * MAX_DRIFT,
    }
  }

  /**
   * Converts one process's times since the workload's start as `toRun` does, but fast enough for millions. It knows no
   * later comparison. A clock that was never compared is taken for right, as in `ChunkReader.records`.
   */
  converterOf(
    { incarnation, startClockNs }: { readonly incarnation: number; readonly startClockNs: number },
    startRunNs: number,
  ): ClockConverter {
    return new ClockConverter((ns) => {
      if (!this.knows(incarnation))
        return { fromNs: -Infinity, untilNs: Infinity, ns, runNs: ns, slope: 1 }
      const { before, after } = this.#around(incarnation, ns + startClockNs)
      const [fromNs, untilNs] = [before?.clockNs ?? -Infinity, after?.clockNs ?? Infinity]
      const slope =
        before && after && before !== after ? (after.runNs - before.runNs) / (untilNs - fromNs) : 1
      const runNs = this.toRun(incarnation, ns + startClockNs).runNs - startRunNs
      return { fromNs: fromNs - startClockNs, untilNs: untilNs - startClockNs, ns, runNs, slope }
    })
  }

  /**
   * Converts a moment of the run to the time on an incarnation's clock.
   *
   * @throws RangeError as `toRun`
   */
  toClockNs(incarnation: number, runNs: number): number {
    const last = this.#samples.get(incarnation)?.at(-1)
    if (!last) throw new RangeError(`The clock of incarnation ${incarnation} is not known.`)
    return Math.round(last.clockNs + (runNs - last.runNs))
  }

  /** All comparisons, for reports. */
  get samples(): ClockSample[] {
    return [...this.#samples.values()].flat()
  }

  #around(incarnation: number, clockNs: number) {
    const samples = this.#samples.get(incarnation) ?? []
    return {
      before: samples.findLast((sample) => sample.clockNs <= clockNs),
      after: samples.find((sample) => sample.clockNs >= clockNs),
    }
  }
}

/** A stretch of a clock with an even drift, and one moment in it on both clocks. */
interface Stretch {
  readonly fromNs: number
  readonly untilNs: number
  readonly ns: number
  readonly runNs: number
  readonly slope: number
}

/** See `ClockMap.converterOf`. */
export class ClockConverter {
  readonly #stretchAt: (ns: number) => Stretch
  #stretch: Stretch

  constructor(stretchAt: (ns: number) => Stretch) {
    this.#stretchAt = stretchAt
    this.#stretch = stretchAt(0)
  }

  convert(ns: number): number {
    if (ns < this.#stretch.fromNs || ns > this.#stretch.untilNs) this.#stretch = this.#stretchAt(ns)
    const stretch = this.#stretch
    return Math.round(stretch.runNs + (ns - stretch.ns) * stretch.slope)
  }
}
