import { until } from '../../base/std/poll.ts'
import { type Cluster, statusOf } from './client/cluster.ts'

/** The namespace of the kubelets' leases. A lease has the name of its node. */
const LEASES = 'kube-node-lease'

/**
 * The time when each node's lease was last renewed, by the node's own clock, in the form of the
 * API.
 */
export type Heartbeats = ReadonlyMap<string, string>

/**
 * Reads the leases of all nodes, or of one.
 *
 * @returns undefined if the run may not read leases
 */
export async function readHeartbeats(
  cluster: Cluster,
  node?: string,
): Promise<Heartbeats | undefined> {
  try {
    const { items } = await cluster.coordination.listNamespacedLease({
      namespace: LEASES,
      ...(node !== undefined && { fieldSelector: `metadata.name=${node}` }),
    })
    return new Map(
      // client-node's V1MicroTime is a string, although its type says Date.
      items.map(({ metadata, spec }) => [metadata?.name ?? '', JSON.stringify(spec?.renewTime)]),
    )
  } catch (error) {
    if (statusOf(error) === 403) return undefined
    throw error
  }
}

/**
 * Waits until each of the nodes has renewed its lease since `before`. Only then is the node's state
 * in the API server, such as Ready, from this boot and not from the one before.
 *
 * @param before the result of `readHeartbeats`; undefined: waits for nothing
 * @throws WaitTimeoutError that names a silent node
 */
export async function awaitHeartbeats(
  cluster: Cluster,
  nodes: readonly string[],
  before: Heartbeats | undefined,
  signal?: AbortSignal,
): Promise<void> {
  if (!before || nodes.length === 0) return
  const left = new Set(nodes)
  await until(
    { what: `the kubelets of nodes ${nodes.join(', ')} to report`, budget: 'nodeReady', signal },
    async () => {
      for (const name of left) {
        const now = await readHeartbeats(cluster, name)
        if (now && now.get(name) === before.get(name)) return `silent: ${name}`
        left.delete(name)
      }
      return true
    },
  )
}
