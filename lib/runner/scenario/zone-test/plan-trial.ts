import type { V1Pod } from '@kubernetes/client-node'
import { UnmetNeedError } from '../../../base/model/errors.ts'
import {
  DEFAULT_RTO_MS,
  isSickZone,
  troubleOf,
  type ZoneTrial,
} from '../../../base/model/zone-trial.ts'
import { NOTICED_AFTER_SECONDS } from '../../../cluster/kube/node-taints.ts'
import { howToAllow, podNames, protectedPods } from '../../preflight/outage/evictions.ts'
import type { OutageFacts } from '../../preflight/outage/outage-facts.ts'
import {
  limitInWords,
  longestHoldMs,
  outageLimit,
  postponedInWords,
  postponedPods,
  USUAL_TOLERANCE_MS,
} from '../../preflight/outage/outage-limit.ts'
import { isPodReady } from '../../../cluster/kube/pod-state.ts'
import type { Placement } from '../../../cluster/probes/placement.ts'
import { LOAD_NOT_CARRIED } from '../../../verdict/goals.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import { lostNodeToleranceMs } from '../../../cluster/scheduling/taints.ts'
import type { ScenarioContext } from '../context.ts'
import { liveZone } from '../faults/fault-zones.ts'
import { type ZoneLike, zoneNameOf } from '../zones.ts'
import type { Demands } from '../../run/demands.ts'
import { outageFactsOf } from '../faults/outage-guard.ts'
import type { DatabaseReview } from './tested-database.ts'
import { givenMs } from '../../../base/model/call-options.ts'

export interface SurviveOptions {
  /** Default: `zone-outage`. The scenario must declare it. */
  readonly fault?: ZoneTrial['fault']
  /** With `zone-link-cut`: the other zone. Default: the next zone with a pod of the database. */
  readonly towards?: ZoneLike
  /** What else goes wrong during the fault. The scenario must declare `delete-pod` too. */
  readonly secondFailure?: NonNullable<ZoneTrial['secondFailure']>
  /** How long reads or writes may stop; default 150 s. The goal `rto` replaces it. */
  readonly withinSeconds?: number
  /** Keeps the zone dark past Kubernetes' evictions and the liveness probes, unless the run has `--quick`. */
  readonly long?: boolean
}

/** Long enough for the usual failure detectors to act. */
const SICK_MS = 90_000
/** Servers that are a little too slow need a while to fall behind. */
const AT_STATED_RATE_MS = 60_000

interface Setting {
  /** The zones with a usable node. */
  readonly zones: readonly string[]
  readonly review: Pick<DatabaseReview, 'primary' | 'hasManyWriters'> & {
    readonly members: readonly Pick<Placement, 'pod' | 'zone'>[]
  }
  readonly runOptions: Demands
  /** The time in the dark that this trial needs, whatever `--hold` says. */
  readonly longMs?: number
  /** What the probes need. A sick zone has no long trial that would wait for them. */
  readonly usualHoldMs?: number
}

/** @throws UnmetNeedError if no other zone can have clients */
export function planTrial(
  zone: string,
  options: SurviveOptions,
  {
    zones,
    review,
    runOptions: { goals, holdMs = 0, rate, catchUp, accept, headroom },
    longMs = 0,
    usualHoldMs = 0,
  }: Setting,
): TrialPlan {
  const others = zones.filter((name) => name !== zone)
  const [next] = others
  if (next === undefined) throw new UnmetNeedError('needs 2 zones with a usable node')
  const { fault = 'zone-outage' } = options
  const limitMs = givenMs(options.withinSeconds)
  const isSick = isSickZone({ fault })
  const withPod = others.find((other) => review.members.some((one) => one.zone === other))
  const { towards = withPod ?? next } = options
  return {
    zone,
    others,
    fault,
    ...(fault === 'zone-link-cut' && { towards: zoneNameOf(towards) }),
    ...(troubleOf({ fault }) === 'sick zone' &&
      goals?.rtoMs === undefined &&
      limitMs === undefined && { hasNoLimit: true }),
    ...(options.secondFailure && { secondFailure: options.secondFailure }),
    limitMs: goals?.rtoMs ?? limitMs ?? DEFAULT_RTO_MS,
    rpoMs: goals?.rpoMs ?? 0,
    ...(catchUp && { catchUp }),
    ...(accept?.includes(LOAD_NOT_CARRIED) && { acceptsErrors: true }),
    ...(goals?.p99Ms !== undefined && { p99Ms: goals.p99Ms }),
    ...(headroom !== undefined && { headroom }),
    holdMs: Math.max(
      holdMs,
      longMs,
      rate ? AT_STATED_RATE_MS : 0,
      isSick ? Math.max(SICK_MS, usualHoldMs) : 0,
    ),
    hasOneWriter: review.primary !== undefined && !review.hasManyWriters,
    hasPrimary:
      !isSick && review.members.some((one) => one.pod === review.primary && one.zone === zone),
  }
}

