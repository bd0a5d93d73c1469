import type { V1Pod } from '@kubernetes/client-node'
import { type Cluster, orAbsent, statusOf } from './client/cluster.ts'

/**
 * Deletes exactly this pod, with a grace period of at most `maxSeconds`.
 *
 * Only a pod's first deletion can limit a preStop hook that hangs. The kubelet doesn't interrupt a
 * hook when the grace period is shortened (kubernetes/kubernetes#127339).
 */
export async function endPod(
  { core }: Pick<Cluster, 'core'>,
  { metadata = {}, spec }: V1Pod,
  maxSeconds: number,
): Promise<void> {
  const { namespace = '', name = '', uid = '', deletionGracePeriodSeconds = Infinity } = metadata
  const gracePeriodSeconds = Math.min(spec?.terminationGracePeriodSeconds ?? Infinity, maxSeconds)
  if (deletionGracePeriodSeconds <= gracePeriodSeconds) return
  try {
    const body = { preconditions: { uid }, gracePeriodSeconds }
    await orAbsent(core.deleteNamespacedPod({ namespace, name, body }))
  } catch (error) {
    if (statusOf(error) !== 409) throw error
  }
}
