import { type EventLoopUtilization, performance } from 'node:perf_hooks'
import type { BusySpan } from '../../base/model/rate.ts'

const EVERY_MS = 1000
/** Above this share, answers wait for the process, and its connections lie idle meanwhile. */
const BUSY_SHARE = 0.9

/** Notes when this process has no time to spare, because of its own work or for lack of a core. */
export class LoopWatch {
  readonly #nowNs: () => number
  #since: { readonly atNs: number; readonly use: EventLoopUtilization } | undefined

  constructor(nowNs: () => number) {
    this.#nowNs = nowNs
  }

  /** The busy time since an earlier call. Call it several times a second. */
  take(): BusySpan[] {
    const [since, atNs] = [this.#since, this.#nowNs()]
    if (since && atNs - since.atNs < EVERY_MS * 1e6) return []
    const use = performance.eventLoopUtilization()
    this.#since = { atNs, use }
    if (!since || performance.eventLoopUtilization(use, since.use).utilization <= BUSY_SHARE)
      return []
    return [{ of: 'client', fromNs: since.atNs, untilNs: atNs }]
  }
}
