import type { GivenOperators } from '../../cluster/manifests/given-operators.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { RunOptions } from '../run/records.ts'
import type { Target } from '../../cluster/targets/target.ts'

/** What a run is to do, and where. No cluster has been changed yet. */
export interface PlannedRun {
  readonly target: Target
  /** The scenarios to run, in order; at least one. */
  readonly selected: readonly ScenarioInfo[]
  readonly options: RunOptions
  readonly seed: string
  readonly operators?: GivenOperators | undefined
}
