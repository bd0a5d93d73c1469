import type { V1Pod } from '@kubernetes/client-node'
import { pollOrLast } from '../../../base/std/poll.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { dueSynchronousStandbys } from './manager.ts'
import { type PatroniMember, readMembers } from './members.ts'
import { readConfiguration } from './read-configuration.ts'

/**
 * Reads the members once Patroni has recorded its synchronous standbys, which it does a cycle after
 * they have caught up. Until then it promotes none of them. PostgreSQL doesn't show this: in strict
 * mode, its commits already wait for any standby.
 *
 * @param asked a pod that answers. @returns undefined if Patroni doesn't tell
 */
export async function readSettledMembers(
  cluster: Cluster,
  asked: V1Pod,
  pods: readonly V1Pod[],
): Promise<PatroniMember[] | undefined> {
  const configuration = await readConfiguration(cluster, asked)
  return pollOrLast(
    { what: "Patroni's synchronous standbys", budget: 'replicaCatchesUp', intervalMs: 1000 },
    () => readMembers(cluster, asked, pods),
    (members = []) =>
      members.filter(({ isSynchronous }) => isSynchronous).length >=
      dueSynchronousStandbys(configuration, members),
  )
}
