import type { PhaseName } from '../../../verdict/checkers/phases.ts'
import type { ServiceClaim } from '../../../verdict/checkers/service.ts'
import { DEFAULT_RTO_MS } from '../../../base/model/zone-trial.ts'
import type { Database } from '../database.ts'

type Limits = Pick<ServiceClaim, 'minRatio' | 'maxGapMs' | 'maxOutageMs' | 'maxFirstSuccessMs'>

/** The limits that a check of availability gets, where it doesn't set them itself. */
export function defaultLimits(
  database: Database,
  { phase, ...given }: Limits & Pick<ServiceClaim, 'phase'>,
): Limits {
  const byPhase = servedLimits(database)
  if (phase !== undefined && phase !== 'recovering') return byPhase[phase]
  const { minRatio, maxGapMs, maxOutageMs, maxFirstSuccessMs } = given
  // Infinity only lifts its own limit.
  const limits = [minRatio, maxGapMs, maxOutageMs, maxFirstSuccessMs]
  if (limits.some((limit) => Number.isFinite(limit))) return {}
  return phase ? byPhase.during : { ...byPhase.during, maxOutageMs: DEFAULT_RTO_MS }
}

/**
 * The limits for clients in each phase while a quorum is up. A scenario can expect something else.
 * Measured in 13 runs of nine scenarios on two shared cores: all operations were acknowledged
 * before and after the fault. During the fault, 82 to 100 % were acknowledged, and the longest gap
 * was 1.6 s.
 */
export const servedLimits = (
  database: Database,
): Readonly<Record<Exclude<PhaseName, 'recovering'>, Limits>> => ({
  /**
   * Nothing is broken. One operation in a hundred may fail, because garbage collectors share the
   * cores.
   */
  before: { minRatio: 0.99 },
  /**
   * There is no minimum ratio, because a silent node delays its share of the operations until the
   * driver gives up the connection. But no operation waits for another, and the nodes take turns. A
   * single silent node therefore can't cause a gap that is longer than the timeout of one
   * operation, which includes connecting.
   */
  during: { maxGapMs: database.operationTimeoutMs },
  /**
   * The same as before the fault. The time in which a node is back but doesn't yet know the others
   * belongs to `recovering`.
   */
  after: { minRatio: 0.99 },
})

/**
 * The share of operations that may be acknowledged to clients that are cut off, from when the fault
 * was seen to act. The last operations of the phase may still wait when the heal lets them through.
 */
export const REFUSED_MAX_RATIO = 0.05
