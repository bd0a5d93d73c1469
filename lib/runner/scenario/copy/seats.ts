import type { V1Node, V1PersistentVolumeClaim, V1Pod } from '@kubernetes/client-node'
import type { PlacedWorkload } from '../../../base/model/copy.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { claimsOf } from '../../../cluster/kube/pod-state.ts'
import { isSelected, zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import { mayShareNode } from '../../../cluster/scheduling/share-node.ts'

/** The place of one pod of the original. */
interface Seat {
  readonly workload: PlacedWorkload
  readonly original: PlacedWorkload['pods'][number]
  holder?: { readonly pod: V1Pod; readonly node: V1Node }
}

/** Gives each pod of a copy the zone of one pod of the original. */
export class Seats {
  readonly #seats: readonly Seat[]
  readonly #nodes: readonly V1Node[]

  constructor(workloads: readonly PlacedWorkload[], nodes: readonly V1Node[]) {
    this.#seats = workloads.flatMap((workload) =>
      workload.pods.map((original) => ({ workload, original })),
    )
    this.#nodes = nodes
  }

  /**
   * The node for a pod, which stays the same; undefined if the original has no such pod.
   *
   * @param claims the pod's claims
   * @param pods all that exist in its namespace
   * @throws InconclusiveError if the pod selects no node of its zone
   */
  nodeFor(
    pod: V1Pod,
    claims: readonly V1PersistentVolumeClaim[],
    pods: readonly V1Pod[],
  ): string | undefined {
    const seat = this.#seatOf(pod, claims, pods)
    if (!seat) return undefined
    seat.holder = { pod, node: seat.holder?.node ?? this.#choose(pod, seat.original.zone) }
    return seat.holder.node.metadata?.name
  }

  /** A sentence for each pod of the original that has no counterpart in its zone. */
  empty(pods: readonly V1Pod[]): string[] {
    const left = new Set(pods.filter(isAlive))
    return this.#seats.flatMap(({ workload, original: { name, zone } }) => {
      const found = [...left].find(
        (pod) =>
          belongsTo(pod, workload) &&
          (workload.kind !== 'StatefulSet' || pod.metadata?.name === name) &&
          this.#nodes.some(
            (node) => node.metadata?.name === pod.spec?.nodeName && zoneOfNode(node) === zone,
          ),
      )
      if (found) left.delete(found)
      return found ? [] : `${workload.kind} ${workload.name} lacks ${name ?? 'a pod'} in ${zone}.`
    })
  }

  #seatOf(
    pod: V1Pod,
    claims: readonly V1PersistentVolumeClaim[],
    pods: readonly V1Pod[],
  ): Seat | undefined {
    const name = pod.metadata?.name
    const own = this.#seats.filter(({ workload }) => belongsTo(pod, workload))
    const held = own.find(({ holder }) => holder?.pod.metadata?.name === name)
    if (held) return held
    if (own[0]?.workload.kind === 'StatefulSet')
      return own.find(({ original }) => original.name === name)
    if (own[0]?.workload.kind === 'Deployment') {
      // In a rollout, a new pod starts before the old one ends.
      const rivals = pods.filter((one) => isAlive(one) && hashOf(one) === hashOf(pod))
      return own.find(({ holder }) =>
        rivals.every(({ metadata }) => metadata?.name !== holder?.pod.metadata?.name),
      )
    }
    // An operator may fill a volume by a Job, and may number its pods anew.
    const mounts = (names: readonly string[] = []): boolean =>
      claimsOf(pod).some((one) => names.includes(one))
    const free = this.#seats.filter(({ holder }) => !holder)
    return (
      this.#seats.find(({ holder }) => holder && mounts(claimsOf(holder.pod))) ??
      free.find(({ original }) => original.name === name || mounts(original.claims)) ??
      free.find(({ workload }) => [pod, ...claims].some((one) => belongsTo(one, workload)))
    )
  }

  #choose(pod: V1Pod, zone: string): V1Node {
    const cost = (node: V1Node): number =>
      this.#seats.reduce(
        (sum, { holder }) =>
          holder?.node === node
            ? sum + (mayShareNode(pod, holder.pod) ? 1 : this.#seats.length)
            : sum,
        0,
      )
    const [best] = this.#nodes
      .filter((node) => zoneOfNode(node) === zone && isSelected(node, pod))
      .toSorted((a, b) => cost(a) - cost(b))
    if (best) return best
    throw new InconclusiveError(
      `${pod.metadata?.name} can't start in ${zone}, where its original is: it selects no node there.`,
    )
  }
}

function belongsTo(object: Pick<V1Pod, 'metadata'>, { kind, name }: PlacedWorkload): boolean {
  const wanted = kind === 'Deployment' ? `ReplicaSet/${name}-${hashOf(object)}` : `${kind}/${name}`
  return (object.metadata?.ownerReferences ?? []).some(
    (owner) => `${owner.kind}/${owner.name}` === wanted,
  )
}

function hashOf({ metadata }: Pick<V1Pod, 'metadata'>): string | undefined {
  return metadata?.labels?.['pod-template-hash']
}

export function isAlive({ metadata, status }: V1Pod): boolean {
  return !metadata?.deletionTimestamp && status?.phase !== 'Failed' && status?.phase !== 'Succeeded'
}
