/** The checks of a planned run. `run` and `plan` both make them, so they refuse the same things. */
import type { Refusal } from '../../base/model/refusal.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { checkBeforeStart } from '../preflight/before-start.ts'
import { runningOn } from '../preflight/for-run.ts'
import { judgeManifests, judgeUncreatable } from '../preflight/judges/manifests.ts'
import { judgeRoom } from '../preflight/judges/room.ts'
import { refuseMissingSecrets } from '../preflight/secrets/find-secrets.ts'
import { checkOwnApplications, checkRunningApplications } from './check-applications.ts'
import type { PlannedRun } from './planned-run.ts'

/**
 * Checks what needs no cluster.
 *
 * @throws PreflightError
 */
export async function checkBeforeTarget(planned: PlannedRun): Promise<void> {
  const { target, selected, options, operators } = planned
  const chosen = { scenarios: selected, manifests: options.manifests, operators }
  await checkBeforeStart(target, chosen, options.access)
  await checkOwnApplications(selected, options)
}

export interface ClusterFindings {
  readonly refusals: readonly Refusal[]
  /** Objects that the API server could not be asked about, because the user may not create them. */
  readonly unjudged: readonly string[]
  /** Reasons why some pods would now have to wait for a node; one sentence each. */
  readonly withoutNode: readonly string[]
}

export const NO_FINDINGS: ClusterFindings = { refusals: [], unjudged: [], withoutNode: [] }

/**
 * Checks the applications, manifests and Secrets of the scenarios that can run on a cluster.
 *
 * @param planned has only the operators that are still to be installed
 * @param on.isDeployed set if the run takes over a kept deployment
 * @throws PreflightError
 */
export async function checkOnCluster(
  { selected, options, operators }: Omit<PlannedRun, 'target'>,
  on: {
    readonly cluster: Cluster
    readonly target: TargetDescription
    readonly runId: string
    readonly isDeployed?: boolean
  },
): Promise<ClusterFindings> {
  const { cluster, target, runId, isDeployed } = on
  const running = runningOn(selected, target)
  const chosen = { scenarios: running, manifests: options.manifests, operators }
  await checkRunningApplications(target, options)
  const unjudged = isDeployed ? [] : await judgeManifests(cluster, target, chosen)
  const refusals = judgeUncreatable(cluster.context, unjudged)
  // An operator's installation may bring what is missing now.
  if (!operators && refusals.length === 0) {
    const needs = { ...options, selected: running, target, runId }
    await refuseMissingSecrets(cluster, target.namespace, needs)
  }
  const withoutNode = isDeployed ? [] : await judgeRoom(cluster, chosen, target)
  return { refusals, unjudged, withoutNode }
}
