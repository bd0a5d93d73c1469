import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { type Risk, bySeverity } from '../../base/model/risk.ts'
import { discover, type DiscoveredDatabase } from '../topology/discover.ts'
import { type ClusterView, readCluster } from '../topology/read-cluster.ts'
import { readDetails } from '../topology/read-details.ts'
import { managementOf } from '../topology/management.ts'
import { readWebhooks } from '../topology/read-webhooks.ts'
import { OPERATOR_IN_ONE_ZONE } from './dependency-rules.ts'
import { operatorRisks } from './operator-risks.ts'
import { risksOf } from './rules.ts'

interface PodNames {
  readonly namespace: string
  readonly pods: readonly string[]
  readonly primary?: string | undefined
}

/**
 * The risks that the cluster's objects show for the database with these pods, the worst first.
 * Rules stay silent about objects that the user may not read.
 *
 * @throws ApiError when the cluster doesn't answer
 */
export async function readRisks(
  cluster: Cluster,
  database: PodNames,
  isRedeployed = true,
): Promise<Risk[]> {
  const subjects = await readDatabases(cluster, database, isRedeployed)
  const risks = subjects.flatMap((subject) => {
    const ofOperator = operatorRisks(subject, database.primary)
    const others = risksOf(
      subject,
      (rule) => !rule.isSurveyOnly && !(ofOperator && rule === OPERATOR_IN_ONE_ZONE),
    )
    return [...others.map(({ risk }) => risk), ...(ofOperator ?? [])]
  })
  return [...new Map(risks.map((risk) => [risk.reason, risk])).values()].toSorted(bySeverity)
}

/** The databases to which these pods belong. */
export async function readDatabases(
  cluster: Cluster,
  { namespace, pods }: PodNames,
  isRedeployed = false,
): Promise<DiscoveredDatabase[]> {
  const view = await readDetails(cluster, await readCluster(cluster, namespace), namespace, {
    withWebhooks: false,
  })
  const among = (seen: ClusterView): DiscoveredDatabase[] =>
    discover(seen, isRedeployed).filter(
      (subject) =>
        subject.namespace === namespace && subject.members.some(({ name }) => pods.includes(name)),
    )
  const found = among(view)
  const hasOperator = found.some((subject) => managementOf(subject, subject.around)?.owner)
  return hasOperator ? among(await readWebhooks(cluster, view, namespace)) : found
}
