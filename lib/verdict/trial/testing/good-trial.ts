import { runTrial } from '../../../runner/scenario/zone-test/run-trial.ts'
import { modelWorld, recordOf } from '../../../runner/scenario/zone-test/testing/model-world.ts'
import { evaluateTrial, type TrialVerdict } from '../evaluate-trial.ts'
import type { TrialPlan, TrialRecord } from '../record.ts'

export const PLAN: TrialPlan = {
  zone: 'a',
  others: ['b', 'c'],
  fault: 'zone-outage',
  hasOneWriter: true,
  hasPrimary: true,
  limitMs: 30_000,
  rpoMs: 0,
  holdMs: 0,
}

const world = modelWorld({}, true)
/** A trial that the database survives. */
export const GOOD: TrialRecord = recordOf(world, PLAN, await runTrial(world, PLAN))

export function rowOf(record: TrialRecord): TrialVerdict['test']['trial'] {
  return evaluateTrial(record).test.trial
}

export function withCourse(course: Partial<TrialRecord['course']>): TrialRecord {
  return { ...GOOD, course: { ...GOOD.course, ...course } }
}
