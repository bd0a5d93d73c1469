import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { Run } from '../run/run.ts'
import { INSPECT_VARIABLE } from './inspect.ts'

const DEFAULT_MS = 3_600_000
const TIMES_TYPICAL = 10

/**
 * The time after which a scenario is abandoned; Infinity if there is none.
 *
 * @param growsWithData set if its time depends on the size of the user's data. As in a trial, only
 *   the budgets of its steps can limit it then.
 */
export function scenarioLimitMs(
  { options: { timeout, typicalSeconds = 0, eachZone } }: Pick<ScenarioInfo, 'options'>,
  { options: { holdMs = 0 }, target }: Pick<Run, 'options' | 'target'>,
  growsWithData: boolean,
): number {
  if (process.env[INSPECT_VARIABLE] || timeout === 0) return Infinity
  if (timeout !== undefined) return timeout
  if (eachZone || growsWithData) return Infinity
  return Math.max(DEFAULT_MS, TIMES_TYPICAL * typicalSeconds * 1000) + holdMs * target.zones.length
}
