import type { Risk } from '../../model/risk.ts'
import type { Placement } from '../../probes/placement.ts'
import { joinRisks } from '../../rules/findings.ts'
import { readRisks } from '../../rules/read-risks.ts'
import { pollOrLast } from '../../std/poll.ts'
import type { ScenarioContext } from '../context.ts'
import type { Deployment } from '../deployment/deployment.ts'
import type { DatabaseReview, TestedDatabase } from './tested-database.ts'

/** The database as it is before a fault. */
export interface Outlook extends DatabaseReview {
  readonly members: readonly Placement[]
}

/** The risks of each deployment's objects before its first trial. */
const asDeployed = new WeakMap<Deployment, readonly Risk[]>()

export async function lookAt(context: ScenarioContext, database: TestedDatabase): Promise<Outlook> {
  const deployment = await context.deployment()
  const members = await deployment.placements()
  const review = await database.review(context)
  const ofObjects = await risksOfObjects(context, deployment, members)
  return { ...review, members, risks: joinRisks(review, ofObjects) }
}

/** After an outage, a pod of the DNS or of an operator may need longer to return than the database. */
async function risksOfObjects(
  { run: { cluster } }: ScenarioContext,
  deployment: Deployment,
  members: readonly Placement[],
): Promise<Risk[]> {
  const database = { namespace: deployment.workload.namespace, pods: members.map(({ pod }) => pod) }
  const first = asDeployed.get(deployment)
  const risks = await pollOrLast(
    { what: 'the pods that the database needs', budget: 'containerStarts', intervalMs: 2000 },
    () => readRisks(cluster, database, deployment.owned !== undefined),
    (found) =>
      found.every(({ id, needs }) => !needs?.pods || (first ?? found).some((one) => one.id === id)),
  )
  asDeployed.set(deployment, first ?? risks)
  return risks
}

/** The pods that can be the one primary; none for a database without one. */
export function candidatesOf({
  members,
  primary,
  candidates,
  hasManyWriters,
}: Outlook): Placement[] {
  if (primary === undefined || hasManyWriters) return []
  return members.filter(({ pod }) => candidates?.includes(pod) ?? true)
}
