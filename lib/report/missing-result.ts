import { CheckFailedError } from '../base/model/errors.ts'
import type { ScenarioInfo, ScenarioResult } from '../base/model/scenario.ts'
import { FAILED, SPOILED, type TimelineEvent } from '../base/model/timeline.ts'
import { zoneTestSchema } from '../base/model/zone-trial.ts'

export const NO_RESULT = 'NoResult'

/** Whether a scenario never began, or was cut short before it had a verdict. */
export function isUnfinished({ errorClass }: Pick<ScenarioResult, 'errorClass'>): boolean {
  return errorClass === NO_RESULT
}

/**
 * The result of a scenario that wrote none, made from its events in the timeline. Its end is the
 * begin of the clean-up or of the next scenario, because a wait without a timeline entry may have
 * lasted until then. It is unknown, unless it had failed already.
 *
 * @param why the reason for the missing result: `the worker died`; completes a sentence
 * @param beside ids of the scenarios that may have run at the same time; their begin doesn't mark
 *   its end
 */
export function missingResult(
  info: Pick<ScenarioInfo, 'id' | 'file' | 'title'> & {
    readonly options: Pick<ScenarioInfo['options'], 'tags' | 'eachZone'> &
      Pick<ScenarioResult, 'faults'>
  },
  allEvents: readonly TimelineEvent[],
  why: string,
  beside: ReadonlySet<string> = new Set(),
): ScenarioResult {
  const events = allEvents.filter(({ scenario = '' }) => !beside.has(scenario))
  const times = events.filter(({ scenario }) => scenario === info.id).map(({ atMs }) => atMs)
  const startedAtMs = times.length === 0 ? 0 : Math.min(...times)
  const own = events.filter(({ scenario }) => scenario === info.id)
  const isSpoiled = own.some(({ kind }) => kind === SPOILED)
  const failures = isSpoiled ? [] : own.filter(({ kind }) => kind === FAILED)
  const [failure] = failures
  const zoneTest = failures
    .flatMap(({ data }) => zoneTestSchema.safeParse(data?.['zoneTest']).data ?? [])
    .at(-1)
  const { faults, eachZone } = info.options
  return {
    id: info.id,
    file: info.file,
    title: info.title,
    tags: info.options.tags,
    ...(own.length > 0 && faults && !eachZone && { faults }),
    outcome: 'unknown',
    errorClass: NO_RESULT,
    reason: times.length === 0 ? `It never began: ${why}` : `It did not end: ${why}`,
    ...(failure && {
      outcome: 'fail',
      errorClass: CheckFailedError.name,
      reason: `${failure.text} (It did not end: ${why})`,
    }),
    ...(zoneTest && { zoneTest }),
    evidence: [],
    startedAtMs,
    durationMs: times.length === 0 ? 0 : lastBeforeNext(info.id, events, startedAtMs) - startedAtMs,
  }
}

function lastBeforeNext(id: string, events: readonly TimelineEvent[], startedAtMs: number): number {
  const nextAtMs = events
    .filter(
      ({ atMs, kind, scenario }) =>
        atMs > startedAtMs &&
        (kind === 'cleanup.begin' || (kind === 'scenario.begin' && scenario !== id)),
    )
    .reduce((earliest, { atMs }) => Math.min(earliest, atMs), Number.POSITIVE_INFINITY)
  return events
    .filter(({ atMs }) => atMs <= nextAtMs)
    .reduce((latest, { atMs }) => Math.max(latest, atMs), startedAtMs)
}