export interface AllowedTrial {
  readonly plan: TrialPlan
  /** 0 if the outage must not be long. */
  readonly longMs: number
  /** What the answer must say about the limits. */
  readonly conditions: readonly string[]
}

/** Plans a trial that ends before a forbidden eviction, and before a cloud repairs the nodes. */
export async function planAllowedTrial(
  context: ScenarioContext,
  zone: string,
  options: SurviveOptions,
  setting: Setting,
): Promise<AllowedTrial> {
  const nodes = (await liveZone(context, zone)).nodes.map(({ name }) => name)
  const plan = planTrial(zone, options, { ...setting, longMs: 0 })
  const facts = await outageFactsOf(context.run, context.snapshot())
  const movedEarly = podsMovedEarly(plan, facts, nodes)
  return limitTrial({ ...plan, movedEarly }, setting.longMs ?? 0, facts, nodes)
}

/** A Deployment that keeps at least half of its pods is taken to work without the others. */
export function podsMovedEarly(
  plan: TrialPlan,
  { target, pods }: OutageFacts,
  nodes: readonly string[],
): string[] {
  if (!target.hasShortTimers || isSickZone(plan)) return []
  const replaceable = pods.filter((pod) => replicaSetOf(pod) !== undefined && isPodReady(pod))
  return [...Map.groupBy(replaceable, replicaSetOf).values()]
    .flatMap((all) => {
      const lost = all.filter(({ spec }) => nodes.includes(spec?.nodeName ?? ''))
      return 2 * lost.length > all.length ? lost : []
    })
    .filter((pod) => lostNodeToleranceMs(pod) < USUAL_TOLERANCE_MS)
    .flatMap(({ metadata }) => metadata?.name ?? [])
}

function replicaSetOf({ metadata }: V1Pod): string | undefined {
  return metadata?.ownerReferences?.find(({ kind }) => kind === 'ReplicaSet')?.uid
}

/** @param wantedMs the length of the long outage; 0 for a short trial */
export function limitTrial(
  plan: TrialPlan,
  wantedMs: number,
  facts: OutageFacts,
  nodes: readonly string[],
): AllowedTrial {
  const limit = isSickZone(plan) ? undefined : outageLimit(facts, nodes)
  const long = { ...plan, holdMs: Math.max(plan.holdMs, wantedMs) }
  if (!limit) return { plan: long, longMs: wantedMs, conditions: [] }
  const postponed = postponedPods(facts, nodes)
  const isShortened = wantedMs > 0 && (postponed.length > 0 || wantedMs > longestHoldMs(limit))
  const early = beforeFalseFailure(plan, facts, nodes)
  const deadline =
    early && early.ms < limit.ms
      ? early
      : { ms: limit.ms, reason: limitInWords('The trial had to end undecided after', limit) }
  const lead = 'As with --quick, the long outage was left out. A fault could last at most'
  return {
    plan: { ...(isShortened ? plan : long), deadline },
    longMs: isShortened ? 0 : wantedMs,
    conditions: [
      ...(isShortened ? [limitInWords(lead, limit)] : []),
      ...postponedInWords(postponed),
    ],
  }
}

/** A pod that the run keeps from moving might have restored the service within the limit. */
function beforeFalseFailure(
  { limitMs }: TrialPlan,
  facts: OutageFacts,
  nodes: readonly string[],
): TrialPlan['deadline'] {
  if (facts.target.hasShortTimers) return undefined
  const movable = postponedPods(facts, nodes).filter(
    (pod) =>
      replicaSetOf(pod) !== undefined &&
      NOTICED_AFTER_SECONDS * 1000 + lostNodeToleranceMs(pod) < limitMs,
  )
  if (movable.length === 0) return undefined
  const todo = howToAllow(protectedPods(facts, nodes), facts.consent)
  return {
    // A trial looks at its clients only every few seconds.
    ms: limitMs - 10_000,
    reason: `The trial ended undecided, because a real outage would have moved ${podNames(movable)} to another zone by now. ${todo}`,
  }
}
