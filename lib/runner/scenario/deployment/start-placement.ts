import type { V1Pod } from '@kubernetes/client-node'
import { mayGetNodes } from '../../preflight/judges/room.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { UNBOUND_CLAIMS } from '../../../cluster/scheduling/scheduler-explanation.ts'
import { whyNever } from '../../../cluster/scheduling/why-no-room.ts'

/** Finds the pods that wait for a node, and among them those that no node can ever take. */
export class StartPlacement {
  readonly #cluster: Cluster
  readonly #tell: (text: string) => void
  #mayGetNodes: Promise<boolean> | undefined

  /**
   * @param tell is called again and again with the scheduler's message about a pod that has no node
   */
  constructor(cluster: Cluster, tell: (text: string) => void) {
    this.#cluster = cluster
    this.#tell = tell
  }

  /** Returns one sentence for each pod that no node can ever take. Call it repeatedly. */
  async find(pods: readonly V1Pod[]): Promise<string[]> {
    const waiting = pods.flatMap((pod) => {
      const why = whyWaiting(pod)
      return why === undefined ? [] : [{ pod, why }]
    })
    if (waiting.length === 0) return []
    for (const { pod, why } of waiting) {
      const text = `${pod.metadata?.name ?? ''} has no node yet: ${why}`
      this.#tell(text)
    }
    const { items: nodes } = await this.#cluster.core.listNode()
    const hopeless = waiting.flatMap(({ pod }) => whyNever(pod, nodes) ?? [])
    if (hopeless.length === 0) return []
    this.#mayGetNodes ??= mayGetNodes(this.#cluster)
    return (await this.#mayGetNodes) ? [] : hopeless
  }
}

/**
 * The scheduler's message about a pod without a node. Undefined if the pod only waits for a volume
 * that is being made.
 */
function whyWaiting({ spec, status }: V1Pod): string | undefined {
  const why = status?.conditions?.find(
    ({ type, status: value, reason }) =>
      type === 'PodScheduled' && value === 'False' && reason === 'Unschedulable',
  )?.message
  const isWaiting = spec?.nodeName === undefined && why?.includes(UNBOUND_CLAIMS) === false
  return isWaiting ? why : undefined
}
