import type { LabShape } from '../../base/model/lab-shape.ts'
import { accessOf } from '../config/settings.ts'
import { labFor } from '../project/lab-for.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { type Cost, estimateCost } from './cost/estimate.ts'
import type { Prices } from './cost/prices.ts'
import { bootedLab, unmetNeeds } from '../project/unmet-needs.ts'
import { ALLOW_POLICY } from '../../base/model/run-label.ts'
import { RunLease } from '../run/run-lease.ts'
import { judgeRoom } from '../preflight/judges/room.ts'
import { FUTURE_RUN_ID, type PlannedCall, plannedCalls } from './planned-calls.ts'
import { checkBeforeStart } from '../preflight/before-start.ts'
import { judgeManifests, judgeUncreatable } from '../preflight/judges/manifests.ts'
import type { Inspection } from '../preflight/preflight.ts'
import { asError } from '../preflight/refusal.ts'
import type { Refusal } from '../../base/model/refusal.ts'
import {
  AUTO_NAMESPACE,
  CAPABILITIES,
  type LegacyRing,
  type TargetDescription,
  type Zone,
} from '../../base/model/target.ts'
import { fitToZones } from '../project/zone-turns.ts'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { customFaultsOf } from '../../base/model/custom-fault.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { estimateRunTime } from '../../base/model/run-time.ts'
import type { ScenarioInfo, Tier } from '../../base/model/scenario.ts'
import { selectShard, type Shard } from '../project/shard.ts'
import type { Target } from '../../cluster/targets/target.ts'
import {
  checkManifests,
  checkRequired,
  notesOnMissingDatabases,
  operatorsNamespace,
} from './check-options.ts'
import { chooseScenarios, type ZoneTestFlags } from './choose-scenarios.ts'
import { chooseTarget, type TargetOptions } from '../project/choose-target.ts'
import {
  type Discoveries,
  discoverFor,
  type ExistingFlags,
  foundIn,
  withoutExisting,
} from './discover.ts'
import { previewRun } from '../preflight/look-at-target.ts'
import { type NodesBehind, nodesBehind } from './account.ts'
import { experimentMinutesOf, launchesOf } from './charges.ts'
import { existingRisks, type PlannedExisting, planExisting } from './existing.ts'
import { planCustomFault, type PlannedFault, planFaults } from './faults.ts'
import { planImages, type PlannedImage, notesOnPulls } from './images.ts'
import type { PlannedObject } from './objects.ts'
import { type PlannedRisk, planRisks } from './risks.ts'
import { notesOnLeftOutDatabases } from './suites.ts'
import { notesOnUnusedSettings } from './unused-settings.ts'
import { chooseOperators, type OperatorFlags } from '../project/choose-operators.ts'
import { notesOnOperators } from '../../cluster/manifests/given-operators.ts'
import { isThere, placesOf, planSystems } from './places.ts'

export interface PlanOptions extends TargetOptions, ZoneTestFlags, ExistingFlags, OperatorFlags {
  readonly filters: readonly string[]
  readonly tier?: Tier
  readonly tags?: readonly string[]
  readonly manifests?: Readonly<Record<string, string>>
  readonly hasManifestsFlag?: boolean
  readonly shard?: Shard
  readonly parallel?: number
  readonly require?: readonly string[]
  readonly prices: Prices
  /** In milliseconds. */
  readonly timeLimit?: number
}

/** The plan of a run: its objects, faults, calls and cost. */
export interface Plan {
  readonly target: TargetDescription['kind']
  readonly context: string | null
  readonly namespace: string
  readonly tier: Tier
  /** Why a run would be refused; empty if it would begin. */
  readonly refusals: readonly Refusal[]
  /** Facts about the target that are good to know; one sentence each. */
  readonly notes: readonly string[]
  /** For how long a fault may take nodes away. Absent without a limit; a note gives the reason. */
  readonly outageLimitMs?: number
  /** Null for a lab that is not up. */
  readonly zones: readonly Zone[] | null
  /** The lab that the run would boot. */
  readonly lab?: LabShape
  readonly scenarios: readonly (ScenarioInfo & { readonly skippedBecause: string | null })[]
  /** The databases that already run. */
  readonly existing: readonly PlannedExisting[]
  /** Objects that are made for a file of scenarios, and deleted at its end. */
  readonly creates: readonly PlannedObject[]
  /** What the lab has in place of the real things, and what an answer therefore won't prove. */
  readonly standIns?: readonly string[]
  /** Objects that the API server could not be asked about, because the user may not create them. */
  readonly unjudged: readonly string[]
  /** Reasons why some of its pods would now have to wait for a node; one sentence each. */
  readonly withoutNode: readonly string[]
  /** What the rules find in the manifests that the user gave. */
  readonly risks: readonly PlannedRisk[]
  /** Where the lab gets the images of those manifests; empty for other targets. */
  readonly images: readonly PlannedImage[]
  readonly faults: readonly PlannedFault[]
  /** Machines whose database is drained and restarted by commands; null if there are none. */
  readonly legacyRing: LegacyRing | null
  /** All changing calls that the run may make; it makes no others. */
  readonly calls: readonly PlannedCall[]
  /** The usual time of the scenarios on the lab, without those that don't state one. */
  readonly typicalSeconds: number
  readonly withoutTypicalSeconds: number
  /**
   * 0 on the lab, where nothing is bought. Null if the nodes are not EC2 instances, because their
   * prices are unknown.
   */
  readonly costUsd: number | null
  /** The items of the cost; null if it is 0 or unknown. */
  readonly cost: Cost | null
}

