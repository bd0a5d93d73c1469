import type { V1Pod } from '@kubernetes/client-node'
import { parseImage } from '../../../base/std/image-name.ts'
import { claimsOf } from '../../../cluster/kube/pod-state.ts'
import { INSTANCE_LABEL } from '../../../discovery/topology/group.ts'
import { hasVolumes, type Neighbour } from './neighbour.ts'

/**
 * The neighbours whose pods may be replicas of one another, each with a volume of its own.
 *
 * Some databases have a workload for each zone or role. So workloads count as one group if they have
 * the same namespace, release and image. That is a guess, and it errs on the side of caution.
 */
export function replicaGroups(neighbours: readonly Neighbour[]): Neighbour[][] {
  const candidates = neighbours.filter((one) => hasVolumes(one) || one.kind === 'StatefulSet')
  const groups = Map.groupBy(candidates, ({ name, pods: [first] }) =>
    first ? kinOf(first.pod) : name,
  )
  return [...groups.values()].filter((group) => isReplicated(group))
}

function kinOf(pod: V1Pod): string {
  const { metadata, spec } = pod
  const claimed = spec?.volumes?.filter((one) => one.persistentVolumeClaim).map(({ name }) => name)
  const server =
    spec?.containers.find(({ volumeMounts = [] }) =>
      volumeMounts.some(({ name }) => claimed?.includes(name)),
    ) ?? spec?.containers[0]
  // During an upgrade, the members have different tags.
  const { repository } = parseImage(server?.image ?? '')
  return JSON.stringify([metadata?.namespace, metadata?.labels?.[INSTANCE_LABEL], repository])
}

/** Pods that all mount the same claims share their files, and replicate nothing. */
function isReplicated(group: readonly Neighbour[]): boolean {
  const claims = group.flatMap(({ pods }) => pods.map(({ pod }) => claimsOf(pod).join(' ')))
  const hasUnmadePods = group.some(
    (one) => one.kind === 'StatefulSet' && hasVolumes(one) && (one.replicas ?? 0) > 1,
  )
  return new Set(claims).size > 1 || hasUnmadePods
}
