/** The checks of a planned run. `run` and `plan` both make them, so they refuse the same things. */
import type { Refusal } from '../../base/model/refusal.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { checkBeforeStart } from '../preflight/before-start.ts'
import { runningOn } from '../preflight/for-run.ts'
import { judgeManifests, judgeUncreatable } from '../preflight/judges/manifests.ts'
import { clientPeakOf, judgeRoom } from '../preflight/judges/room.ts'
import { missingFor } from '../preflight/secrets/find-secrets.ts'
import { checkOwnApplications, checkRunningApplications } from './check-applications.ts'
import type { PlannedRun } from './planned-run.ts'
import { Obstacles } from '../../cluster/manifests/obstacles.ts'
import type { PreparedSetup } from '../preflight/prepare-setup.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { judgeQuota } from '../preflight/judges/quota.ts'
import { checkLoads } from './check-loads.ts'
import { checkSizes, freeOnLabDisk } from './check-sizes.ts'

/**
 * Checks what needs no cluster.
 *
 * @throws PreflightError
 */
export async function checkBeforeTarget(planned: PlannedRun): Promise<void> {
  const { target, selected, options, operators } = planned
  const chosen = { scenarios: selected, manifests: options.manifests, operators }
  const obstacles = new Obstacles()
  await obstacles.check(() => checkBeforeStart(target, chosen, options.access))
  await obstacles.check(() => checkOwnApplications(selected, options))
  await obstacles.check(() => checkLoads(selected, options))
  await obstacles.check(() =>
    checkSizes(options, target.kind === 'lab' ? freeOnLabDisk : undefined),
  )
  obstacles.refuse()
}

export interface ClusterFindings {
  readonly refusals: readonly Refusal[]
  /** Objects that the API server could not be asked about, because the user may not create them. */
  readonly unjudged: readonly string[]
  /** Reasons why some pods would now have to wait for a node or a quota; one sentence each. */
  readonly withoutNode: readonly string[]
}

export const NO_FINDINGS: ClusterFindings = { refusals: [], unjudged: [], withoutNode: [] }

/**
 * Checks the applications, manifests and Secrets of the scenarios that can run on a cluster.
 *
 * @param planned has only the operators that are still to be installed
 * @param on.setups at least those of these scenarios
 * @param on.isDeployed set if the run takes over a kept deployment
 * @throws PreflightError
 */
export async function checkOnCluster(
  { selected, options, operators }: Omit<PlannedRun, 'target'>,
  on: {
    readonly cluster: Cluster
    readonly target: TargetDescription
    readonly setups: readonly PreparedSetup[]
    readonly isDeployed?: boolean
  },
): Promise<ClusterFindings> {
  const { cluster, target, isDeployed } = on
  const running = setupsOf(runningOn(selected, target))
  const setups = on.setups.filter(({ name }) => running.includes(name))
  const obstacles = new Obstacles()
  const unlessDeployed = async (judge: () => Promise<string[]>): Promise<string[]> =>
    isDeployed ? [] : ((await obstacles.check(judge)) ?? [])
  await obstacles.check(() => checkRunningApplications(target, options))
  obstacles.add(setups.flatMap((setup) => setup.obstacles))
  const unjudged = await unlessDeployed(() => judgeManifests(cluster, target, setups, operators))
  const refusals = judgeUncreatable(cluster.context, unjudged)
  // An operator's installation may bring what is missing now.
  if (!operators && refusals.length === 0) {
    for (const setup of setups) obstacles.add(await missingFor(setup, cluster, target.namespace))
  }
  const withoutNode = [
    ...(await unlessDeployed(() =>
      judgeRoom(cluster, setups, target, clientPeakOf(options, target)),
    )),
    ...(await unlessDeployed(() => judgeQuota(cluster, setups, target))),
  ]
  obstacles.refuse()
  return { refusals, unjudged, withoutNode }
}
