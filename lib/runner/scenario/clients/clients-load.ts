import { randomInt } from 'node:crypto'
import { availableParallelism } from 'node:os'
import { RATE_EVIDENCE } from '../../../base/model/scenario.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import type { Schedule } from '../../../base/model/operation.ts'
import { agendaOf, operationsOf, ordersOf, slotCount } from '../../../traffic/workloads/agenda.ts'
import { bankNames } from '../../../traffic/workloads/bank.ts'
import { finalReads, type ReadsPace, readsOfSets } from '../../../traffic/workloads/last-reads.ts'
import type { LoadPlan, SetRead } from '../../../traffic/workloads/load-plan.ts'
import { DEFAULT_READ_SHARE } from '../../../traffic/workloads/set.ts'
import type { ScenarioContext } from '../context.ts'
import { givenMs } from '../../../base/model/call-options.ts'
import { ID_RANGES } from '../../../base/model/statements.ts'
import type { LoadParams } from './clients-options.ts'

/** A load, and the last reads after it was stopped. */
export interface ClientsLoad {
  readonly plan: LoadPlan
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
  /** Set if a team's `find` makes the reads. */
  readonly hasOwnLoad?: boolean
  /** The load ends before it would need more ids than this. */
  readonly mostOperations?: number | undefined
}

/** Plans the load of the clients of these zones from the run's seed. */
export function loadOf(
  context: ScenarioContext,
  params: LoadParams,
  target: LoadTarget,
): ClientsLoad {
  const { run, control } = context
  const {
    name,
    zones,
    latestShare,
    mostOperations = Infinity,
    hasOwnLoad: isOneByOne = false,
  } = target
  const slowdown = chooseSlowdown(context, params)
  const ratePerSecond = params.ratePerSecond ?? DEFAULT_RATE_PER_SECOND / slowdown
  const plan: LoadPlan = {
    ...workloadOf(params, target, slowdown),
    seed: `${run.seed}/${control.info.id}`,
    name,
    clients: zones.map((zone) => ({ process: `${name}-${zone}`, zone })),
    durationMs: Math.min(
      durationMsOf(params),
      (1000 * mostOperations) / zones.length / ratePerSecond,
    ),
    ratePerSecond,
    latestShare,
    ...(params.readShare === undefined ? {} : { readShare: params.readShare }),
  }
  let [firstIndex, turns] = [slotCount(plan), 0]
  const next = (nowMs: number, make: (pace: ReadsPace) => Schedule[]): Schedule[] => {
    const schedules = make({ firstIndex, startMs: nowMs + FINAL_READS_AFTER_MS, isOneByOne })
    firstIndex += Math.max(0, ...schedules.map(({ operations }) => operations.length))
    return schedules
  }
  return {
    plan,
    slowdown,
    lastReads: (nowMs) => {
      // There are many small sets to read, but a rate that the scenario has set is never exceeded.
      const isFaster = plan.workload === 'set' && params.ratePerSecond === undefined
      const readsPerSecond = (isFaster ? 2 : 1) * ratePerSecond
      const untilMs = Math.min(nowMs, plan.durationMs)
      return next(nowMs, (pace) => finalReads(plan, untilMs, { ...pace, readsPerSecond }))
    },
    readsOf: (reads, nowMs, repeats = 0) => {
      const first = turns % zones.length
      const clients = [...plan.clients.slice(first), ...plan.clients.slice(0, first)]
      turns += 1
      const readsPerSecond = ratePerSecond / 2 ** Math.min(repeats, MOST_HALVINGS)
      return next(nowMs, (pace) =>
        readsOfSets({ ...plan, clients }, reads, { ...pace, readsPerSecond }),
      )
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

function workloadOf(
  { workload = 'set', sets }: LoadParams,
  { onlyReads, latestShare }: LoadTarget,
  slowdown: number,
): Pick<LoadPlan, 'workload' | 'sets' | 'readShare'> {
  if (onlyReads) return { workload: 'reads' }
  if (workload !== 'set') return { workload }
  if (sets !== undefined) return { workload: 'sweep', sets }
  // A slower load reads as often, so that it measures the downtime of reads as finely.
  return {
    workload,
    readShare: slowdown * (latestShare > 0 ? LAGGING_READ_SHARE : DEFAULT_READ_SHARE),
  }
}

/** The most ids that a set can get. A zone that is cut off goes on writing, while the others write its share too. */
export function largestSet(plan: LoadPlan): number {
  const sizes = new Map<string, number>()
  for (const orders of ordersOf(plan)) {
    for (const { kind, key } of operationsOf(agendaOf(orders)))
      if (kind === 'insert') sizes.set(key, (sizes.get(key) ?? 0) + 1)
  }
  const most = [...sizes.values()].reduce((a, b) => Math.max(a, b), 0)
  // No fault lasts long enough to fill a fixed set.
  return plan.workload === 'set' ? most + Math.ceil(most / plan.clients.length) : most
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