/**
 * Finds out what a run with these options would touch, without touching it.
 *
 * @param known all scenarios that exist
 * @throws PreflightError for a refusal that leaves nothing to plan; the plan has the others
 */
export async function makePlan(
  known: readonly ScenarioInfo[],
  options: PlanOptions,
): Promise<Plan> {
  const { selected: all, tier } = chooseScenarios(known, options)
  const selected = options.shard ? selectShard(all, options.shard) : all
  checkRequired(options.require ?? [], known)
  const discoveries = await discoverFor(selected, options)
  const existing = foundIn(discoveries)
  const manifests = await checkManifests(
    options.manifests ?? {},
    withoutExisting(selected, existing),
  )
  const operators = await chooseOperators(options, manifests)
  const place = operators
    ? { namespace: operators.namespace }
    : await operatorsNamespace(selected, manifests, options.namespace)
  const target = await chooseTarget({ ...options, ...place })
  const preview = await previewRun(target, selected, {
    manifests,
    existing,
    holdMs: options.hold,
    zone: options.zone,
    ...(options.timeLimit === undefined ? {} : { timeLimitMs: options.timeLimit }),
  })
  try {
    const lab = preview ? undefined : (await labFor(setupsOf(selected), manifests, operators)).shape
    const fitting = fitToZones(
      selected,
      (preview?.description ?? bootedLab(lab)).zones,
      options.zone,
    )
    return await planOn(target, preview, fitting, {
      ...options,
      ...place,
      operators,
      tier,
      manifests,
      discoveries,
      ...(lab && { shape: lab }),
    })
  } catch (error) {
    if (error instanceof PreflightError || !preview?.refusals.length) throw error
    // Missing rights or credentials break the plan too, and the refusal says how to get them.
    throw asError(preview.refusals, preview.description)
  }
}

