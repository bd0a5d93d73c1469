import { randomInt } from 'node:crypto'
import { usableCores } from '../../../base/std/cpu-limits.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { SEARCH_MS } from '../../../base/model/headroom.ts'
import { DEFAULT_RATE_PER_ZONE } from '../../../base/model/rate.ts'
import { formatDuration } from '../../../base/std/text.ts'
import { RATE_EVIDENCE } from '../../../base/model/scenario.ts'
import { NOTICE } from '../../../base/model/timeline.ts'
import type { Schedule } from '../../../base/model/operation.ts'
import { agendaOf, operationsOf, type Orders, ordersOf } from '../../../traffic/workloads/agenda.ts'
import { bankNames } from '../../../traffic/workloads/bank.ts'
import { type LaterReads, laterReads } from '../../../traffic/workloads/last-reads.ts'
import { WORKLOADS } from '../../../traffic/workloads/workloads.ts'
import type { LoadPlan } from '../../../traffic/workloads/load-plan.ts'
import { setsUntil } from '../../../traffic/workloads/set.ts'
import { Surges } from '../../../traffic/workloads/surges.ts'
import { readShareAt } from '../../../traffic/workloads/mix.ts'
import type { ScenarioContext } from '../context.ts'
import { givenMs } from '../../../base/model/call-options.ts'
import { ID_RANGES } from '../../../base/model/statements.ts'
import type { AnyLoadParams, LoadParams } from './clients-options.ts'
import type { StatedRate } from './stated-rate.ts'

/** A load, and the last reads after it was stopped. */
export interface ClientsLoad extends LaterReads {
  readonly plan: LoadPlan
  /** Those of the background load too. */
  readonly orders: readonly Orders[]
  /** The factor by which the rate is below the default; 1 if it is not. */
  readonly slowdown: number
  /** Each call continues the schedules of the call before. */
  readonly lastReads: (nowMs: number) => readonly Schedule[]
  /** The rest of a stated rate. */
  readonly background?: LaterReads & { readonly plan: LoadPlan }
  /** Set if these clients may search for headroom. */
  readonly surges?: Surges
}

/** The lab and three idle servers of Cassandra take half of a slow core, and the default rate takes the rest. */
const ONE_CORE_SLOWDOWN = 4
const DEFAULT_AT_MOST_MS = 30 * 60_000
/** A load that ends by itself after a shorter time would not last for a fault and its hold. */
const SHORTEST_AT_STATED_RATE_MS = 15 * 60_000

interface LoadTarget {
  /** See `newLoadName`. */
  readonly name: string
  readonly zones: readonly string[]
  /** With the name for its background load. */
  readonly rate?: (StatedRate & { readonly name: string }) | undefined
  /** The name for the surges of a search for headroom, if the clients may make one. */
  readonly surgesName?: string | undefined
  readonly latestShare: number
  /** Set for an application that takes no test data. */
  readonly onlyReads?: boolean | undefined
  /** Set if a team's `find` makes the reads. */
  readonly hasOwnLoad?: boolean
  /** Set if the consent limits the rate, also that of the last reads. */
  readonly isLimited?: boolean
  /** The load ends before it would need more ids than this. */
  readonly mostOperations?: number | undefined
}

