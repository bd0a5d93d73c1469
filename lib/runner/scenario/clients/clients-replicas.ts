import { DataLossError, InconclusiveError } from '../../../base/model/errors.ts'
import type { OperationRecord } from '../../../base/model/operation.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { MIN_ACKNOWLEDGED } from '../../../verdict/checkers/steady-service.ts'
import { conclude } from '../checks.ts'
import { lengthOf } from '../../../verdict/judge/span.ts'
import type { CheckedClients } from './checked-clients.ts'
import type { ReplicasOptions } from './clients-options.ts'

/**
 * The time in which replicas must become equal by themselves. Hints are replayed within 10 s of a
 * node's return, and then as fast as their throttle allows.
 */
const HINTS_MS = 60_000
/** The number of missing ids that the evidence lists, and that a message names for one replica. */
const NAMED = 5
const NAMED_PER_REPLICA = 3

/** See `ClientsExpectations.toBeOnEveryReplica`. */
export async function toBeOnEveryReplica(
  clients: CheckedClients,
  options: ReplicasOptions,
): Promise<void> {
  const { context, dataName } = clients
  if (dataName === undefined) {
    throw new InconclusiveError(
      "zonefall can't find the rows of your own load on single replicas.",
      { hint: 'Give these clients the option load: false.' },
    )
  }
  const { minAcknowledged = MIN_ACKNOWLEDGED, needsRepair = false, repairFrom } = options
  const { replicas } = (await context.deployment()).database
  const { returns } = context.faultState
  if (repairFrom && replicas.repair && returns) returns.isRepaired = true
  const sets = acknowledgedIds(await clients.endLoad())
  const count = [...sets.values()].reduce((sum, ids) => sum + ids.size, 0)
  const first = await (needsRepair ? compare(clients, sets) : untilEqual(clients, sets))
  const repair = first.missing.length > 0 && repairFrom ? replicas.repair : undefined
  const repaired = repair !== undefined
  if (repair && repairFrom) await context.seams.repair(() => repair(repairFrom, dataName))
  const last = repaired ? await compare(clients, sets) : first
  const { withinSeconds } = options
  const measures = withinSeconds === undefined ? [] : [timeWithoutCopies(clients, withinSeconds)]
  const how = repaired
    ? `after a repair, before which the replicas lacked ${first.missing.length} writes in all`
    : `made equal by ${replicas.madeEqualBy}`
  conclude(context.control, 'clients’ ids are on every replica', DataLossError, {
    wrong: [
      ...(last.missing.length === 0 ? [] : [describeMissing(last.missing)]),
      ...measures
        .filter(({ holds }) => !holds)
        .map(
          ({ value, limit }) =>
            `Some rows were missing on a replica for ${value} (limit: ${limit}).`,
        ),
    ],
    unknown: [
      ...last.unproven,
      ...(count < minAcknowledged
        ? [`Only ${count} writes were acknowledged, and the check needs ${minAcknowledged}.`]
        : []),
      ...(needsRepair && !repaired
        ? ['No write was missing on a replica before the repair, so the repair was not tested.']
        : []),
    ],
    examined: count * last.pods.length,
    summary: `Each of ${last.pods.join(', ')} has ${last.hasAll ? 'all' : 'its share of the'} ${count} acknowledged ids, ${how}.`,
    data: {
      acknowledged: count,
      sets: sets.size,
      pods: last.pods,
      madeEqualBy: repaired ? 'repair' : replicas.madeEqualBy,
      missingBefore: first.missing.length,
      missing: last.missing.slice(0, NAMED),
    },
    measures,
    hint: replicas.hint,
  })
}

