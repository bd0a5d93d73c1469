import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { RATE_EVIDENCE } from '../../../base/model/scenario.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import type { Schedule } from '../../../base/model/operation.ts'
import { availabilitySchedules } from '../../../traffic/workloads/availability.ts'
import { bankNames, bankSchedules, finalBankReads } from '../../../traffic/workloads/bank.ts'
import { readSchedules } from '../../../traffic/workloads/reads.ts'
import {
  type LastReadOptions,
  readsOfSets,
  type SeriesOptions,
  type SetRead,
} from '../../../traffic/workloads/series.ts'
import { DEFAULT_READ_SHARE, finalSetReads, setSchedules } from '../../../traffic/workloads/set.ts'
import { finalSweepReads, sweepSchedules } from '../../../traffic/workloads/sweep.ts'
import type { ScenarioContext } from '../context.ts'
import { givenMs } from '../../../base/model/call-options.ts'
import { ID_RANGES } from '../../../base/model/statements.ts'
import type { LoadParams } from './clients-options.ts'

/** The schedules of a load, and of the last reads after it was stopped. */
export interface ClientsLoad {
  readonly schedules: readonly Schedule[]
  /** The factor by which the lab has lowered the rate; 1 if it has not. */
  readonly slowdown: number
  /** Each call continues the schedules of the call before. */
  readonly lastReads: (nowMs: number) => readonly Schedule[]
  /**
   * Continues them with each of these reads once. With each call, another zone reads first.
   *
   * @param repeats how often they have failed. They get slower each time, because their rate may be to blame.
   */
  readonly readsOf: (
    reads: readonly SetRead[],
    nowMs: number,
    repeats?: number,
  ) => readonly Schedule[]
}

const DEFAULT_RATE_PER_SECOND = 20
/** The lab and three idle servers of Cassandra take half of a slow core, and the default rate takes the rest. */
const ONE_CORE_SLOWDOWN = 4
const DEFAULT_AT_MOST_MS = 30 * 60_000
/** Half of the reads of a `set` show which ids are there. The others show how far replicas lag. */
const LAGGING_READ_SHARE = 0.1
/** The delay until the last reads, because the agents have to receive their schedules first. */
const FINAL_READS_AFTER_MS = 2000
const MOST_HALVINGS = 3

interface LoadTarget {
  /** See `newLoadName`. */
  readonly name: string
  readonly zones: readonly string[]
  readonly latestShare: number
  /** Set for an application that takes no test data. */
  readonly onlyReads?: boolean | undefined
}

/** Makes the schedules for the clients of these zones from the run's seed. */
export function loadOf(
  context: ScenarioContext,
  params: LoadParams,
  { name, zones, latestShare, onlyReads }: LoadTarget,
): ClientsLoad {
  const { run, control } = context
  const slowdown = chooseSlowdown(context, params)
  const shared = {
    seed: `${run.seed}/${control.info.id}`,
    clients: zones.map((zone) => ({ process: `${name}-${zone}`, zone })),
    durationMs: durationMsOf(params),
    ratePerSecond: params.ratePerSecond ?? DEFAULT_RATE_PER_SECOND / slowdown,
    latestShare,
    name,
    ...(params.readShare === undefined ? {} : { readShare: params.readShare }),
  }
  const { schedules, finalReads }: ReturnType<typeof workloadOf> = onlyReads
    ? { schedules: readSchedules(shared) }
    : workloadOf(params, shared, slowdown)
  let [latest, turns] = [schedules, 0]
  const next = (nowMs: number): Pick<LastReadOptions, 'firstIndex' | 'startMs'> => ({
    firstIndex: Math.max(...latest.map(({ operations }) => operations.at(-1)?.index ?? -1)) + 1,
    startMs: nowMs + FINAL_READS_AFTER_MS,
  })
  return {
    schedules,
    slowdown,
    lastReads: (nowMs) => {
      if (!finalReads) return []
      const untilMs = Math.min(nowMs, shared.durationMs)
      latest = finalReads({ ...shared, ...next(nowMs), untilMs })
      return latest
    },
    readsOf: (reads, nowMs, repeats = 0) => {
      const first = turns % zones.length
      const clients = [...shared.clients.slice(first), ...shared.clients.slice(0, first)]
      turns += 1
      const readsPerSecond = shared.ratePerSecond / 2 ** Math.min(repeats, MOST_HALVINGS)
      latest = readsOfSets(reads, { ...shared, ...next(nowMs), clients, readsPerSecond })
      return latest
    },
  }
}

/**
 * Lowers the default rate on a lab with one core, and reports that. A fixed number of sets keeps its
 * rate, because the clients must read them all while a fault lasts.
 */
function chooseSlowdown(
  { run, control }: ScenarioContext,
  { ratePerSecond, sets }: LoadParams,
): number {
  const isFixed = ratePerSecond !== undefined || sets !== undefined
  if (isFixed || run.target.kind !== 'lab' || availableParallelism() > 1) return 1
  const lowered = DEFAULT_RATE_PER_SECOND / ONE_CORE_SLOWDOWN
  const text = `The lab has only one core, so each zone sends ${lowered} operations a second in place of ${DEFAULT_RATE_PER_SECOND}.`
  run.timeline.emit({ kind: NOTICE, text })
  const data = { ratePerSecond: lowered }
  control.evidence({ check: RATE_EVIDENCE, verdict: 'true', summary: text, data })
  return ONE_CORE_SLOWDOWN
}

/** The schedules of a workload, and the way to make its last reads, if it has any. */
function workloadOf(
  { workload, sets, ratePerSecond }: LoadParams,
  shared: SeriesOptions & { readonly latestShare: number },
  slowdown: number,
): { readonly schedules: readonly Schedule[]; readonly finalReads?: typeof finalSetReads } {
  if (workload === 'availability') return { schedules: availabilitySchedules(shared) }
  if (workload === 'bank') return { schedules: bankSchedules(shared), finalReads: finalBankReads }
  if (sets !== undefined) {
    return {
      schedules: sweepSchedules({ ...shared, sets }),
      finalReads: (last) => finalSweepReads({ ...last, sets }),
    }
  }
  // A slower load reads as often, so that it measures the downtime of reads as finely.
  const readShare = slowdown * (shared.latestShare > 0 ? LAGGING_READ_SHARE : DEFAULT_READ_SHARE)
  // There are many small sets to read, but a rate that the scenario has set is never exceeded.
  const readsPerSecond = ratePerSecond ?? (2 * DEFAULT_RATE_PER_SECOND) / slowdown
  return {
    schedules: setSchedules({ readShare, ...shared }),
    finalReads: (last) => finalSetReads({ ...last, readsPerSecond }),
  }
}

/** The banks between whose accounts a load moves money. They must exist before the load begins. */
export function banksOf(name: string, params: LoadParams): string[] {
  if (params.workload !== 'bank') return []
  return bankNames({ name, durationMs: durationMsOf(params) })
}

function durationMsOf(params: LoadParams): number {
  return givenMs(params, 'durationSeconds', 'atMostMs') ?? DEFAULT_AT_MOST_MS
}

/**
 * A name for a load's data. Each load needs its own, because it shares the tables with the other
 * loads of its file, and with earlier runs if the database was kept.
 *
 * @param earlier how many loads its deployment has had. An id of the type `int` has room only for
 *   this number. It begins in the middle, far from the ids of the team's own rows.
 */
export function newLoadName(earlier = 0): string {
  const range = (ID_RANGES / 2 + earlier) % ID_RANGES
  return (randomInt(2 ** 24 / ID_RANGES) * ID_RANGES + range).toString(16).padStart(6, '0')
}
