import { PatchStrategy, setHeaderOptions, type V1Node, type V1Taint } from '@kubernetes/client-node'
import pRetry from 'p-retry'
import { until } from '../../base/std/poll.ts'
import { type Cluster, orAbsent, statusOf } from './client/cluster.ts'
import { UNREACHABLE_TAINT } from './node-taints.ts'

/** The cloud controller's taint on a node whose instance is stopped. */
export const SHUTDOWN_TAINT = 'node.cloudprovider.kubernetes.io/shutdown'

/** Taints with which the controllers mark a node that can't be used. */
const Problem_TAINTS = [
  'node.kubernetes.io/not-ready',
  UNREACHABLE_TAINT,
  'node.kubernetes.io/network-unavailable',
  SHUTDOWN_TAINT,
]

/** Whether the node's Ready condition holds. */
export function isNodeReady(node: V1Node): boolean {
  return (node.status?.conditions ?? []).some(
    ({ type, status }) => type === 'Ready' && status === 'True',
  )
}

/** The EC2 instance of a node, from its `aws:///us-east-1a/i-…`; undefined if it has none. */
export function instanceIdOf({ spec }: V1Node): string | undefined {
  return /^aws:\/\/.*\/(i-[0-9a-f]+)$/.exec(spec?.providerID ?? '')?.[1]
}

export function hasTaint(node: V1Node, key: string, effect?: string): boolean {
  return (node.spec?.taints ?? []).some(
    (taint) => taint.key === key && (effect === undefined || taint.effect === effect),
  )
}

/** The reasons why a node can't be used, in a few words each; empty when it can be. */
export function nodeProblems(node: V1Node): string[] {
  return [
    ...(isNodeReady(node) ? [] : ['not Ready']),
    ...Problem_TAINTS.filter((key) => hasTaint(node, key)),
  ]
}

/** More names would make the URL too long for a proxy. */
const NAMES_IN_SELECTOR = 100
const MAX_LABEL_LENGTH = 63

/** Finds nodes by name, and reads no others if they are few. Names of missing nodes are ignored. */
export async function readNodes({ core }: Cluster, names: readonly string[]): Promise<V1Node[]> {
  const isWanted = ({ metadata }: V1Node): boolean => names.includes(metadata?.name ?? '')
  if (names.length > NAMES_IN_SELECTOR) return (await core.listNode()).items.filter(isWanted)
  // A field selector takes only one name. On most clusters, this label has the node's name too.
  const values = names.filter((name) => name.length <= MAX_LABEL_LENGTH)
  const labelSelector = `kubernetes.io/hostname in (${values.join(',')})`
  const listed = values.length === 0 ? [] : (await core.listNode({ labelSelector })).items
  const byName = new Map(listed.map((node) => [node.metadata?.name, node]))
  const found = await Promise.all(
    [...new Set(names)]
      .toSorted()
      .map(async (name) => byName.get(name) ?? orAbsent(core.readNode({ name }))),
  )
  return found.filter((node) => node !== undefined)
}

/**
 * Waits until nodes are Ready and free of the taints of a lost node.
 *
 * @throws WaitTimeoutError with the problems of each node
 */
export async function awaitNodesUsable(
  cluster: Cluster,
  names: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  await until(
    { what: `nodes ${names.join(', ')} to be Ready`, budget: 'nodeReady', signal },
    async () => {
      const found = new Map(
        (await readNodes(cluster, names)).map((node) => [node.metadata?.name, node]),
      )
      const problems = names.flatMap((name) => {
        const node = found.get(name)
        const said = node ? nodeProblems(node) : ['no such node']
        return said.length === 0 ? [] : [`${name}: ${said.join(', ')}`]
      })
      return problems.length === 0 || problems.join('; ')
    },
  )
}

/** The name under which the API server records the fields of a node that we set. */
export const FIELD_MANAGER = 'zonefall'

/**
 * Changes a node by a merge. If somebody else changed the node at the same time, `change` is called
 * again with the new state. A missing node is ignored. If `change` returns undefined, the node
 * stays as it is.
 */
export async function changeNode(
  cluster: Cluster,
  name: string,
  change: (node: V1Node) => { readonly metadata?: object; readonly spec?: object } | undefined,
  signal?: AbortSignal,
): Promise<void> {
  await pRetry(
    async () => {
      const node = await orAbsent(cluster.core.readNode({ name }))
      const patch = node && change(node)
      if (!patch) return
      const { resourceVersion } = node.metadata ?? {}
      const body = { ...patch, metadata: { ...patch.metadata, resourceVersion } }
      await orAbsent(
        cluster.core.patchNode(
          { name, body, fieldManager: FIELD_MANAGER },
          setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
        ),
      )
    },
    {
      minTimeout: 100,
      maxTimeout: 2000,
      shouldRetry: ({ error }) => statusOf(error) === 409,
      ...(signal ? { signal } : {}),
    },
  )
}

/** Changes a node's taints if `change` returns other taints than it got; see `changeNode`. */
export async function changeTaints(
  cluster: Cluster,
  name: string,
  change: (taints: readonly V1Taint[]) => readonly V1Taint[],
  signal?: AbortSignal,
): Promise<void> {
  await changeNode(
    cluster,
    name,
    ({ spec }) => {
      const before = spec?.taints ?? []
      const taints = change(before)
      return taints === before ? undefined : { spec: { taints } }
    },
    signal,
  )
}