/** The time from the beginning of the fault until now, without a search for headroom. */
function timeWithoutCopies(clients: CheckedClients, limitSeconds: number) {
  const { searches = [] } = clients.loadFacts ?? {}
  const searchMs = searches.reduce((sum, search) => sum + lengthOf(search) / 1e6, 0)
  const seconds = Math.ceil((clients.sinceFaultMs() - searchMs) / 1000)
  return {
    of: 'rows',
    what: 'time until each was on every replica again',
    value: `${seconds} s`,
    limit: `at most ${limitSeconds} s`,
    holds: seconds <= limitSeconds,
  }
}

interface Comparison {
  readonly pods: readonly string[]
  /** Whether each of them keeps all rows, and not only its share. */
  readonly hasAll: boolean
  readonly missing: readonly { readonly pod: string; readonly id: string }[]
  /** Reads for which it is not known which replica served them, as sentences. */
  readonly unproven: readonly string[]
}

/** The acknowledged ids by the name of their set. */
function acknowledgedIds(records: readonly OperationRecord[]): Map<string, Set<string>> {
  const sets = new Map<string, Set<string>>()
  for (const { kind, outcome, key, value = '' } of records) {
    if (kind !== 'insert' || outcome !== 'ok') continue
    sets.set(key, (sets.get(key) ?? new Set()).add(value))
  }
  return sets
}

/** Compares until nothing is missing. Returns the last comparison, also when time runs out. */
function untilEqual(
  clients: CheckedClients,
  sets: ReadonlyMap<string, ReadonlySet<string>>,
): Promise<Comparison> {
  return pollOrLast(
    { what: 'all ids on every replica', budget: 'ringUp', budgetMs: HINTS_MS },
    () => compare(clients, sets),
    ({ missing, unproven }) => missing.length + unproven.length === 0,
  )
}

/**
 * Reads each set from each replica's own storage, with reads at ONE because they repair nothing.
 */
async function compare(
  { context, dataName }: CheckedClients,
  sets: ReadonlyMap<string, ReadonlySet<string>>,
): Promise<Comparison> {
  const deployment = await context.deployment()
  const placements = await deployment.placements()
  const { reader, keepers, traitsOf } = deployment.database.replicas
  const kept = await keepers?.(context, deployment, [...sets.keys()], dataName)
  const all = placements.map(({ pod }) => pod)
  const pods: string[] = []
  const missing: { pod: string; id: string }[] = []
  const unproven = [...new Set([...(kept?.values() ?? [])].flat())]
    .filter((keeper) => !all.includes(keeper))
    .map((keeper) => `Some rows belong to ${keeper}, which is in no pod.`)
  for (const pod of all) {
    const traits = await traitsOf?.(context, deployment, pod).catch(() => undefined)
    if (traits?.keepsNoData) continue
    pods.push(pod)
    const read = await reader(context, deployment, { pod }, dataName)
    for (const [name, ids] of sets) {
      if (kept?.get(name)?.includes(pod) === false) continue
      const found = await read(name)
      if (!found) unproven.push(`No trace proves that ${pod} itself served set ${name}.`)
      else missing.push(...[...ids].filter((id) => !found.has(id)).map((id) => ({ pod, id })))
    }
  }
  const unkept = [...sets.keys()].filter((name) => kept && !kept.get(name)?.length)
  unproven.push(...unkept.map((name) => `It is not known which nodes keep set ${name}.`))
  const hasAll = !kept || [...kept.values()].every(({ length }) => length === pods.length)
  return { pods, hasAll, missing, unproven }
}

/** Names every replica that lacks ids. An id that several replicas lack counts once. */
export function describeMissing(missing: Comparison['missing']): string {
  const count = new Set(missing.map(({ id }) => id)).size
  const byPod = [...Map.groupBy(missing, ({ pod }) => pod)].map(([pod, lacked]) => {
    const named = lacked.slice(0, NAMED_PER_REPLICA).map(({ id }) => id)
    const more = lacked.length > named.length ? ', …' : ''
    return `${lacked.length} on ${pod} (${named.join(', ')}${more})`
  })
  return `${count} acknowledged ${count === 1 ? 'id is' : 'ids are'} missing: ${byPod.join('; ')}.`
}
