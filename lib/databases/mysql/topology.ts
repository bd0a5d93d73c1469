import type { ServerHealth } from '../sql-zones/server-problems.ts'
import { galeraProblems, type GaleraView } from './driver/galera.ts'
import { groupProblems, type GroupView, isGroupPrimary } from './driver/group.ts'
import { replicaSetProblems, type ReplicaView, serverIdProblems } from './driver/replication.ts'

/** All that a server says about its role. */
export type ServerView = GroupView & ReplicaView & GaleraView

/** Galera, Group Replication, or a primary whose binary log the others follow. */
export type Topology = 'galera' | 'group' | 'replicas'

export function topologyOf(servers: readonly ServerView[]): Topology {
  if (servers.some(({ galera }) => galera)) return 'galera'
  // Some images load the plugin for groups without using it.
  if (!servers.some((one) => isInGroup(one)) && servers.some(({ status }) => status))
    return 'replicas'
  return servers.some(({ members }) => members.length > 0) ? 'group' : 'replicas'
}

export function isInGroup({ members }: Pick<GroupView, 'members'>): boolean {
  return members.some(({ state }) => state !== 'OFFLINE')
}

/** The servers that are meant to take writes. */
export function writersOf<View extends ServerView>(servers: readonly View[]): View[] {
  return servers.filter(({ facts, status }) => !facts.isReadOnly && !status)
}

/** Replicas that would take writes which no other server gets. */
export function writableReplicas(servers: readonly ServerView[]): ServerView[] {
  return servers.filter(({ facts, status }) => !facts.isReadOnly && status)
}

/** Two servers that take writes, each with the majority of a cluster that the other is not in. */
function rivalsAmong(servers: readonly ServerView[]): string[] {
  const writers = writersOf(servers).filter((one) =>
    one.galera ? one.galera.hasQuorum && one.galera.state === 'Synced' : isGroupPrimary(one),
  )
  const areApart = (a: ServerView, b: ServerView): boolean =>
    a.galera && b.galera
      ? a.galera.clusterId !== b.galera.clusterId || a.galera.size !== b.galera.size
      : !a.members.some(({ id }) => b.members.some((member) => member.id === id))
  const [first] = writers
  const rival = first && writers.find((other) => areApart(first, other))
  return first && rival ? [first.pod, rival.pod] : []
}

export function healthOf(servers: readonly ServerView[]): ServerHealth {
  const topology = topologyOf(servers)
  const ids = new Map(servers.map(({ pod, facts }) => [pod, facts.serverId]))
  const ofRoles = topology === 'group' ? groupProblems : replicaSetProblems
  const alone = writersOf(servers).filter(
    ({ members, galera }) => (galera?.size ?? members.length) <= 1,
  )
  const rivals = rivalsAmong(servers)
  return {
    ...(rivals.length > 0 && { rivals }),
    // The members of a Galera cluster may share one id.
    problems:
      topology === 'galera'
        ? galeraProblems(servers)
        : [...serverIdProblems(ids), ...ofRoles(servers)],
    independent: alone.length === servers.length ? alone.map(({ pod }) => pod) : undefined,
  }
}
