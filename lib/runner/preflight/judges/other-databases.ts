import type { V1Pod } from '@kubernetes/client-node'
import { findOtherDatabases } from '../../../discovery/existing/losses/other-databases.ts'
import { faultNamed } from '../../../faults/index.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import type { Zone } from '../../../base/model/target.ts'
import { readExisting } from './existing.ts'
import { judgeByConsent, type LossJudgement } from './losses.ts'
import { hitsOthers } from './neighbours.ts'

export interface FaultsOnNodes {
  readonly faults: readonly FaultName[]
  /** With the nodes in scope. */
  readonly zones: readonly Zone[]
  /** The running databases that the run tests. Their servers are asked instead. */
  readonly existing: readonly ExistingDatabase[]
  /** Set once the run has begun. An operator's pods in its namespaces lack the run's label. */
  readonly runId?: string
}

export function takesNodesDown(faults: readonly FaultName[]): boolean {
  return faults.some((name) => hitsOthers(faultNamed(name)))
}

/** Names the other databases on the nodes, and refuses each loss of theirs that the consent doesn't accept. */
export async function judgeOtherDatabases(
  cluster: Cluster,
  { faults, zones, existing, runId }: FaultsOnNodes,
): Promise<LossJudgement> {
  if (!takesNodesDown(faults)) return { refusals: [], notes: [] }
  const testedPods = (await readExisting(cluster, existing)).flatMap(({ pods }) => pods)
  const tested = new Set(testedPods.map(keyOf))
  // A pod's age doesn't count here, because a new pod in a shared namespace may hold others' data.
  const isOwn = (pod: V1Pod): boolean =>
    tested.has(keyOf(pod)) ||
    pod.metadata?.labels?.[RUN_LABEL] !== undefined ||
    (runId !== undefined && (pod.metadata?.namespace ?? '').includes(runId))
  const nodes = zones.flatMap((zone) => zone.nodes.map(({ name }) => name))
  const others = await findOtherDatabases(cluster, nodes, isOwn)
  const judged = await Promise.all(
    others.map(({ name, losses }) => judgeByConsent(cluster, name, losses)),
  )
  const [known, unknown] = [true, false].map((wanted) =>
    others.flatMap(({ name, isJudged }) => (isJudged === wanted ? name : [])).join(', '),
  )
  return {
    refusals: judged
      .flatMap(({ refusals }) => refusals)
      .map(({ check, text, todo }) => ({
        check,
        text: `Another database runs on the same nodes. ${text}`,
        todo,
      })),
    notes: [
      known &&
        `The faults also take down pods of these databases: ${known}. Only their objects were checked for what a restart would destroy.`,
      unknown &&
        `Not checked: what a restart would destroy in these stateful workloads on the same nodes, whose programs zonefall doesn't know: ${unknown}.`,
      ...judged.flatMap(({ notes }) => notes),
    ].flatMap((note) => note || []),
  }
}

function keyOf({ metadata }: V1Pod): string {
  return `${metadata?.namespace}/${metadata?.name}`
}
