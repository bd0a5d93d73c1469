import { isUnrecorded, type OperationRecord } from '../../base/model/operation.ts'
import { quantilesMs } from './findings.ts'
import { SLOW_NS } from './outage.ts'

/** Warming up must not count, so only the end of a wait does. */
const LAST_NS = 15e9
/**
 * Overloaded servers still answer, but most of their answers are slow. A failover gives no answers, and a lost
 * server that still gets requests leaves the others prompt.
 */
const OVERLOAD = { served: 0.05, prompt: 0.9, medianMs: 100 } as const

type Timed = Pick<OperationRecord, 'dueNs' | 'doneNs' | 'outcome' | 'error'>

export interface Overload {
  readonly offeredPerSecond: number
  readonly servedPerSecond: number
  /** Those that were served within a second. */
  readonly promptPerSecond: number
  readonly medianMs: number
}

/** The rates of the last 15 s before this time, if they look like more work than the servers can do. */
export function overloadUntil(history: readonly Timed[], untilNs: number): Overload | undefined {
  const due = history.filter(
    (one) => one.dueNs >= untilNs - LAST_NS && one.dueNs < untilNs && !isUnrecorded(one),
  )
  const servedNs = due.flatMap(({ outcome, dueNs, doneNs }) =>
    outcome === 'ok' ? doneNs - dueNs : [],
  )
  const prompt = servedNs.filter((ns) => ns <= SLOW_NS)
  const medianMs = quantilesMs(servedNs).p50
  const isOverloaded =
    servedNs.length > OVERLOAD.served * due.length &&
    prompt.length < OVERLOAD.prompt * due.length &&
    medianMs > OVERLOAD.medianMs
  if (!isOverloaded) return undefined
  const rateOf = ({ length }: readonly unknown[]): number =>
    Math.round((10e9 * length) / LAST_NS) / 10
  return {
    offeredPerSecond: rateOf(due),
    servedPerSecond: rateOf(servedNs),
    promptPerSecond: rateOf(prompt),
    medianMs,
  }
}
