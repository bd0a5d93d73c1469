import type { V1Pod } from '@kubernetes/client-node'
import type { Workload } from '../../../cluster/manifests/workload/workload.ts'

/**
 * The names of listed pods in the order of `pod(n)`: the first pod of each StatefulSet, then the
 * second of each, and so on. Pods that scaling has added come last.
 *
 * @param pods sorted by their ordinals
 */
export function memberOrder(pods: readonly V1Pod[], { sets }: Pick<Workload, 'sets'>): string[] {
  return sets
    .flatMap(({ statefulSet, replicas }) =>
      pods
        .filter(({ metadata }) =>
          metadata?.ownerReferences?.some(({ name }) => name === statefulSet),
        )
        .map(({ metadata }, turn) => ({
          name: metadata?.name ?? '',
          turn,
          isAdded: turn >= replicas,
        })),
    )
    .toSorted((a, b) => Number(a.isAdded) - Number(b.isAdded) || a.turn - b.turn)
    .map(({ name }) => name)
}
