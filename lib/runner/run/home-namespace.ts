import { CONSENT } from '../../base/model/safety-rules.ts'
import { type Cluster, orAbsent, statusOf } from '../../cluster/kube/client/cluster.ts'

/**
 * The namespace of the consent is also the home of the runs' Lease, their records, and the Role that
 * gives access to all three. `kubectl delete -f zonefall-consent.yaml` deletes that namespace, and
 * the undo must work after that.
 */

/** UID of a namespace; undefined if it is gone, or is being deleted. */
export async function homeUid(
  { core }: Cluster,
  name: string = CONSENT.namespace,
): Promise<string | undefined> {
  const { metadata } = (await orAbsent(core.readNamespace({ name }))) ?? {}
  return metadata?.deletionTimestamp === undefined ? metadata?.uid : undefined
}

/** The answer to a call in the home namespace; undefined if it is forbidden because that is gone. */
export async function unlessHomeIsGone<T>(
  cluster: Cluster,
  call: Promise<T>,
): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (statusOf(error) !== 403) throw error
    const isGone = await homeUid(cluster).then(
      (uid) => uid === undefined,
      () => false,
    )
    if (isGone) return undefined
    throw error
  }
}
