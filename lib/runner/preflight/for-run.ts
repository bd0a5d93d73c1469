import { customFaultsOf } from '../../base/model/custom-fault.ts'
import { estimateRunTime } from '../../base/model/run-time.ts'
import type { SafetyRules } from '../../base/model/safety-rules.ts'
import { type FaultName, type ScenarioInfo, SICK_ZONE_FAULTS } from '../../base/model/scenario.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { StartedTarget, StepEvent, Target } from '../../cluster/targets/target.ts'
import { unmetNeeds } from '../project/unmet-needs.ts'
import type { RunOptions } from '../run/records.ts'
import { setupManifests, setupsOf } from '../project/setup-manifests.ts'
import type { OutageOptions } from './outage/judge-outages.ts'
import { clearTarget, inspectLab, type PreflightOptions } from './preflight.ts'
import { asError } from './refusal.ts'

type Chosen = Pick<RunOptions, 'manifests' | 'timeLimitMs' | 'existing'> & OutageOptions

/** The longest time for undoing, collecting and reporting. */
const ENDING_MS = 15 * 60_000

/** The zone test has an answer without the trials of these faults too. */
const OPTIONAL_TRIALS: readonly FaultName[] = ['zone-partition', ...SICK_ZONE_FAULTS]

/** The scenarios that can run on a target. */
export function runningOn(
  selected: readonly ScenarioInfo[],
  target: TargetDescription,
): ScenarioInfo[] {
  return selected.filter((info) => unmetNeeds(info, target).length === 0)
}

/** The faults of those scenarios that can run on a target. */
export function faultsOf(
  selected: readonly ScenarioInfo[],
  target: TargetDescription,
): FaultName[] {
  return [...new Set(runningOn(selected, target).flatMap(({ options }) => options.faults ?? []))]
}

/** The preflight's facts about a run: its faults, how long it may take, and its deployments. */
export function preflightOptions(
  selected: readonly ScenarioInfo[],
  { description }: Pick<StartedTarget, 'description'>,
  { manifests, timeLimitMs, existing = {}, holdMs, zone }: Chosen,
  rules: SafetyRules,
): PreflightOptions {
  const faultsOn = (target: TargetDescription): FaultName[] => faultsOf(selected, target)
  const running = runningOn(selected, description)
  return {
    rules,
    holdMs,
    zone,
    faults: faultsOn(description),
    faultsOn,
    customFaults: customFaultsOf(running),
    existing: Object.values(existing),
    optional: OPTIONAL_TRIALS.filter(
      (fault) =>
        !running.some(({ options }) => !options.eachZone && options.faults?.includes(fault)),
    ),
    plannedMs: (timeLimitMs ?? estimateRunTime(running).onAwsSeconds * 1000) + ENDING_MS,
    manifests: async () =>
      (
        await Promise.all(
          setupsOf(running)
            .filter((setup) => !existing[setup])
            .map((setup) => setupManifests(setup, manifests)),
        )
      ).flat(),
  }
}

/**
 * Checks that a run may use a target, and reports this as a step. If the run owns the target, only
 * the databases that already run on it are checked.
 *
 * @param note called with each sentence that should be recorded
 * @returns the target, reduced to the zones and nodes that the run may touch
 * @throws PreflightError with the first obstacle, and how to remove it
 */
export async function clearForRun(
  { rules }: Pick<Target, 'rules'>,
  started: StartedTarget,
  chosen: { readonly selected: readonly ScenarioInfo[]; readonly options: Chosen },
  tell: { readonly onStep: (event: StepEvent) => void; readonly note: (text: string) => void },
): Promise<StartedTarget> {
  if (rules === undefined) {
    const { description } = started
    const existing = Object.values(chosen.options.existing ?? {})
    const faults = faultsOf(chosen.selected, description)
    const custom = customFaultsOf(runningOn(chosen.selected, description))
    const found = await inspectLab(description, existing, faults, custom, chosen.options)
    const { refusals, notes } = found
    if (refusals.length > 0) throw asError(refusals, description)
    for (const text of notes) tell.note(text)
    return { ...started, description: found.description }
  }
  const beganMs = performance.now()
  const step = { id: 'preflight', text: 'Check whether the cluster may be touched' }
  const elapsed = () => ({ elapsedMs: Math.round(performance.now() - beganMs) })
  tell.onStep({ ...step, state: 'begin' })
  try {
    const options = preflightOptions(chosen.selected, started, chosen.options, rules)
    const { description, notes } = await clearTarget(started, options)
    tell.onStep({ ...step, state: 'end', ...elapsed() })
    for (const text of notes) tell.note(text)
    return { ...started, description }
  } catch (error) {
    tell.onStep({ ...step, state: 'fail', ...elapsed() })
    throw error
  }
}
