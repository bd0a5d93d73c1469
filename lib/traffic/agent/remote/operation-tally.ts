import { NO_RECORD, type OperationRecord } from '../../../base/model/operation.ts'
import type { Counted } from '../../../base/model/rate.ts'

/** Counts the operations of one zone. Its size depends on the time, and hardly on the rate. */
export class OperationTally {
  readonly #counted = new Map<string, Counted>()

  add({ zone, kind, dueNs, doneNs, outcome, forZone, latest, error }: OperationRecord): void {
    const isUnrecorded = error === NO_RECORD
    const latencyMs = roundedUp((doneNs - dueNs) / 1e6)
    const key = `${Math.floor(dueNs / 1e9)} ${latencyMs} ${kind} ${outcome} ${forZone} ${latest} ${isUnrecorded}`
    const known = this.#counted.get(key)
    if (known) known.count += 1
    if (known && known.dueNs <= dueNs) return
    const first = { zone, kind, dueNs, doneNs: dueNs + latencyMs * 1e6, outcome }
    this.#counted.set(key, {
      ...first,
      ...(forZone && { forZone }),
      ...(latest && { latest }),
      ...(isUnrecorded && { error }),
      count: known?.count ?? 1,
    })
  }

  get counted(): Counted[] {
    return [...this.#counted.values()]
  }
}

/** To a whole number with two significant digits, so that a limit of that kind is judged exactly. */
function roundedUp(ms: number): number {
  const step = ms <= 100 ? 1 : 10 ** Math.ceil(Math.log10(ms) - 2)
  return Math.ceil(ms / step) * step
}
