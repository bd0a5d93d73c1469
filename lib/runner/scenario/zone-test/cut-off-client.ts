import type { OperationAccess } from '../../../traffic/driver/client/access.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import type { ClientsDatabase } from '../clients/install-clients.ts'
import type { Deployment } from '../deployment/deployment.ts'

/**
 * The pod to which a writer in the cut-off zone is pinned: the primary, or any server if several
 * take writes. There is none for clients that don't use an application's route, such as Cassandra's.
 *
 * @param pods those of the plan's zone
 */
export function podToPin(
  { fault, hasOneWriter }: Pick<TrialPlan, 'fault' | 'hasOneWriter'>,
  { access }: ClientsDatabase,
  { pods, primary }: { readonly pods: readonly string[]; readonly primary: string | undefined },
): string | undefined {
  if (fault !== 'zone-partition' || !access.application) return undefined
  return pods.find((pod) => pod === primary) ?? (hasOneWriter ? undefined : pods[0])
}

/**
 * The settings of the client that a partition cuts off; none in other trials.
 *
 * @throws InconclusiveError if the pod has no address
 */
export async function cutOffAccess(
  deployment: Deployment,
  { zone, fault, hasOneWriter }: TrialPlan,
  pinnedPod: string | undefined,
): Promise<Pick<OperationAccess, 'cutOff'>> {
  if (fault !== 'zone-partition') return {}
  if (pinnedPod === undefined) return { cutOff: { zone } }
  const pod = (await deployment.pods()).find(({ metadata }) => metadata?.name === pinnedPod)
  const host = pod?.status?.podIP
  if (!host) throw new InconclusiveError(`Pod ${pinnedPod} has no address for a client.`)
  const { port } = deployment.workload
  return { cutOff: { zone, pinnedTo: { host, port, isOnlyWriter: hasOneWriter } } }
}