/** Plans the load of the clients of these zones from the run's seed. */
export function loadOf(
  context: ScenarioContext,
  params: AnyLoadParams,
  target: LoadTarget,
): ClientsLoad {
  const { run, control } = context
  const { name, zones, rate, surgesName, mostOperations = Infinity, hasOwnLoad = false } = target
  const slowdown = rate ? slowdownFor(rate, params) : chooseSlowdown(context, params)
  const ratePerSecond = params.ratePerSecond ?? DEFAULT_RATE_PER_ZONE / slowdown
  const rest = (rate?.perZone ?? 0) - ratePerSecond
  const idsLastMs = (1000 * mostOperations) / zones.length / Math.max(ratePerSecond, rest)
  if (rate && idsLastMs < Math.min(durationMsOf(params), SHORTEST_AT_STATED_RATE_MS)) {
    throw new PreflightError(
      `At ${rate.total} operations a second, the ids of your statements would last only ${formatDuration(idsLastMs)}.`,
      { hint: 'Use a wider idType, such as bigint, or a lower rate.' },
    )
  }
  const planOf = (
    own: string,
    perSecond: number,
    shape: ReturnType<typeof workloadOf>,
  ): LoadPlan => ({
    ...shape,
    seed: `${run.seed}/${control.info.id}`,
    name: own,
    clients: zones.map((zone) => ({ process: `${own}-${zone}`, zone })),
    durationMs: Math.min(durationMsOf(params) + (surgesName ? SEARCH_MS : 0), idsLastMs),
    ratePerSecond: perSecond,
    latestShare: target.latestShare,
    ...(params.readShare === undefined ? {} : { readShare: params.readShare }),
  })
  const plan = planOf(name, ratePerSecond, workloadOf(params, target, slowdown))
  // There are many small sets to read, but a rate that the scenario has set is never exceeded.
  const isFree = !target.isLimited && ['set', 'sweep'].includes(plan.workload)
  const mostPerSecond = isFree ? (params.ratePerSecond ?? rate?.perZone ?? Infinity) : 0
  const reads = laterReads(plan, {
    isOneByOne: hasOwnLoad,
    readsPerSecond: Math.max(ratePerSecond, Math.min(2 * ratePerSecond, mostPerSecond)),
  })
  const lastReads: ClientsLoad['lastReads'] = (nowMs) =>
    reads.readsByAll(
      WORKLOADS[plan.workload].lastReads?.(plan, Math.min(nowMs, plan.durationMs)) ?? [],
      nowMs,
    )
  const backgroundOf = (own: string, perSecond: number): LoadPlan => ({
    ...planOf(own, perSecond, { workload: 'set' }),
    background: true,
  })
  const other = rate && rest > 0 ? backgroundOf(rate.name, rest) : undefined
  // A read of a full set may cost more than the operations of the load.
  const readsPerSecond = Math.max(ratePerSecond, rest / 2)
  const firstSet = other ? setsUntil(other, other.durationMs) : 0
  return {
    plan,
    orders: (other ? [plan, other] : [plan]).flatMap(ordersOf),
    slowdown,
    ...reads,
    lastReads,
    ...(other && {
      background: { plan: other, ...laterReads(other, { isOneByOne: hasOwnLoad, readsPerSecond }) },
    }),
    ...(surgesName !== undefined && {
      surges: new Surges(backgroundOf(surgesName, readsPerSecond), firstSet, hasOwnLoad),
    }),
  }
}

function slowdownFor({ perZone }: StatedRate, { isTrial }: AnyLoadParams): number {
  return isTrial ? 1 : Math.max(1, DEFAULT_RATE_PER_ZONE / perZone)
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
  if (isFixed || run.target.kind !== 'lab' || usableCores() > 1) return 1
  const lowered = DEFAULT_RATE_PER_ZONE / ONE_CORE_SLOWDOWN
  const text = `The lab has only one core, so each zone sends ${lowered} operations a second in place of ${DEFAULT_RATE_PER_ZONE}.`
  run.timeline.emit({ kind: NOTICE, text })
  const data = { ratePerSecond: lowered }
  control.evidence({ check: RATE_EVIDENCE, verdict: 'true', summary: text, data })
  return ONE_CORE_SLOWDOWN
}

function workloadOf(
  { workload = 'set', sets }: LoadParams,
  { onlyReads }: LoadTarget,
  slowdown: number,
): Pick<LoadPlan, 'workload' | 'sets' | 'readShare'> {
  if (onlyReads) return { workload: 'reads' }
  if (workload !== 'set') return { workload }
  if (sets !== undefined) return { workload: 'sweep', sets }
  return { workload, readShare: readShareAt(slowdown) }
}

/** The most ids that a set can get. A zone that is cut off goes on writing, while the others write its share too. */
export function largestSet(plan: LoadPlan): number {
  const sizes = new Map<string, number>()
  for (const orders of ordersOf(plan)) {
    for (const { kind, key } of operationsOf(agendaOf(orders)))
      if (kind === 'insert') sizes.set(key, (sizes.get(key) ?? 0) + 1)
  }
  const most = [...sizes.values()].reduce((a, b) => Math.max(a, b), 0)
  return most + Math.ceil(most / plan.clients.length)
}

/** The banks between whose accounts a load moves money. They must exist before the load begins. */
export function banksOf(name: string, params: LoadParams): string[] {
  if (params.workload !== 'bank') return []
  return bankNames({ name, durationMs: durationMsOf(params) })
}

function durationMsOf(params: LoadParams): number {
  return givenMs(params.durationSeconds) ?? DEFAULT_AT_MOST_MS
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
