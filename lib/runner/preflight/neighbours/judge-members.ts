import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { faultNamed } from '../../../faults/index.ts'
import type { LossJudgement } from '../judges/losses.ts'
import { takesZone } from '../outage/other-zones.ts'
import type { OutageFacts } from '../outage/outage-facts.ts'
import { missingMembers } from './missing-members.ts'
import { readNeighbours } from './read-neighbours.ts'

/** Refuses a run beside a neighbour that has lacked a member for long. A run waits for one that restarts. */
export async function judgeMembers(
  cluster: Cluster,
  facts: OutageFacts,
  faults: readonly FaultName[],
  run: { readonly zone?: string | undefined; readonly existing: readonly ExistingDatabase[] },
): Promise<LossJudgement> {
  if (!faults.some((name) => takesZone(faultNamed(name)))) return { refusals: [], notes: [] }
  const { neighbours } = await readNeighbours(cluster, facts, run.existing)
  const hits = facts.target.zones
    .filter(({ name }) => name === (run.zone ?? name))
    .map((zone) => ({ zones: [zone.name], nodes: zone.nodes.map(({ name }) => name) }))
  const missing = missingMembers(neighbours, hits, facts.consent, Date.now())
  return {
    refusals: missing
      .filter(({ isLasting }) => isLasting)
      .map(({ check, text, todo }) => ({ check, text, todo })),
    notes: missing
      .filter(({ isLasting }) => !isLasting)
      .map(({ text }) => `${text} A run waits for the member, and stops if it doesn't return.`),
  }
}
