import { slotCount } from './agenda.ts'
import { type LaterReads, laterReads } from './last-reads.ts'
import type { LoadPlan } from './load-plan.ts'
import { setsUntil } from './set.ts'

/** One rise of the rate. */
export interface Surge {
  /** Those whose clients send it. */
  readonly zones: readonly string[]
  /** Of these clients together, on top of their other loads. */
  readonly perSecond: number
  readonly fromMs: number
  readonly durationMs: number
}

/**
 * Plans the surges with which a search for headroom raises the rate. They are one more background load. Each has an
 * end, so an overload doesn't outlast a run that dies.
 */
export class Surges {
  /** The rate of all zones that the database is known to carry. It sets the pace of the last reads. */
  carriedPerSecond = 0
  readonly #base: LoadPlan
  readonly #isOneByOne: boolean
  readonly #firstSet: number
  #next: { readonly index: number; readonly set: number }

  /**
   * @param base the plan of a background load with a name of its own, and with all clients
   * @param firstSet above the numbers of the other background load's sets
   */
  constructor(base: LoadPlan, firstSet: number, isOneByOne: boolean) {
    this.#base = base
    this.#isOneByOne = isOneByOne
    this.#next = { index: 0, set: firstSet }
    this.#firstSet = firstSet
  }

  /** The plan takes the place of the one before. So a surge without a duration ends that. */
  plan({ zones, perSecond, fromMs, durationMs }: Surge): LoadPlan {
    const clients = this.#base.clients.filter(({ zone }) => zones.includes(zone))
    const from = { ms: fromMs, firstSet: this.#firstSet, ...this.#next }
    const ratePerSecond = perSecond / clients.length
    const plan = { ...this.#base, clients, ratePerSecond, durationMs, from }
    this.#next = {
      index: from.index + slotCount(plan),
      set: from.set + setsUntil(plan, durationMs),
    }
    return plan
  }

  /** The last reads of both background loads; undefined if there was no surge. Call it only once. */
  laterReads(): LaterReads | undefined {
    if (this.#next.index === 0) return undefined
    const { clients, ratePerSecond } = this.#base
    // A read of a full set may cost more than the operations of the load.
    const readsPerSecond = Math.max(ratePerSecond, this.carriedPerSecond / clients.length / 2)
    const pace = { isOneByOne: this.#isOneByOne, readsPerSecond }
    return laterReads(this.#base, pace, this.#next.index)
  }
}
