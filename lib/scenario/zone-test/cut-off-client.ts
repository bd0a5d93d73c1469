import type { OperationAccess } from '../../driver/client/access.ts'
import { InconclusiveError } from '../../model/errors.ts'
import type { OperationRecord } from '../../model/operation.ts'
import type { ClientsDatabase } from '../clients/clients.ts'
import type { Deployment } from '../deployment/deployment.ts'
import type { TrialPlan } from './run-trial.ts'

/** The pinned writer must have been served this shortly before the fault. */
const SERVED_BEFORE_NS = 5e9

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

/** Says so if no session was open on the pod when its zone was cut off. Lost writes can then stay unseen. */
export function pinnedWriterDoubts(
  pod: string | undefined,
  { access }: ClientsDatabase,
  records: readonly OperationRecord[],
  faultNs: number,
): string[] {
  if (pod === undefined) return []
  const tried = records.filter(({ pinned, dueNs }) => pinned && dueNs < faultNs)
  const last = tried.filter(({ doneNs }) => doneNs > faultNs - SERVED_BEFORE_NS)
  if (last.some(({ outcome }) => outcome === 'ok')) return []
  // Without a proxy, the client's kept connections are such sessions too.
  if (tried.length === 0 && access.application?.isProxied !== true) return []
  const error = tried.at(-1)?.error
  return [
    `Our client could not write straight to ${pod} before the partition${error === undefined ? '' : ` (${error})`}, so the trial can miss writes that an open session loses. The pod must accept the clients' login and connections: see the settings credentials and clientLabels.`,
  ]
}
