import type { BundledDatabase } from '../../../traffic/agent/bundle.ts'
import { AgentFleet } from '../../../traffic/agent/remote/fleet.ts'
import type { RemoteAgent } from '../../../traffic/agent/remote/remote-agent.ts'
import { loginMount } from '../../../traffic/driver/login/login-files.ts'
import type { OperationAccess } from '../../../traffic/driver/client/access.ts'
import { dataNameOf } from '../../../base/model/data-name.ts'
import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import { SEARCH_MS } from '../../../base/model/headroom.ts'
import type { ScenarioContext } from '../context.ts'
import { liveZone } from '../faults/fault-zones.ts'
import type { Bound } from '../headroom/run-search.ts'
import { resolveZones } from '../zones.ts'
import { gateOfConsent } from './allowed-rate.ts'
import { markHitPods } from './away-zones.ts'
import type { CheckedClients } from './checked-clients.ts'
import { banksOf, type ClientsLoad, largestSet, loadOf, newLoadName } from './clients-load.ts'
import type { AnyLoadParams } from './clients-options.ts'
import { KeptWrites } from './earlier-writes.ts'
import { chooseOwnLoad } from './own-load.ts'
import { peakRateOf, refuseRateOfReceipts, statedRateOf } from './stated-rate.ts'
import { DEFAULT_RATE_PER_ZONE, type LoadFacts } from '../../../base/model/rate.ts'
import { MOST_RATE_WITH_RECEIPTS, podsFor, rateWithRoom } from '../../../base/model/rate-limits.ts'
import { checkCostOf } from '../../../traffic/workloads/check-cost.ts'
import { GROUP_SPAN_MS } from '../../../traffic/workloads/set.ts'
import { mostOperationsOf, refuseLimit } from '../../../base/model/statements.ts'

/** A database that is ready for clients. */
export interface ClientsDatabase {
  /**
   * By default the data has the run's name, and the driver makes it. Another `dataName` needs a
   * database that the run has deployed.
   */
  readonly access: Omit<OperationAccess, 'dataName'> & { readonly dataName?: string }
  /** Set if the driver must make the tables of another `dataName` too. */
  readonly needsSetUp?: true
  /** The share of the reads that must show the latest value; 0 where all reads do. */
  readonly latestShare: number
  /** Set if the clients call the user's application in place of the database. */
  readonly ofApplication?: {
    readonly driver: BundledDatabase
    readonly login: DatabaseAccess
    readonly onlyReads: boolean
    setUp(agents: readonly RemoteAgent[], access: OperationAccess): Promise<void>
  }
}

export interface Installed {
  readonly fleet: AgentFleet
  readonly bundled: BundledDatabase
  readonly load: ClientsLoad
  readonly database: ClientsDatabase & { readonly access: OperationAccess }
  readonly places: CheckedClients['places']
  /** The writes of the scenario's other clients that these can read. */
  readonly kept: KeptWrites
  /** Whether the load has a stated or a high rate, or a goal for its latency. */
  readonly isAboutSpeed: boolean
  /** What bounds the rate of a search for headroom at the moment, besides the clients themselves. */
  readonly searchLimits: () => Bound[]
  readonly facts: Pick<LoadFacts, 'statedRate' | 'sharesCores' | 'checks'>
}

const MOST_BY_CONSENT = `That is the most that the consent allows. Its owner can raise "allowedRates".`
const MOST_BY_RECEIPTS = 'That is the most that zonefall can check with a load of your own.'
const MOST_BY_IDS = 'The ids of your statements allow no more. Use a wider idType, such as bigint.'

