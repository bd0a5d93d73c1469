import type { V1Pod, V1Taint } from '@kubernetes/client-node'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { changeTaints } from '../../cluster/kube/node-state.ts'
import { LOST_NODE_TAINTS, lostNodeToleranceMs } from '../../cluster/scheduling/taints.ts'

const LEAD_MS = 30_000

/**
 * Keeps pods on their lost node. Kubernetes cancels a node's evictions when its taint is removed.
 * The node controller then sets the taint again, and the tolerations count anew. So there is
 * nothing to undo (kubernetes/pkg/controller/nodelifecycle, `markNodeForTainting`).
 */
export class EvictionPostponer {
  readonly #cluster: Cluster
  readonly #node: string
  /** When the node was last known to have no such taint. */
  #untaintedAtMs = -Infinity

  constructor(cluster: Cluster, node: string) {
    this.#cluster = cluster
    this.#node = node
  }

  /** Removes the taints that would soon evict one of the pods. Call it every second or two. */
  async postpone(pods: readonly V1Pod[], nowMs: number): Promise<void> {
    const toleranceMs = Math.min(...pods.map((pod) => lostNodeToleranceMs(pod)))
    const ageMs = nowMs - this.#untaintedAtMs
    const isDue = ageMs >= Math.max(toleranceMs / 3, toleranceMs - LEAD_MS)
    let isTainted = false
    await changeTaints(this.#cluster, this.#node, (taints) => {
      isTainted = taints.some((taint) => evicts(taint))
      return isTainted && isDue ? taints.filter((taint) => !evicts(taint)) : taints
    })
    if (isDue || !isTainted) this.#untaintedAtMs = Math.max(this.#untaintedAtMs, nowMs)
  }
}

function evicts({ key, effect }: V1Taint): boolean {
  return effect === 'NoExecute' && LOST_NODE_TAINTS.includes(key)
}
