import { UnmetNeedError } from '../../model/errors.ts'
import { DEFAULT_RTO_MS, type ZoneTrial } from '../../model/zone-trial.ts'
import type { Placement } from '../../probes/placement.ts'
import type { RunOptions } from '../../run/records.ts'
import type { TrialPlan } from './run-trial.ts'
import type { DatabaseReview } from './tested-database.ts'

export interface SurviveOptions {
  /** Default: `zone-outage`. The scenario must declare it. */
  readonly fault?: ZoneTrial['fault']
  /** How long reads or writes may stop; default 150 s. The goal `rto` replaces it. */
  readonly limitMs?: number
}

interface Setting {
  /** The zones with a usable node. */
  readonly zones: readonly string[]
  readonly review: Pick<DatabaseReview, 'primary' | 'hasManyWriters'> & {
    readonly members: readonly Pick<Placement, 'pod' | 'zone'>[]
  }
  readonly runOptions: Pick<RunOptions, 'goals' | 'holdMs'>
}

/** @throws UnmetNeedError if no other zone can have clients */
export function planTrial(
  zone: string,
  options: SurviveOptions,
  { zones, review, runOptions: { goals, holdMs = 0 } }: Setting,
): TrialPlan {
  const others = zones.filter((name) => name !== zone)
  if (others.length === 0) throw new UnmetNeedError('needs 2 zones with a usable node')
  return {
    zone,
    others,
    fault: options.fault ?? 'zone-outage',
    limitMs: goals?.rtoMs ?? options.limitMs ?? DEFAULT_RTO_MS,
    rpoMs: goals?.rpoMs ?? 0,
    holdMs,
    hasOneWriter: review.primary !== undefined && !review.hasManyWriters,
    hasPrimary: review.members.some((one) => one.pod === review.primary && one.zone === zone),
  }
}
