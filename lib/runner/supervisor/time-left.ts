import { estimateEach, estimateRunTime, TIMES_AS_LONG_ON_AWS } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { formatDuration } from '../../base/std/text.ts'

/** The expected pace counts like this much of the run, so one slow scenario changes little. */
const PRIOR_SECONDS = 300

export interface TimeLeftOptions {
  /** The scenarios that won't be skipped, in their order. */
  readonly running: readonly ScenarioInfo[]
  readonly target: TargetDescription['kind']
  /** Number of all scenarios, and of those that ended before the run was resumed. */
  readonly total: number
  readonly ended: number
}

/** Counts the scenarios that have ended, and corrects the estimate by the pace of this run. */
export class TimeLeft {
  readonly #left: Map<string, number>
  /** The scenarios without a typical time. */
  readonly #unknown: ReadonlySet<string>
  readonly #total: number
  readonly #expectedPace: number
  #ended: number
  #estimatedSoFar = 0

  constructor({ running, target, total, ended }: TimeLeftOptions) {
    this.#left = estimateEach(running, 0)
    this.#unknown = new Set(
      running
        .filter((info) => estimateRunTime([info]).withoutTypicalSeconds > 0)
        .map(({ id }) => id),
    )
    this.#total = total
    this.#ended = ended
    this.#expectedPace = target === 'lab' ? 1 : TIMES_AS_LONG_ON_AWS
  }

  end(id: string): void {
    this.#ended += 1
    this.#estimatedSoFar += this.#left.get(id) ?? 0
    this.#left.delete(id)
  }

  /** `12 of 62, about 70 min left` */
  text(elapsedMs: number): string {
    const count = `${this.#ended} of ${this.#total}`
    const isUnknown = [...this.#left.keys()].some((id) => this.#unknown.has(id))
    return this.#left.size === 0 || isUnknown
      ? count
      : `${count}, ${about(this.#seconds(elapsedMs))} left`
  }

  /** The warning for a time limit below the estimate; ask before the first scenario. */
  warning(timeLimitMs: number = Number.POSITIVE_INFINITY): string | undefined {
    const seconds = this.#seconds(0)
    if (timeLimitMs >= seconds * 1000) return undefined
    return (
      `Warning: the time limit is ${formatDuration(timeLimitMs)}, but these scenarios take ${about(seconds)}. ` +
      'Raise it, split the run with --shard, or go on afterwards with --resume.'
    )
  }

  #seconds(elapsedMs: number): number {
    const pace =
      (elapsedMs / 1000 + PRIOR_SECONDS * this.#expectedPace) /
      (this.#estimatedSoFar + PRIOR_SECONDS)
    return pace * [...this.#left.values()].reduce((sum, seconds) => sum + seconds, 0)
  }
}

function about(seconds: number): string {
  return `about ${Math.ceil(seconds / 60)} min`
}
