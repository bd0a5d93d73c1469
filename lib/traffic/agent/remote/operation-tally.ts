import { NO_RECORD, type OperationRecord } from '../../../base/model/operation.ts'
import type { Counted } from '../../../base/model/rate.ts'

type Alike = Omit<Counted, 'dueNs' | 'doneNs' | 'count'>
export type Counter = (dueNs: number, doneNs: number) => void

/** Counts operations. Its size depends on the time, and hardly on the rate. */
export class OperationTally {
  readonly #counters = new Map<string, Counter>()
  readonly #counted: Counted[] = []

  add(record: OperationRecord, isHit: boolean = false): void {
    this.counterOf(record, isHit)(record.dueNs, record.doneNs)
  }

  /** The function that counts an operation like this one. */
  counterOf(
    { zone, kind, outcome, forZone, latest, error }: Alike,
    isHit: boolean = false,
  ): Counter {
    const key = `${zone} ${kind} ${outcome} ${forZone} ${latest} ${error === NO_RECORD} ${isHit}`
    return this.#counters.getOrInsertComputed(key, () =>
      this.#newCounter({
        zone,
        kind,
        outcome,
        ...(forZone && { forZone }),
        ...(latest && { latest }),
        ...(error === NO_RECORD && { error }),
        ...(isHit && { isHit }),
      }),
    )
  }

  get counted(): Counted[] {
    return [...this.#counted]
  }

  #newCounter(alike: Alike): Counter {
    const bySecond: Map<number, Counted>[] = []
    return (dueNs, doneNs) => {
      const latencyMs = roundedUp((doneNs - dueNs) / 1e6)
      const byLatency = (bySecond[Math.floor(dueNs / 1e9)] ??= new Map())
      let known = byLatency.get(latencyMs)
      if (!known) {
        known = { ...alike, dueNs, doneNs, count: 0 }
        byLatency.set(latencyMs, known)
        this.#counted.push(known)
      }
      known.count += 1
      known.dueNs = Math.min(known.dueNs, dueNs)
      known.doneNs = known.dueNs + latencyMs * 1e6
    }
  }
}

/** To a whole number with two significant digits, so that a limit of that kind is judged exactly. */
function roundedUp(ms: number): number {
  const step = ms <= 100 ? 1 : 10 ** Math.ceil(Math.log10(ms) - 2)
  return Math.ceil(ms / step) * step
}
