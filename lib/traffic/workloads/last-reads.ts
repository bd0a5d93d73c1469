import type { Client, Schedule } from '../../base/model/operation.ts'
import { type LoadPlan, NS_PER_MS, NS_PER_SECOND, type SetRead } from './load-plan.ts'
import { WORKLOADS } from './workloads.ts'

/** When the reads after a load are due. */
export interface ReadsPace {
  /** When the first read is due: after the last write has ended. */
  readonly startMs: number
  /** Index of the first read: higher than those that the client had before. */
  readonly firstIndex: number
  /** Default: the rate of the load. */
  readonly readsPerSecond?: number
  /** For reads whose cost nobody knows. At a fixed rate, they could swamp the database. */
  readonly isOneByOne?: boolean
}

/** A read by each client of all that was written before `untilMs`; none if the workload needs none. */
export function finalReads(plan: LoadPlan, untilMs: number, pace: ReadsPace): Schedule[] {
  const reads = WORKLOADS[plan.workload].lastReads?.(plan, untilMs)
  if (!reads) return []
  // The clients begin at different sets, so that one bad moment doesn't hit all reads of a set.
  return plan.clients.map((client, turn) => {
    const first = Math.floor((turn * reads.length) / plan.clients.length)
    return scheduleOf(plan, client, reads.slice(first).concat(reads.slice(0, first)), pace)
  })
}

/** Each of these reads once. The sets may be those of another load. The clients take turns. */
export function readsOfSets(
  plan: LoadPlan,
  reads: readonly SetRead[],
  pace: ReadsPace,
): Schedule[] {
  return plan.clients.map((client, turn) => {
    const own = reads.filter((_, at) => at % plan.clients.length === turn)
    return scheduleOf(plan, client, own, pace)
  })
}

/** If replicas may lag, these reads ask for the latest state. */
function scheduleOf(
  { clients, ratePerSecond, latestShare = 0 }: LoadPlan,
  client: Client,
  reads: readonly SetRead[],
  { startMs, firstIndex, readsPerSecond = ratePerSecond, isOneByOne }: ReadsPace,
): Schedule {
  const turn = clients.indexOf(client) / clients.length
  const operations = reads.map(({ kind, key }, at) => ({
    index: firstIndex + at,
    kind,
    key,
    ...(latestShare > 0 ? { latest: true as const } : {}),
    dueNs: Math.floor(startMs * NS_PER_MS + ((at + turn) / readsPerSecond) * NS_PER_SECOND),
  }))
  return { ...client, operations, ...(isOneByOne && { isOneByOne }) }
}
