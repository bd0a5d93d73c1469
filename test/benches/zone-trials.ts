import type { Risk } from '../../lib/base/model/risk.ts'
import {
  type ScenarioInfo,
  type ScenarioResult,
  scenarioResultSchema,
} from '../../lib/base/model/scenario.ts'
import type { RunSummary } from '../../lib/base/model/summary.ts'
import type { ZoneTrial } from '../../lib/base/model/zone-trial.ts'
import { samplePassed } from '../../lib/report/testing/sample.ts'
import { decideExit } from '../../lib/verdict/run/exit-code.ts'
import type { AnswerOptions } from '../../lib/verdict/run/zone-coverage.ts'
import { answersOf } from '../../lib/runner/results/answers.ts'

function faultOf(name: string): ZoneTrial['fault'] {
  if (name === 'link-cut') return 'zone-link-cut'
  return name === 'partition' ? 'zone-partition' : 'zone-outage'
}

/** A scenario as `eachZone()` declares it. */
export function turn(name: string): ScenarioInfo {
  const fault = faultOf(name)
  return {
    id: `postgresql/each-zone/${name}`,
    file: 'scenarios/postgresql/each-zone.scenario.ts',
    title: name,
    options: {
      tags: [],
      tier: 'full',
      faults: [fault],
      eachZone: true,
      onlyAsked: true,
      typicalSeconds: 100,
    },
  }
}

export const TURNS: readonly ScenarioInfo[] = ['outage-1', 'outage-2', 'partition'].map(turn)

export const ASYNC: Risk = {
  id: 'async-commits',
  severity: 'high',
  effect: 'data-loss',
  reason: 'Commits wait for no standby.',
  fix: 'Add this to the Cluster <pg>:\npostgresql:\n  synchronous: { method: any, number: 1 }',
}

/** The result of a turn that didn't come as far as its fault. */
export function ended(
  name: string,
  outcome: ScenarioResult['outcome'],
  reason = 'It broke.',
): ScenarioResult {
  const { id, file, title } = turn(name)
  const stored = { id, file, title, tags: [], outcome, reason, evidence: [] }
  return scenarioResultSchema.parse({ ...stored, startedAtMs: 1, durationMs: 1 })
}

/** The result of a turn on a target with the zones a and b. */
export function tried(
  name: string,
  zone: string,
  changes: Partial<ZoneTrial> = {},
  risks: readonly Risk[] = [],
): ScenarioResult {
  const trial: ZoneTrial = {
    zone,
    fault: faultOf(name),
    pods: ['pg-1'],
    primary: 'pg-1',
    survived: true,
    problems: [],
    causes: [],
    darkMs: 110_000,
    limitMs: 150_000,
    writes: { stoppedMs: 85_000, resumed: true, answered: 0 },
    reads: { stoppedMs: 0, resumed: true, answered: 1 },
    loss: { acknowledged: 1000, lost: 0, lostMs: 0 },
    lostServices: [],
    ...changes,
  }
  const addresses = { writes: 'pg-rw', reads: 'pg-ro' }
  return {
    ...ended(name, trial.survived === null ? 'unknown' : trial.survived ? 'pass' : 'fail'),
    zoneTest: {
      trial,
      zones: ['a', 'b'],
      primaryZones: ['a', 'b'],
      addresses,
      conditions: ['The operator had two pods.'],
      risks,
    },
  }
}

export function summaryOf(
  results: readonly ScenarioResult[],
  options: AnswerOptions = {},
  asked: readonly ScenarioInfo[] = TURNS,
): RunSummary {
  const { hasShortTimers = false, ...given } = options
  const run = {
    target: { images: [], hasShortTimers },
    options: { asksZoneLoss: true, ...given },
  } as const
  const ending = { ...samplePassed, results, ...answersOf(run, asked, results) }
  return { ...ending, ...decideExit(ending) }
}