/** Starts an agent in each zone, and makes their schedules. */
export async function installClients(
  context: ScenarioContext,
  params: AnyLoadParams,
  prepared: ClientsDatabase,
): Promise<Installed> {
  const { run, faultContext } = context
  const deployment = await context.deployment()
  const nextName = (): string => {
    const { loads = 0 } = deployment.memory
    deployment.memory.loads = loads + 1
    return newLoadName(loads)
  }
  const loadName = nextName()
  const { ofApplication, latestShare } = prepared
  const rate = ofApplication ? undefined : statedRateOf(context, params)
  const wanted = resolveZones(params.zones ?? run.target.zones, run.target)
  const perZone = rate?.perZone ?? params.ratePerSecond ?? DEFAULT_RATE_PER_ZONE
  const maySearch = rate !== undefined && run.options.searches?.includes(context.control.info.id)
  const room = maySearch ? rateWithRoom(rate.total) / rate.total : 1
  const peakPerSecond = peakRateOf(perZone * room, wanted.length, rate !== undefined)
  const gate = await gateOfConsent(context, {
    perSecond: wanted.length * Math.max(perZone, params.isTrial ? DEFAULT_RATE_PER_ZONE : 0),
    callsApplication: ofApplication !== undefined,
  })
  const access = ofApplication?.login ?? deployment.access
  const login = loginMount(access).files
  const { dataName = dataNameOf(run.id) } = prepared.access
  if (dataName !== dataNameOf(run.id)) deployment.requireOwned()
  const { statements, load: file } = chooseOwnLoad(
    context,
    params,
    ofApplication ? {} : deployment.access,
  )
  if (file) refuseRateOfReceipts(rate)
  if (statements || file) await context.deploymentToAlter()
  const bundled = {
    ...(ofApplication?.driver ?? deployment.database.facts),
    ...(file && { load: file }),
  }
  const options = {
    ...prepared.access.options,
    ...(params.workload === 'bank' && { banks: banksOf(loadName, params) }),
    ...(statements && {
      statements: { ...statements, loadName, zones: run.target.zones.map(({ name }) => name) },
    }),
  }
  const database = {
    ...prepared,
    access: {
      ...prepared.access,
      dataName,
      login,
      options,
      ...(rate && { statedPerSecond: rate.perZone / podsFor(peakPerSecond) }),
    },
  }
  const fleet = await AgentFleet.install({
    ...faultContext,
    namespace: deployment.workload.namespace,
    database: bundled,
    access,
    // The zones' present nodes, because a terminated machine may have been replaced.
    zones: await Promise.all(wanted.map((name) => liveZone(context, name))),
    peakPerSecond,
    gate,
    runNowNs: () => runNowNs(context),
  })
  const zones = fleet.agents.map(({ zone }) => zone)
  const mostOperations = statements ? mostOperationsOf(statements) : undefined
  const load = loadOf(context, params, {
    name: loadName,
    rate: rate && { ...rate, name: nextName() },
    surgesName: maySearch ? nextName() : undefined,
    zones,
    latestShare,
    onlyReads: ofApplication?.onlyReads,
    hasOwnLoad: file !== false,
    isLimited: gate !== undefined,
    mostOperations,
  })
  if (statements) {
    // All groups of the background load's sets are alike, so the first shows their size.
    const first = load.background && { ...load.background.plan, durationMs: GROUP_SPAN_MS }
    refuseLimit(statements, () => Math.max(largestSet(load.plan), first ? largestSet(first) : 0))
  }
  const pods = await Promise.all(
    fleet.pods.map(async ({ zone, pod: name }) => {
      const { spec } = await run.cluster.core.readNamespacedPod({
        namespace: deployment.workload.namespace,
        name,
      })
      return { zone, node: spec?.nodeName }
    }),
  )
  const healedBefore = context.faultState.caused.filter(({ healer }) => healer)
  const place = JSON.stringify([ofApplication !== undefined, dataName, statements, file])
  const kept = context.keptWrites.get(place) ?? new KeptWrites()
  context.keptWrites.set(place, kept)
  const plans = load.background ? [load.plan, load.background.plan] : [load.plan]
  const sent = plans.reduce((sum, { ratePerSecond }) => sum + ratePerSecond, 0)
  const isHeavy = perZone > DEFAULT_RATE_PER_ZONE
  const isShared = run.target.kind === 'lab' && rate !== undefined && isHeavy
  const hasMarkers = !ofApplication && deployment.database.facts.tellsCatchUp === true
  const cost = { ...checkCostOf(plans, zones.length), hasMarkers }
  const facts: Installed['facts'] = {
    ...(cost.readsPerSecond > 0 && { checks: { ...cost, of: file ? 'receipts' : 'ids' } }),
    ...(rate && { statedRate: Math.round(sent * zones.length) }),
    ...(isShared && { sharesCores: true }),
  }
  const isAboutSpeed =
    !ofApplication && (isHeavy || rate !== undefined || run.options.goals?.p99Ms !== undefined)
  const agents = zones.map((zone) => {
    const [node, ...laterNodes] = pods.filter((pod) => pod.zone === zone).map((pod) => pod.node)
    return { zone, node, laterNodes }
  })
  const places = { agents, healedBefore }
  markHitPods({ context, places }, fleet)
  const searchLimits = (): Bound[] => [
    { value: gate?.mostPerSecond() ?? Infinity, why: MOST_BY_CONSENT },
    { value: Math.floor((1000 * (mostOperations ?? Infinity)) / SEARCH_MS), why: MOST_BY_IDS },
    { value: file ? MOST_RATE_WITH_RECEIPTS : Infinity, why: MOST_BY_RECEIPTS },
  ]
  return { fleet, bundled, load, database, places, kept, facts, isAboutSpeed, searchLimits }
}

/** The run's clock to the nanosecond; the timeline rounds it. */
export function runNowNs({ run }: ScenarioContext): number {
  return Math.round((performance.timeOrigin - run.startedAtEpochMs + performance.now()) * 1e6)
}
