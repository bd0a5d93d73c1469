import { usableCores } from '../../base/std/cpu-limits.ts'
import { customFaultsOf } from '../../base/model/custom-fault.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { LabShape } from '../../base/model/lab-shape.ts'
import type { Refusal } from '../../base/model/refusal.ts'
import { ALLOW_POLICY } from '../../base/model/run-label.ts'
import { estimateRunTime } from '../../base/model/run-time.ts'
import type { ScenarioInfo, Tier } from '../../base/model/scenario.ts'
import {
  AUTO_NAMESPACE,
  CAPABILITIES,
  type LegacyRing,
  type TargetDescription,
  type Zone,
} from '../../base/model/target.ts'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { notesOnOperators } from '../../cluster/manifests/given-operators.ts'
import { previewRun } from '../preflight/look-at-target.ts'
import type { Inspection } from '../preflight/inspection/options.ts'
import { asError } from '../preflight/refusal.ts'
import { chooseTarget, type TargetOptions } from '../project/choose-target.ts'
import { methodsOf } from '../../faults/index.ts'
import { bootedLab, whySkipped } from '../project/unmet-needs.ts'
import { fitToZones } from '../project/zone-turns.ts'
import { RunLease } from '../run/run-lease.ts'
import { awaitsFirstNode } from '../../cluster/targets/growth.ts'
import { usesAutoMode } from '../../base/model/auto-mode.ts'
import { type NodesBehind, nodesBehind } from './account.ts'
import { experimentMinutesOf, launchesOf } from './charges.ts'
import { notesOnMissingDatabases } from './check-options.ts'
import { checkBeforeTarget, checkOnCluster, NO_FINDINGS } from './checks.ts'
import { type Cost, estimateCost } from './cost/estimate.ts'
import type { Prices } from './cost/prices.ts'
import { foundIn, withoutExisting } from './discover.ts'
import { existingRisks, type PlannedExisting, planExisting } from './existing.ts'
import { planCustomFault, type PlannedFault, planFaults } from './faults.ts'
import {
  imagesOfUser,
  notesOnMovedImages,
  notesOnPulls,
  planImages,
  type PlannedImage,
} from './images.ts'
import { labVersionNote } from './lab-version.ts'
import type { PlannedObject } from './objects.ts'
import { isThere, placesOf, planSystems } from './places.ts'
import type { RunPlan } from './plan-run.ts'
import { FUTURE_RUN_ID, type PlannedCall, plannedCalls } from './planned-calls.ts'
import { freeOnLabDisk } from './check-sizes.ts'
import { notesOnIsolation } from '../preflight/judges/isolation.ts'
import { notesOnChecks } from './check-costs.ts'
import { fillRoomOf, roomOfServers } from '../preflight/fill-room.ts'
import { readAllowedRate } from '../preflight/allowed-rate.ts'
import { notesOnLabRates, notesOnRates, type PlannedRate, planRates } from './rates.ts'
import { type PlannedRisk, planRisks } from './risks.ts'
import { plannedJobs } from './own-changes.ts'
import { type PreparedSetup, prepareSetups } from '../preflight/prepare-setup.ts'
import { manifestsFor, setupsOf } from '../project/setup-manifests.ts'
import { snapshotOf } from '../../cluster/kube/snapshot.ts'
import type { Seen } from '../preflight/for-run.ts'

