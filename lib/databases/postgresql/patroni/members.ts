import type { V1Pod } from '@kubernetes/client-node'
import { z } from 'zod'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { askPatroni } from './read-configuration.ts'

/** A member, as Patroni's `/cluster` has it. */
export interface PatroniMember {
  readonly name: string
  /** Undefined for a member that is none of the database's pods. */
  readonly pod: string | undefined
  readonly isLeader: boolean
  readonly isSynchronous: boolean
  readonly isRunning: boolean
  /** Whether a failover could promote it, now or after it has become the synchronous standby. */
  readonly mayLead: boolean
  /** Whether it has the tag `nosync`. Older versions ignore `nostream` and `sync_priority`, so those don't count. */
  readonly isNoSync: boolean
  /** Whether no tag keeps it from becoming a synchronous standby, in any version. */
  readonly mayBeSynchronous: boolean
}

const clusterSchema = z.object({
  pause: z.boolean().default(false),
  members: z.array(
    z.object({
      name: z.string(),
      role: z.string(),
      state: z.string(),
      host: z.string().default(''),
      tags: z.record(z.string(), z.unknown()).default({}),
    }),
  ),
})

/** @param asked a pod that answers. @returns undefined if Patroni doesn't tell */
export async function readMembers(
  cluster: Cluster,
  asked: V1Pod,
  pods: readonly V1Pod[],
): Promise<PatroniMember[] | undefined> {
  return membersOf(await askPatroni(cluster, asked, '/cluster'), pods)
}

export function membersOf(answer: unknown, pods: readonly V1Pod[]): PatroniMember[] | undefined {
  const { data } = clusterSchema.safeParse(answer)
  if (!data) return undefined
  const isSynchronous = (role: string): boolean => ['sync_standby', 'quorum_standby'].includes(role)
  const needsSync = data.members.some(({ role }) => isSynchronous(role))
  return data.members.map(({ name, role, state, host, tags }) => {
    const pod = pods.find(
      ({ metadata, status }) =>
        [name, host.split('.')[0]].includes(metadata?.name) || host === status?.podIP,
    )
    // The tag nofailover overrides the priority.
    const isBarred = tags['nofailover'] ?? Number(tags['failover_priority'] ?? 1) <= 0
    return {
      name,
      pod: pod?.metadata?.name,
      isLeader: role === 'leader',
      isSynchronous: isSynchronous(role),
      isRunning: ['running', 'streaming'].includes(state),
      mayLead: !data.pause && !isBarred && !(needsSync && tags['nosync']),
      isNoSync: Boolean(tags['nosync']),
      mayBeSynchronous:
        !['nosync', 'nostream', 'replicatefrom'].some((key) => tags[key]) &&
        Number(tags['sync_priority'] ?? 1) > 0,
    }
  })
}

/** The pods that are the primary or could become it. One that Patroni doesn't list counts too. */
export function candidatesOf(members: readonly PatroniMember[], pods: readonly string[]): string[] {
  return pods.filter(
    (name) => !members.some(({ pod, isLeader, mayLead }) => pod === name && !isLeader && !mayLead),
  )
}
