import { fileStem } from '../../lib/runner/project/collect.ts'
import { deploysAlike, type MeasuredTimes, setupOfId } from '../../lib/base/model/run-time.ts'
import type { ScenarioInfo, ScenarioResult } from '../../lib/base/model/scenario.ts'
import type { Hold } from '../../lib/base/model/fault-events.ts'
import { coveredMs } from './gaps.ts'
import type { Span } from '../../lib/report/spans.ts'

/** A run whose files ran one at a time. */
export interface TimedRun {
  readonly selected: readonly ScenarioInfo[]
  /** In the order in which they ended. */
  readonly results: readonly Pick<ScenarioResult, 'id' | 'outcome' | 'startedAtMs' | 'durationMs'>[]
  readonly spans: readonly Span[]
  readonly holds: readonly Hold[]
  /** Set if the run had `--hold`, so that its holds were not the usual ones. */
  readonly hasOwnHold?: boolean
}

/** The times of one scenario in one run. */
interface Sample {
  readonly info: ScenarioInfo
  readonly hasPassed: boolean
  readonly ownMs: number
  readonly deployMs: number
  /** Absent if the run had `--hold`. */
  readonly holdMs?: number
  /** Absent if the next scenario doesn't show it. */
  readonly endsDeployment?: boolean
}

/** Replaces times by the medians of the scenarios that passed in these runs, and keeps the others. */
export function measureTimes(runs: readonly TimedRun[], before: MeasuredTimes): MeasuredTimes {
  const samples = runs.flatMap(samplesOf).filter(({ hasPassed }) => hasPassed)
  const scenarios = { ...before.scenarios }
  for (const [id, own] of Map.groupBy(samples, ({ info }) => info.id)) {
    const seen = own.findLast((one) => one.endsDeployment !== undefined) ?? scenarios[id]
    const holdsMs = own.flatMap(({ holdMs }) => holdMs ?? [])
    const holdSeconds = holdsMs.length > 0 ? medianSeconds(holdsMs) : scenarios[id]?.holdSeconds
    scenarios[id] = {
      seconds: medianSeconds(own.map(({ ownMs }) => ownMs)),
      ...(holdSeconds ? { holdSeconds } : {}),
      ...(seen?.endsDeployment ? { endsDeployment: true } : {}),
    }
  }
  const deploySeconds = { ...before.deploySeconds }
  const deploying = samples.filter(({ deployMs }) => deployMs > 0)
  const teardowns = runs.flatMap(({ spans }) => spans.filter(({ kind }) => kind === 'teardown'))
  for (const [setup, own] of Map.groupBy(deploying, ({ info }) => setupOfId(info.id))) {
    const deletions = teardowns.filter(({ scenario = '' }) => setupOfId(scenario) === setup)
    deploySeconds[setup] =
      medianSeconds(own.map(({ deployMs }) => deployMs)) +
      medianSeconds(deletions.map(({ beginMs, endMs }) => endMs - beginMs))
  }
  const starts = runs.flatMap(({ results }) => results[0]?.startedAtMs ?? [])
  return {
    startSeconds: starts.length === 0 ? before.startSeconds : medianSeconds(starts),
    deploySeconds: sorted(deploySeconds),
    scenarios: sorted(scenarios),
  }
}

function samplesOf({ selected, results, spans, holds, hasOwnHold }: TimedRun): Sample[] {
  // The steps of a deployment and its deletion belong to a file, not to a scenario.
  const stems = new Set(selected.map(({ file }) => fileStem(file)))
  const deploys = spans.filter(({ kind, scenario = '' }) => kind === 'step' && stems.has(scenario))
  const shared = [...deploys, ...spans.filter(({ kind }) => kind === 'teardown')]
  const samples = results.flatMap(({ id, outcome, startedAtMs, durationMs }, index): Sample[] => {
    const info = selected.find((one) => one.id === id)
    if (!info || outcome === 'skipped') return []
    const previous = results[index - 1]
    // With the time between two scenarios, in which a worker may start.
    const fromMs = previous ? previous.startedAtMs + previous.durationMs : startedAtMs
    const toMs = startedAtMs + durationMs
    const holdMs = holds
      .filter((hold) => hold.fromMs >= startedAtMs && hold.fromMs < toMs)
      .reduce((sum, { waitedMs = 0 }) => sum + waitedMs, 0)
    const ownMs = toMs - fromMs - coveredMs(shared, fromMs, toMs) - holdMs
    const deployMs = Math.round(coveredMs(deploys, fromMs, toMs))
    return [
      { info, hasPassed: outcome === 'pass', ownMs, deployMs, ...(!hasOwnHold && { holdMs }) },
    ]
  })
  return samples.map((sample, index) => {
    const next = samples[index + 1]
    return next && deploysAlike(sample.info, next.info)
      ? { ...sample, endsDeployment: next.deployMs > 0 }
      : sample
  })
}

/** The lower median, because a busy machine makes times only longer. */
function medianSeconds(valuesMs: readonly number[]): number {
  const middle = valuesMs.toSorted((a, b) => a - b)[Math.floor((valuesMs.length - 1) / 2)]
  return Math.ceil((middle ?? 0) / 1000)
}

function sorted<T>(record: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).toSorted(([a], [b]) => (a < b ? -1 : 1)))
}
