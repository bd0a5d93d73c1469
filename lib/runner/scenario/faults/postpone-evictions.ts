import type { V1Pod, V1Taint } from '@kubernetes/client-node'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { changeTaints } from '../../../cluster/kube/node-state.ts'
import { LOST_NODE_TAINTS, lostNodeToleranceMs } from '../../../cluster/scheduling/taints.ts'

const LEAD_MS = 30_000

/**
 * Keeps pods on their lost nodes. Kubernetes cancels a node's evictions when its taint is removed.
 * The node controller then sets the taint again, and the tolerations count anew. So there is
 * nothing to undo (kubernetes/pkg/controller/nodelifecycle, `markNodeForTainting`).
 */
export class EvictionPostponer {
  readonly #cluster: Cluster
  readonly #podsByNode: ReadonlyMap<string, readonly V1Pod[]>
  /** When each node was last known to have no such taint. */
  readonly #untaintedAtMs = new Map<string, number>()

  constructor(cluster: Cluster, pods: readonly V1Pod[]) {
    this.#cluster = cluster
    this.#podsByNode = Map.groupBy(pods, ({ spec }) => spec?.nodeName ?? '')
  }

  /** Removes the taints that would soon evict one of the pods. Call it every second or two. */
  async postpone(nowMs: number): Promise<void> {
    await Promise.all(
      [...this.#podsByNode].map(([node, pods]) => this.#postponeOn(node, pods, nowMs)),
    )
  }

  async #postponeOn(node: string, pods: readonly V1Pod[], nowMs: number): Promise<void> {
    const toleranceMs = Math.min(...pods.map((pod) => lostNodeToleranceMs(pod)))
    const ageMs = nowMs - (this.#untaintedAtMs.get(node) ?? -Infinity)
    const isDue = ageMs >= Math.max(toleranceMs / 3, toleranceMs - LEAD_MS)
    let isTainted = false
    await changeTaints(this.#cluster, node, (taints) => {
      isTainted = taints.some((taint) => evicts(taint))
      return isTainted && isDue ? taints.filter((taint) => !evicts(taint)) : taints
    })
    if (isDue || !isTainted) this.#untaintedAtMs.set(node, nowMs)
  }
}

function evicts({ key, effect }: V1Taint): boolean {
  return effect === 'NoExecute' && LOST_NODE_TAINTS.includes(key)
}
