import { FUTURE_RUN_ID, matches, type PlannedCall } from '../../lib/runner/plan/planned-calls.ts'

/** A recorded call, in the same words as in a plan. */
export type MadeCall = Pick<PlannedCall, 'api' | 'call' | 'targets'>

/** Recorded calls that no planned call covers. */
export function unplannedCalls(
  planned: readonly PlannedCall[],
  made: readonly MadeCall[],
): MadeCall[] {
  return made.filter(
    ({ api, call, targets }) =>
      !targets.every((target) =>
        planned.some(
          (one) =>
            one.api === api &&
            one.call === call &&
            one.targets.some((pattern) => matches(pattern, target)),
        ),
      ),
  )
}

const FUTURE_SUFFIX = FUTURE_RUN_ID.slice(-4)

/** The plan of a run that has started, with its real id in place of `FUTURE_RUN_ID`. */
export function withRunId(planned: readonly PlannedCall[], runId: string): PlannedCall[] {
  const named = (target: string): string =>
    target.replaceAll(FUTURE_RUN_ID, runId).replaceAll(`-${FUTURE_SUFFIX}`, `-${runId.slice(-4)}`)
  return planned.map((one) => ({ ...one, targets: one.targets.map((target) => named(target)) }))
}
