import type { Client, Schedule } from '../../base/model/operation.ts'
import { slotCount } from './agenda.ts'
import { type LoadPlan, NS_PER_MS, NS_PER_SECOND, type SetRead } from './load-plan.ts'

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

/** The reads after a load was stopped. Each call continues the schedules of the call before. */
export interface LaterReads {
  /** Each of these reads by each client. */
  readonly readsByAll: (reads: readonly SetRead[], nowMs: number) => readonly Schedule[]
  /**
   * Each of these reads once. With each call, another zone reads first.
   *
   * @param repeats how often they have failed. They get slower each time, because their rate may be to blame.
   */
  readonly readsOf: (
    reads: readonly SetRead[],
    nowMs: number,
    repeats?: number,
  ) => readonly Schedule[]
}

/** The delay until the first read, because the agents have to receive their schedules first. */
const READS_AFTER_MS = 2000
/** Nobody judges how late the reads of the background load are. */
const BACKGROUND_READS_AFTER_MS = 250
const MOST_HALVINGS = 3

/**
 * @param pace.readsPerSecond that of the reads that are not repeated
 * @param freeIndex above those of the load
 */
export function laterReads(
  plan: LoadPlan,
  pace: Required<Pick<ReadsPace, 'isOneByOne' | 'readsPerSecond'>>,
  freeIndex = slotCount(plan),
): LaterReads {
  let [firstIndex, turns] = [freeIndex, 0]
  const afterMs = plan.background ? BACKGROUND_READS_AFTER_MS : READS_AFTER_MS
  const next = (nowMs: number, make: (pace: ReadsPace) => Schedule[]): Schedule[] => {
    const schedules = make({ ...pace, firstIndex, startMs: nowMs + afterMs })
    firstIndex += Math.max(0, ...schedules.map(({ operations }) => operations.length))
    return schedules
  }
  return {
    readsByAll: (reads, nowMs) => next(nowMs, (own) => readsByAll(plan, reads, own)),
    readsOf: (reads, nowMs, repeats = 0) => {
      const first = turns % plan.clients.length
      const clients = [...plan.clients.slice(first), ...plan.clients.slice(0, first)]
      turns += 1
      const slower = plan.ratePerSecond / 2 ** Math.min(repeats, MOST_HALVINGS)
      const readsPerSecond = repeats === 0 ? pace.readsPerSecond : slower
      return next(nowMs, (own) =>
        readsOfSets({ ...plan, clients }, reads, { ...own, readsPerSecond }),
      )
    },
  }
}

/** Each of these reads by each client. */
export function readsByAll(plan: LoadPlan, reads: readonly SetRead[], pace: ReadsPace): Schedule[] {
  // The clients begin at different sets, so that one bad moment doesn't hit all reads of a set.
  return plan.clients.map((client, turn) => {
    const first = Math.floor((turn * reads.length) / plan.clients.length)
    return scheduleOf(plan, client, reads.slice(first).concat(reads.slice(0, first)), pace)
  })
}

/** Each of these reads once. The sets may be those of another load. The clients take turns. */
function readsOfSets(plan: LoadPlan, reads: readonly SetRead[], pace: ReadsPace): Schedule[] {
  return plan.clients.map((client, turn) => {
    const own = reads.filter((_, at) => at % plan.clients.length === turn)
    return scheduleOf(plan, client, own, pace)
  })
}

/** If replicas may lag, these reads ask for the latest state. */
function scheduleOf(
  { clients, ratePerSecond, latestShare = 0, background }: LoadPlan,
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
    ...(background && { background }),
    dueNs: Math.floor(startMs * NS_PER_MS + ((at + turn) / readsPerSecond) * NS_PER_SECOND),
  }))
  return { ...client, operations, ...(isOneByOne && { isOneByOne }) }
}
