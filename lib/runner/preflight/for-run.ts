import { customFaultsOf } from '../../base/model/custom-fault.ts'
import { estimateRunTime } from '../../base/model/run-time.ts'
import type { SafetyRules } from '../../base/model/safety-rules.ts'
import { type FaultName, type ScenarioInfo, SICK_ZONE_FAULTS } from '../../base/model/scenario.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { StartedTarget, StepEvent, Target } from '../../cluster/targets/target.ts'
import { whySkipped } from '../project/unmet-needs.ts'
import type { RunOptions } from '../run/records.ts'
import { setupManifests, setupsOf } from '../project/setup-manifests.ts'
import type { OutageOptions } from './outage/judge-outages.ts'
import type { Inspection, PreflightOptions } from './inspection/options.ts'
import { inspectLab, inspectTarget } from './preflight.ts'
import { asError } from './refusal.ts'
import { inspectAndSkip } from './skip-refused.ts'
import { jobsOf } from '../../base/model/job.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { type ClusterSnapshot, snapshotOf } from '../../cluster/kube/snapshot.ts'

type Chosen = Pick<RunOptions, 'manifests' | 'timeLimitMs' | 'existing'> & OutageOptions

/** What the checks have read of a shared cluster. The rest of a run's planning needs the same lists. */
export interface Seen {
  readonly snapshot?: ClusterSnapshot | undefined
}

/** A target that a run may use. */
export type ClearedTarget = StartedTarget & Pick<Inspection, 'consent' | 'consentUid'>

/** The longest time for undoing, collecting and reporting. */
export const ENDING_MS = 15 * 60_000

/** The zone test has an answer without the trials of these faults too. */
const OPTIONAL_TRIALS: readonly FaultName[] = ['zone-partition', 'zonal-shift', ...SICK_ZONE_FAULTS]

/** The scenarios that can run on a target. */
export function runningOn(
  selected: readonly ScenarioInfo[],
  target: TargetDescription,
): ScenarioInfo[] {
  return selected.filter((info) => whySkipped(info, target) === undefined)
}

/** The faults of those scenarios that can run on a target. */
export function faultsOf(
  selected: readonly ScenarioInfo[],
  target: TargetDescription,
): FaultName[] {
  return [...new Set(runningOn(selected, target).flatMap(({ options }) => options.faults ?? []))]
}

/** The preflight's facts about a run: its faults, how long it may take, and its deployments. */
function preflightOptions(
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
    manifests: async () => {
      const deployed = running.filter(({ id }) => !existing[setupOfId(id)])
      const setups = setupsOf(deployed).map((setup) => setupManifests(setup, manifests))
      const jobs = jobsOf(deployed).map((object) => ({ object, origin: 'defineJob()' }))
      return [...(await Promise.all(setups)).flat(), ...jobs]
    },
  }
}

/**
 * Makes the checks of a run of these scenarios. Without rules, the run owns the target, and only the
 * databases that already run on it are checked.
 */
export async function inspectRun(
  started: StartedTarget,
  rules: SafetyRules | undefined,
  selected: readonly ScenarioInfo[],
  options: Chosen,
): Promise<Inspection & Seen> {
  const snapshot = rules && snapshotOf(await Cluster.connect(started.description))
  const found = await inspectAndSkip(runningOn(selected, started.description), (skipped) => {
    const impossible = { ...started.description.impossible, ...skipped }
    const description = {
      ...started.description,
      ...(Object.keys(impossible).length > 0 && { impossible }),
    }
    if (rules) {
      const narrowed = { ...started, description }
      return inspectTarget(narrowed, preflightOptions(selected, narrowed, options, rules), snapshot)
    }
    const existing = Object.values(options.existing ?? {})
    const custom = customFaultsOf(runningOn(selected, description))
    return inspectLab(description, existing, faultsOf(selected, description), custom, options)
  })
  // A NodePool can bring zones that have no node yet, and so let further scenarios run.
  const checked = runningOn(selected, started.description)
  const unchecked = runningOn(selected, found.description).filter((one) => !checked.includes(one))
  if (unchecked.length === 0) return { ...found, snapshot }
  const all = selected.map((one) => (unchecked.includes(one) ? inAnyZones(one) : one))
  return inspectRun(started, rules, all, options)
}

function inAnyZones(info: ScenarioInfo): ScenarioInfo {
  const { zones: _zones, nodesPerZone: _nodes, ...needs } = info.options.needs ?? {}
  return { ...info, options: { ...info.options, needs } }
}

/**
 * Checks that a run may use a target. On a shared one, it reports this as a step.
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
): Promise<ClearedTarget & Seen> {
  const beganMs = performance.now()
  const step = { id: 'preflight', text: 'Check whether the cluster may be touched' }
  const elapsed = () => ({ elapsedMs: Math.round(performance.now() - beganMs) })
  const onStep = rules ? tell.onStep : undefined
  onStep?.({ ...step, state: 'begin' })
  try {
    const found = await inspectRun(started, rules, chosen.selected, chosen.options)
    if (found.refusals.length > 0) throw asError(found.refusals, started.description)
    onStep?.({ ...step, state: 'end', ...elapsed() })
    for (const text of found.notes) tell.note(text)
    const { description, consent, consentUid, snapshot } = found
    return { ...started, description, consent, consentUid, snapshot }
  } catch (error) {
    onStep?.({ ...step, state: 'fail', ...elapsed() })
    throw error
  }
}