/** The plan of a run: its objects, faults, calls and cost. */
export interface Plan {
  readonly target: TargetDescription['kind']
  readonly context: string | null
  readonly namespace: string
  readonly tier: Tier
  /** How many samples fit the tier and the tags, but gave way to the project's own scenarios. */
  readonly samplesLeftOut?: number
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
  /** Absent without the setting `rate`. */
  readonly rates?: readonly PlannedRate[]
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
  /** What is assumed of each database whose schema was not seen. */
  readonly unseenSchemas?: readonly string[]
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
 * Makes the checks of a planned run, and finds out what it would touch, without touching it.
 *
 * @throws PreflightError for a refusal that leaves nothing to describe; the plan has the others
 */
export async function describePlan(planned: RunPlan, prices: Prices): Promise<Plan> {
  const { selected, options, place } = planned
  await checkBeforeTarget(planned)
  // With the run's own target, a lab that is up would build and pull the run's images.
  const target = place.target === 'lab' ? await chooseTarget(place) : planned.target
  const preview = await previewRun(target, selected, options)
  try {
    const { zones } = preview?.description ?? bootedLab(place.shape)
    const fitting = fitToZones(selected, zones, options.zone)
    return await describeOn(preview, { ...planned, selected: fitting }, prices)
  } catch (error) {
    if (!preview?.refusals.length) throw error
    const refused = asError(preview.refusals, preview.description)
    // Missing rights or credentials break the plan too, and the refusal says how to get them.
    if (!(error instanceof PreflightError)) throw refused
    // A refusal, such as that of a missing consent, may be the cause.
    const hints = [`Mend this first: ${refused.message}`, refused.hint, error.hint]
    throw new PreflightError(error.message, {
      hint: hints.filter(Boolean).join('\n  '),
      ...(error.evidence && { evidence: error.evidence }),
      cause: error,
    })
  }
}

async function describeOn(
  preview: (Inspection & Seen) | undefined,
  run: RunPlan,
  prices: Prices,
): Promise<Plan> {
  const { selected, options, discoveries, operators } = run
  const { target: kind, settings, shape } = run.place
  const { tier, manifests, access } = options
  const existing = planExisting(discoveries)
  const { description: found, refusals = [], notes = [] } = preview ?? {}
  const cluster = found && (preview?.snapshot ?? snapshotOf(await Cluster.connect(found)))
  const namespace = namespaceOf(found, run.place)
  // The lab has all capabilities.
  const capabilities = found?.capabilities ?? CAPABILITIES
  const methods = methodsOf(found ?? { capabilities })
  const scenarios = selected.map((info) => {
    return { ...info, skippedBecause: whySkipped(info, found ?? bootedLab(shape)) ?? null }
  })
  const running = scenarios.filter(({ skippedBecause }) => skippedBecause === null)
  const prepare = (some: readonly ScenarioInfo[], where: string): Promise<PreparedSetup[]> =>
    prepareSetups(
      setupsOf(some),
      { manifests, access, operators, sizes: options.sizes },
      {
        target: { ...found, kind, namespace: where },
        runId: FUTURE_RUN_ID,
        cluster,
        elsewhere: [namespace],
      },
    )
  const setups = await prepare(running, namespace)
  const { unjudged, withoutNode, ...onCluster } =
    found && cluster
      ? await checkOnCluster(run, { cluster, target: { ...found, namespace }, setups })
      : NO_FINDINGS
  const places = await placesOf(run, running, { namespace, found, cluster })
  const planned = await Promise.all(
    places.map(async (place) => {
      const own = places.length === 1 ? setups : await prepare(place.running, place.namespace)
      const where = { namespace: place.namespace, home: namespace, cluster }
      return {
        ...place,
        systems: await planSystems(own, where),
        makesNamespace: !(await isThere(place.namespace, kind, cluster)),
      }
    }),
  )
  const systems = planned.flatMap((place) => place.systems)
  const standIns = [...new Set(systems.flatMap((system) => system.standIns))]
  const faults = [...new Set(planned.flatMap((place) => place.faults))]
  const behind: NodesBehind =
    found && cluster ? await nodesBehind(cluster, found) : UNKNOWN_LAB_ACCOUNT
  const version = found?.kubernetesVersion ?? options.kubernetes
  const chosen = manifestsFor(selected, manifests)
  const { risks, doubts, unseenSchemas } = await planRisks(chosen, found?.zones, version, access)
  const given = await imagesOfUser(setupsOf(selected), manifests, operators)
  const images = kind === 'lab' ? await planImages(given, settings) : []
  const { onAwsSeconds, ...time } = estimateRunTime(running)
  const zoneCount = (found ?? bootedLab(shape)).zones.length
  const volumesOf = (setup: string): number[] =>
    setups
      .filter(({ name }) => name === setup)
      .flatMap(({ inventory, adapted }) => roomOfServers(setup, inventory, adapted))
      // EBS has only whole GiB.
      .map(({ bytes }) => Math.ceil(bytes / 2 ** 30))
  const fills = setupsOf(running).map(async (one) => [one, await fillRoomOf(one, options)] as const)
  const allowed = Object.entries(
    options.searches && kind !== 'lab' ? foundIn(discoveries) : {},
  ).map(
    async ([setup, { name }]) =>
      [setup, cluster ? await readAllowedRate(cluster, name, zoneCount) : Infinity] as const,
  )
  const rates = planRates(
    options,
    running,
    volumesOf,
    new Map(await Promise.all(fills)),
    new Map(await Promise.all(allowed)),
  )
  const cost =
    kind === 'lab' || behind.types === undefined
      ? null
      : estimateCost(
          {
            seconds: onAwsSeconds,
            volumes: systems.flatMap((system) => system.volumes),
            nodes: behind.types,
            newNodes: found?.zones.filter((zone) => awaitsFirstNode(zone)).length ?? 0,
            onAutoMode: usesAutoMode(found?.scope),
            kubernetesVersion: found?.kubernetesVersion,
            launches: launchesOf(running, found?.zones ?? [], methods),
            experimentMinutes: experimentMinutesOf(running),
            loadGib: rates.reduce((sum, { crossZoneGib }) => sum + crossZoneGib, 0),
          },
          prices,
        )
  return {
    target: kind,
    context: found?.context ?? null,
    namespace,
    tier,
    ...(run.options.samplesLeftOut !== undefined && { samplesLeftOut: run.options.samplesLeftOut }),
    refusals: [
      ...refusals,
      ...(cluster && kind !== 'lab' && refusals.length === 0 ? await judgeLease(cluster) : []),
      ...onCluster.refusals,
    ],
    notes: [
      ...notes,
      ...(kind === 'lab' && (!found || options.kubernetes) ? [labVersionNote(run.place)] : []),
      ...notesOnOperators(operators),
      ...doubts,
      ...notesOnMovedImages(given),
      ...notesOnPulls(images, settings),
      ...notesOnMissingDatabases(withoutExisting(running, foundIn(discoveries))),
      ...run.notes,
      ...notesOnIsolation(kind, running, options),
      ...notesOnRates(rates, zoneCount, prices.usd.crossZoneGib),
      ...notesOnChecks(running, { zones: zoneCount, rates: options.rates, access }),
      ...notesOnLabRates(kind === 'lab' ? rates : [], {
        cores: usableCores(),
        freeGib: (await freeOnLabDisk()) / 2 ** 30,
      }),
    ],
    ...(preview?.outageLimit && { outageLimitMs: preview.outageLimit.ms }),
    zones: found?.zones ?? null,
    ...(shape && !preview && { lab: shape }),
    scenarios,
    ...(rates.length > 0 && { rates }),
    existing,
    creates: planned.flatMap((place) => [
      ...(place.makesNamespace ? [{ kind: 'Namespace', name: place.namespace }] : []),
      ...(place.makesNamespace && kind !== 'lab'
        ? [{ kind: 'NetworkPolicy', name: ALLOW_POLICY, namespace: place.namespace }]
        : []),
      ...place.systems.flatMap(({ objects }) => objects),
      ...plannedJobs(place),
    ]),
    ...(standIns.length > 0 && { standIns }),
    unjudged,
    withoutNode,
    risks: [...risks, ...existingRisks(discoveries)],
    ...(unseenSchemas.length > 0 && { unseenSchemas }),
    images,
    faults: [
      ...(await planFaults(faults, {
        cluster,
        zones: found?.zones ?? [],
        pods: [...new Set(systems.flatMap((system) => system.pods))],
        ...methods,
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
        objects: [...place.systems.flatMap(({ objects }) => objects), ...plannedJobs(place)],
        faults: place.faults,
        customFaults: customFaultsOf(place.running),
        systems: place.systems.map(({ system }) => system),
        existing,
        pods: place.systems.flatMap((system) => system.pods),
        zones: found?.zones.map(({ name }) => name) ?? ['*'],
        nodes: found?.zones.flatMap(({ nodes }) => nodes) ?? [{ name: '*' }],
        ...behind,
        ...methods,
        holdsNodes: found?.scope?.autoscalers !== undefined,
        addsNodes: found?.scope?.growing !== undefined,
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

function namespaceOf(found: TargetDescription | undefined, place: TargetOptions): string {
  const namespace =
    found?.namespace ?? place.namespace ?? (place.target === 'lab' ? 'default' : AUTO_NAMESPACE)
  return namespace === AUTO_NAMESPACE ? `zonefall-${FUTURE_RUN_ID}` : namespace
}
