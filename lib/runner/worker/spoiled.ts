import { DataLossError } from '../../base/model/errors.ts'
import type { Evidence } from '../../base/model/scenario.ts'
import { judgeGoals } from '../../verdict/scenario/goals.ts'

export function hasFailedBy(evidence: readonly Evidence[], untilMs: number): boolean {
  return evidence.some(({ verdict, atMs = 0 }) => verdict === 'false' && atMs <= untilMs)
}

/** No early end of a fault excuses lost data. */
export function showsLoss(error: unknown): boolean {
  return (
    error instanceof DataLossError ||
    (error instanceof AggregateError && error.errors.some(showsLoss))
  )
}

/** A check that has failed without its fault says nothing about the database. */
export function withoutBlame(evidence: readonly Evidence[]): Evidence[] {
  return evidence.map((one) => (one.verdict === 'false' ? { ...one, verdict: 'unknown' } : one))
}

/** The evidence that more writes were lost than the goal allows, if that is so. */
export function missedLossGoal(
  ...[{ rpoMs }, found]: Parameters<typeof judgeGoals>
): Evidence | undefined {
  const numbers = found.numbers?.map(({ load: _load, ...rest }) => rest) ?? []
  const judged = judgeGoals(rpoMs === undefined ? {} : { rpoMs }, { ...found, numbers })
  return judged?.verdict === 'false' ? judged : undefined
}
