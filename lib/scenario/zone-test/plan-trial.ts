import { UnmetNeedError } from '../../model/errors.ts'
import { DEFAULT_RTO_MS, isSickZone, type ZoneTrial } from '../../model/zone-trial.ts'
import type { Placement } from '../../probes/placement.ts'
import type { RunOptions } from '../../run/records.ts'
import type { TrialPlan } from '../../verdict/trial/record.ts'
import type { DatabaseReview } from './tested-database.ts'

export interface SurviveOptions {
  /** Default: `zone-outage`. The scenario must declare it. */
  readonly fault?: ZoneTrial['fault']
  /** With `zone-link-cut`: the other zone. Default: the next zone with a pod of the database. */
  readonly towards?: string
  /** How long reads or writes may stop; default 150 s. The goal `rto` replaces it. */
  readonly limitMs?: number
  /** Keeps the zone dark past Kubernetes' evictions and the liveness probes, unless the run has `--quick`. */
  readonly long?: boolean
}

/** Long enough for the usual failure detectors and probes to act. */
const SICK_MS = 90_000

interface Setting {
  /** The zones with a usable node. */
  readonly zones: readonly string[]
  readonly review: Pick<DatabaseReview, 'primary' | 'hasManyWriters'> & {
    readonly members: readonly Pick<Placement, 'pod' | 'zone'>[]
  }
  readonly runOptions: Pick<RunOptions, 'goals' | 'holdMs'>
  /** The time in the dark that this trial needs, whatever `--hold` says. */
  readonly longMs?: number
}

/** @throws UnmetNeedError if no other zone can have clients */
export function planTrial(
  zone: string,
  options: SurviveOptions,
  { zones, review, runOptions: { goals, holdMs = 0 }, longMs = 0 }: Setting,
): TrialPlan {
  const others = zones.filter((name) => name !== zone)
  const [next] = others
  if (next === undefined) throw new UnmetNeedError('needs 2 zones with a usable node')
  const { fault = 'zone-outage' } = options
  const isSick = isSickZone({ fault })
  const withPod = others.find((other) => review.members.some((one) => one.zone === other))
  const { towards = withPod ?? next } = options
  return {
    zone,
    others,
    fault,
    ...(fault === 'zone-link-cut' && { towards }),
    ...(isSick &&
      goals?.rtoMs === undefined &&
      options.limitMs === undefined && { hasNoLimit: true }),
    limitMs: goals?.rtoMs ?? options.limitMs ?? DEFAULT_RTO_MS,
    rpoMs: goals?.rpoMs ?? 0,
    holdMs: Math.max(holdMs, longMs, isSick ? SICK_MS : 0),
    hasOneWriter: review.primary !== undefined && !review.hasManyWriters,
    hasPrimary:
      !isSick && review.members.some((one) => one.pod === review.primary && one.zone === zone),
  }
}