async function planOn(
  target: Target,
  preview: Inspection | undefined,
  selected: readonly ScenarioInfo[],
  options: PlanOptions &
    Required<Pick<PlanOptions, 'tier' | 'manifests'>> & { readonly discoveries: Discoveries },
): Promise<Plan> {
  const { kind } = target
  const { tier, manifests, discoveries, operators, parallel } = options
  const existing = planExisting(discoveries)
  const { description: found, refusals = [], notes = [] } = preview ?? {}
  const freezes = found?.freezesBecause !== undefined
  const isolates = found?.missing?.nacl !== undefined
  const cluster = found && (await Cluster.connect(found))
  const namespace = namespaceOf(found, options, kind)
  // The lab has all capabilities.
  const capabilities = found?.capabilities ?? CAPABILITIES
  const hasEc2 = capabilities.includes('ec2')
  const scenarios = selected.map((info) => {
    const unmet = unmetNeeds(info, found ?? bootedLab(options.shape))
    return { ...info, skippedBecause: unmet.length > 0 ? `needs ${unmet.join(' and ')}` : null }
  })
  const running = scenarios.filter(({ skippedBecause }) => skippedBecause === null)
  const chosen = { scenarios: running, manifests, operators }
  const access = accessOf(options.settings ?? {})
  await checkBeforeStart(target, chosen, access)
  const unjudged =
    found && cluster ? await judgeManifests(cluster, { ...found, namespace }, chosen) : []
  const withoutNode = cluster ? await judgeRoom(cluster, chosen, found) : []
  const places = await placesOf(selected, running, {
    namespace,
    found,
    cluster,
    manifests,
    parallel,
  })
  const planned = await Promise.all(
    places.map(async (place) => ({
      ...place,
      systems: await planSystems(place, kind, {
        manifests,
        access,
        cluster,
        home: namespace,
        operators,
      }),
      makesNamespace: !(await isThere(place.namespace, kind, cluster)),
    })),
  )
  const systems = planned.flatMap((place) => place.systems)
  const standIns = [...new Set(systems.flatMap((system) => system.standIns))]
  const faults = [...new Set(planned.flatMap((place) => place.faults))]
  const behind: NodesBehind =
    found && cluster ? await nodesBehind(cluster, found) : UNKNOWN_LAB_ACCOUNT
  const { risks, doubts } = await planRisks(manifests, found?.zones)
  const images = kind === 'lab' ? await planImages(manifests, options.settings) : []
  const { onAwsSeconds, ...time } = estimateRunTime(running)
  const cost =
    kind === 'lab' || behind.types === undefined
      ? null
      : estimateCost(
          {
            seconds: onAwsSeconds,
            volumes: systems.flatMap((system) => system.volumes),
            nodes: behind.types,
            kubernetesVersion: found?.kubernetesVersion,
            launches: launchesOf(running, found?.zones ?? [], freezes),
            experimentMinutes: experimentMinutesOf(running),
          },
          options.prices,
        )
  return {
    target: kind,
    context: found?.context ?? null,
    namespace,
    tier,
    refusals: [
      ...refusals,
      ...(cluster && kind !== 'lab' && refusals.length === 0 ? await judgeLease(cluster) : []),
      ...judgeUncreatable(found?.context ?? '', unjudged),
    ],
    notes: [
      ...notes,
      ...notesOnOperators(operators),
      ...doubts,
      ...notesOnPulls(images, options.settings),
      ...notesOnMissingDatabases(withoutExisting(running, foundIn(discoveries))),
      ...notesOnLeftOutDatabases(selected, options),
      ...notesOnUnusedSettings(Object.keys({ ...manifests, ...discoveries }), options.settings),
    ],
    ...(preview?.outageLimit && { outageLimitMs: preview.outageLimit.ms }),
    zones: found?.zones ?? null,
    ...(options.shape && { lab: options.shape }),
    scenarios,
    existing,
    creates: planned.flatMap((place) => [
      ...(place.makesNamespace ? [{ kind: 'Namespace', name: place.namespace }] : []),
      ...(place.makesNamespace && kind !== 'lab'
        ? [{ kind: 'NetworkPolicy', name: ALLOW_POLICY, namespace: place.namespace }]
        : []),
      ...place.systems.flatMap(({ objects }) => objects),
    ]),
    ...(standIns.length > 0 && { standIns }),
    unjudged,
    withoutNode,
    risks: [...risks, ...existingRisks(discoveries)],
    images,
    faults: [
      ...(await planFaults(faults, {
        cluster,
        zones: found?.zones ?? [],
        pods: [...new Set(systems.flatMap((system) => system.pods))],
        hasEc2,
        freezes,
        isolates,
      })),
      ...customFaultsOf(running).map((fault) => planCustomFault(fault)),
    ],
    legacyRing: running.some(({ options: { needs } }) => needs?.capabilities?.includes('legacy'))
      ? (found?.legacy ?? null)
      : null,
    calls: plannedCalls(
      ...planned.map((place) => ({
        namespace: place.namespace,
        makesNamespace: place.makesNamespace,
        isShared: kind !== 'lab',
        ...(found?.pulls?.pullSecret === undefined ? {} : { pullSecret: found.pulls.pullSecret }),
        objects: place.systems.flatMap(({ objects }) => objects),
        faults: place.faults,
        customFaults: customFaultsOf(place.running),
        systems: place.systems.map(({ system }) => system),
        existing,
        needs: place.running.flatMap(({ options: { needs } }) => needs?.capabilities ?? []),
        pods: place.systems.flatMap((system) => system.pods),
        zones: found?.zones.map(({ name }) => name) ?? ['*'],
        nodes: found?.zones.flatMap(({ nodes }) => nodes) ?? [{ name: '*' }],
        ...behind,
        hasEc2,
        freezes,
        isolates,
        holdsNodes: found?.scope?.autoscalers !== undefined,
        postponesEvictions: preview?.outageLimit !== undefined,
        hasLabOperator: operators !== undefined,
        hasCapacity: capabilities.includes('capacity'),
      })),
    ),
    ...time,
    costUsd: kind === 'lab' ? 0 : (cost?.totalUsd ?? null),
    cost,
  }
}

async function judgeLease(cluster: Cluster): Promise<Refusal[]> {
  try {
    await new RunLease(cluster).check()
    return []
  } catch (error) {
    if (!(error instanceof PreflightError)) throw error
    return [{ check: 'other run', text: error.message, todo: error.hint ?? '' }]
  }
}

/** The names in a lab's account are known only when the lab is up. */
const UNKNOWN_LAB_ACCOUNT: NodesBehind = {
  groups: ['*'],
  subnets: ['subnet-*'],
  vpcs: ['vpc-*'],
  acls: ['acl-*'],
  types: undefined,
}

function namespaceOf(
  found: TargetDescription | undefined,
  options: PlanOptions,
  kind: TargetDescription['kind'],
): string {
  const namespace =
    found?.namespace ?? options.namespace ?? (kind === 'lab' ? 'default' : AUTO_NAMESPACE)
  return namespace === AUTO_NAMESPACE ? `zonefall-${FUTURE_RUN_ID}` : namespace
}
