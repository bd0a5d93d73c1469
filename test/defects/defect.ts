import type { Seams } from '../../lib/runner/scenario/seams.ts'
import type { DatabaseSeams } from '../../fixtures/seams.ts'
import type { ActionContext } from '../../lib/runner/scenario/faults/action-context.ts'

/** The failure that a planted defect must cause in its scenario. */
export interface ExpectedRed {
  /** Id of the scenario. */
  readonly id: string
  readonly errorClass: string
  /** Part of the reason that is reported. */
  readonly reason: RegExp
}

/** The expected end of a run that can't restore everything. */
export interface ExpectedLeak {
  readonly exitCode: number
  /** Part of each sentence about a leftover, in their order. */
  readonly leaks: readonly RegExp[]
}

/**
 * A planted defect. A defect that changes the deployment is in effect for a whole run. The others
 * are in effect only in the scenario that they must turn red, so one run can prove several.
 */
export interface Defect {
  readonly name: string
  /** The fault that is planted, as a sentence. */
  readonly defect: string
  /** The seams that plant it. */
  readonly seams: Partial<Seams<ActionContext> & DatabaseSeams>
  /** Set for a defect of the deployment, which the scenarios of a file share. */
  readonly isDeployed?: true
  readonly red: ExpectedRed
  /** The leftovers of the defect. The lab is booted anew after it. */
  readonly leaves?: ExpectedLeak
}

/**
 * A run with planted defects. The scenarios of the defects must turn red, and all others must pass.
 */
export interface DefectRun {
  /** `check`: in every release check; `long`: in the long suites. */
  readonly suite: 'check' | 'long'
  readonly defects: readonly string[]
  /** Ids of the scenarios, in the order of their file. */
  readonly run: readonly string[]
  /** The run's `--hold`, for defects that show without the usual hold. */
  readonly holdSeconds?: number
}

/** A long run for each defect, with only the scenario that it turns red. */
export function runEachAlone(defects: readonly Defect[]): DefectRun[] {
  return defects.map(({ name, red }) => ({ suite: 'long', defects: [name], run: [red.id] }))
}
