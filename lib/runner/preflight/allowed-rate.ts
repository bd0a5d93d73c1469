import { DEFAULT_RATE_PER_ZONE } from '../../base/model/rate.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { type Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'
import { namesIn } from './consent-lists.ts'
import { allowedRateOf } from './consent.ts'

/** The operations a second that the cluster's consent allows on a running database. */
export async function readAllowedRate(
  cluster: Cluster,
  database: string,
  zones: number,
): Promise<number> {
  const { data = {} } = (await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))) ?? {}
  const allowed = allowedRateOf(namesIn(data, 'allowedRates'), database)
  return Math.max(allowed, zones * DEFAULT_RATE_PER_ZONE)
}
