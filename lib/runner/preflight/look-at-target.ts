import { inspectRun, type Seen } from './for-run.ts'
import { narrowToScope } from './narrow-to-scope.ts'
import type { OutageOptions } from './outage/judge-outages.ts'
import type { Inspection } from './inspection/options.ts'
import type { RunOptions } from '../run/records.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { findRunningLab } from '../../cluster/targets/running-lab.ts'
import type { StartedTarget, Target } from '../../cluster/targets/target.ts'

/**
 * Describes a target as a run would find it: its zones, the nodes that the run may touch, and the
 * target's capabilities. Reads only. Undefined for a lab that is not up, because it is not booted
 * for this.
 *
 * @throws PreflightError if it can't be reached
 */
export async function lookAtTarget(target: Target): Promise<TargetDescription | undefined> {
  const started = await reach(target)
  return started && target.rules ? narrowToScope(started, target.rules) : started?.description
}

/** Does the same with the checks of a run of these scenarios, and returns their results too. */
export async function previewRun(
  target: Target,
  selected: readonly ScenarioInfo[],
  options: Pick<RunOptions, 'manifests' | 'timeLimitMs' | 'existing'> & OutageOptions,
): Promise<(Inspection & Seen) | undefined> {
  const started = await reach(target)
  const { rules } = target
  if (!started) return undefined
  const found = await inspectRun(started, rules, selected, options)
  const { description } = found
  if (!rules || description.scope) return found
  return { ...found, description: await narrowToScope({ ...started, description }, rules) }
}

async function reach(target: Target): Promise<StartedTarget | undefined> {
  if (target.kind === 'lab' && !(await findRunningLab())) return undefined
  const { signal } = new AbortController()
  const started = await target.start({ onStep: () => undefined, signal })
  // This started nothing: the lab was up already, and other targets are only reached.
  await started.stop()
  return started
}
