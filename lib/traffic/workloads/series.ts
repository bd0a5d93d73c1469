import type { Client, PlannedOperation, Schedule } from '../../base/model/operation.ts'
import type { Random } from '../../base/std/random.ts'
import { DEFAULT_RATE_PER_SECOND, type LoadOptions, NS_PER_MS, NS_PER_SECOND } from './pace.ts'

/**
 * Options of a load that fills sets or banks one after the other, and reads all of them at its end.
 */
export interface SeriesOptions extends LoadOptions {
  /**
   * The share of operations that read the present set or bank, or an older one; the others write.
   */
  readonly readShare?: number
  /** Part of the names of the sets or banks, so that two loads on one table don't meet. */
  readonly name?: string
}

/** Options of the last reads for a load that was stopped before its own last reads. */
export interface LastReadOptions extends LoadOptions {
  /** Sets or banks that were begun before this time are read; milliseconds. */
  readonly untilMs: number
  /** When the first read is due: after the last write has ended. */
  readonly startMs: number
  /** Index of the first read: higher than those that the client had before. */
  readonly firstIndex: number
  /** Default: the rate of the load. */
  readonly readsPerSecond?: number
}

/** A read of all ids in a set or in a bank's ledger, or of a bank's accounts. */
export type SetRead = Pick<PlannedOperation, 'kind' | 'key'>

/** The pause before the last reads. Nobody looks for a write that is acknowledged after them. */
const SETTLE_MS = 5_000

/**
 * The parts of a kind of load: `load` makes a client's operations, and `reads` makes its last
 * reads, of everything that was begun before `untilMs`.
 */
export interface Series<Options extends SeriesOptions> {
  readonly workload: string
  load(options: Options, client: Client): PlannedOperation[]
  reads(options: Options, untilMs: number): Pick<PlannedOperation, 'kind' | 'key'>[]
}

/** A schedule for each client: its load and, after a pause, a read of everything. */
export function seriesSchedules<Options extends SeriesOptions>(
  series: Series<Options>,
  options: Options,
): Schedule[] {
  const { clients, durationMs } = options
  const reads = series.reads(options, durationMs)
  return clients.map((client) => {
    const load = series.load(options, client)
    const last = lastReadsOf(client, reads, {
      ...options,
      startMs: durationMs + SETTLE_MS,
      firstIndex: (load.at(-1)?.index ?? -1) + 1,
    })
    return { workload: series.workload, ...client, operations: [...load, ...last] }
  })
}

/**
 * A read of everything by each client, for a load that was stopped before its end. Otherwise nobody
 * would look for the last writes.
 */
export function finalReads<Options extends SeriesOptions>(
  series: Series<Options>,
  options: Options & LastReadOptions,
): Schedule[] {
  const reads = series.reads(options, options.untilMs)
  return options.clients.map((client) => ({
    workload: series.workload,
    ...client,
    operations: lastReadsOf(client, reads, options),
  }))
}

/** Each of these reads once. The sets may be those of another load. The clients take turns. */
export function readsOfSets(
  reads: readonly SetRead[],
  options: Omit<LastReadOptions, 'untilMs'>,
): Schedule[] {
  const { clients } = options
  return clients.map((client, turn) => {
    const own = reads.filter((_, at) => at % clients.length === turn)
    return { workload: 'set', ...client, operations: lastReadsOf(client, own, options) }
  })
}

/**
 * The index of the set or bank that is read: in half of the cases the newest, otherwise an older
 * one.
 */
export function pickNewestOrOlder(random: Random, newest: number): number {
  const older = random.int(newest)
  return newest === 0 || random.next() < 0.5 ? newest : older
}

/** The reads at the end of a load. If replicas may lag, they read the latest state. */
function lastReadsOf(
  client: Client,
  reads: readonly Pick<PlannedOperation, 'kind' | 'key'>[],
  options: Omit<LastReadOptions, 'untilMs'>,
): PlannedOperation[] {
  const { startMs, firstIndex, clients } = options
  const { ratePerSecond = DEFAULT_RATE_PER_SECOND, latestShare = 0 } = options
  const { readsPerSecond = ratePerSecond } = options
  const turn = clients.indexOf(client) / clients.length
  return reads.map((read, i) => ({
    index: firstIndex + i,
    ...read,
    ...(latestShare > 0 ? { latest: true as const } : {}),
    dueNs: Math.floor(startMs * NS_PER_MS + ((i + turn) / readsPerSecond) * NS_PER_SECOND),
  }))
}
