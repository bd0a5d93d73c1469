import type { ScenarioResult } from '../../base/model/scenario.ts'
import type { RunSummary } from '../../base/model/summary.ts'
import type { ZoneTrial } from '../../base/model/zone-trial.ts'
import { samplePassed } from './sample.ts'

/** A passed trial whose writes stopped for this long. */
export function trialResult(
  id: string,
  seconds: number,
  rest: Partial<ZoneTrial> = {},
): ScenarioResult {
  const badMs = Math.round(seconds * 1000)
  const outage = { badMs, recovered: true, unsteadyMs: 0, failed: 1, slow: 0, errorRate: 0 }
  const trial: ZoneTrial = {
    zone: 'a',
    fault: 'zone-outage',
    pods: [],
    survived: true,
    problems: [],
    causes: [],
    darkMs: 100_000,
    limitMs: 150_000,
    writes: { stoppedMs: badMs, resumed: true, answered: 0, outage },
    lostServices: [],
    ...rest,
  }
  return {
    id,
    file: `scenarios/${id.slice(0, id.lastIndexOf('/'))}.scenario.ts`,
    title: 'the database survives an outage of a zone',
    tags: ['zone'],
    outcome: 'pass',
    evidence: [],
    zoneTest: {
      trial,
      zones: [],
      addresses: { writes: 'db', reads: 'db' },
      conditions: [],
      risks: [],
    },
    startedAtMs: 0,
    durationMs: 180_000,
  }
}

/** The run of a night, from 0. */
export function nightRun(night: number, results: readonly ScenarioResult[]): RunSummary {
  const startedAt = new Date(Date.UTC(2026, 10, 1 + night, 2)).toISOString()
  return { ...samplePassed, runId: `${startedAt.slice(0, 10)}-run`, startedAt, results }
}
