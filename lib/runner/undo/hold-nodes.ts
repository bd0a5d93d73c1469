import type { V1Node } from '@kubernetes/client-node'
import { Aws } from '../../cluster/aws/aws.ts'
import { nodePoolOf } from '../../cluster/kube/autoscalers.ts'
import type { ChangeLog } from '../../cluster/kube/changes.ts'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import { changeNode } from '../../cluster/kube/node-state.ts'
import { zoneOfNode } from '../../cluster/kube/volume-affinity.ts'
import type { UndoOf } from '../../base/model/journal.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { zonesInScope } from '../../cluster/targets/live-zones.ts'

/** The mark on a node that a run keeps from autoscalers. Its value is the run's id. */
const HELD_BY = 'zonefall.io/held-by'

/** A `Run` has all of these fields. */
interface Holder {
  readonly id: string
  readonly cluster: Cluster
  readonly journal: ChangeLog
  readonly target: Pick<TargetDescription, 'kind' | 'scope' | 'aws'>
}

/**
 * Tells autoscalers not to remove the nodes in scope, until the run ends. A node that is cordoned,
 * lost or empty looks unneeded to them. Nodes that are held already stay as they are.
 *
 * @returns the nodes in scope; none on a target without autoscalers
 */
export async function holdNodes(run: Holder): Promise<V1Node[]> {
  const { autoscalers = [] } = run.target.scope ?? {}
  if (autoscalers.length === 0) return []
  const nodes = await nodesInScope(run)
  for (const node of nodes) {
    if (nodePoolOf(node) !== undefined) await holdNode(run, node, 'karpenter.sh/do-not-disrupt')
    else if (autoscalers.includes('Cluster Autoscaler')) {
      await holdNode(run, node, 'cluster-autoscaler.kubernetes.io/scale-down-disabled')
    }
  }
  return nodes
}

/** Sets an annotation of a node to `true`, through the journal. */
export async function holdNode(
  { id: mark, cluster, journal }: Omit<Holder, 'target'>,
  { metadata }: V1Node,
  annotation: string,
): Promise<void> {
  const { name: node = '', annotations = {} } = metadata ?? {}
  const before = annotations[annotation]
  if (before === 'true') return
  const undo = { kind: 'release-node', node, annotation, mark } as const
  await journal.change(
    {
      scenario: 'run',
      // So that it is undone with --keep too.
      scope: 'scenario',
      action: `annotate node ${node} with ${annotation}`,
      undo: before === undefined ? undo : { ...undo, before },
    },
    () =>
      changeNode(cluster, node, () => ({
        metadata: { annotations: { [annotation]: 'true', [HELD_BY]: mark } },
      })),
  )
}

/** Undoes `holdNode`. If somebody has changed the annotation or removed the mark, their value stays. */
export async function releaseNode(
  { node, annotation, mark, before }: UndoOf<'release-node'>,
  { cluster, signal }: { readonly cluster: Cluster; readonly signal?: AbortSignal | undefined },
): Promise<void> {
  await changeNode(
    cluster,
    node,
    ({ metadata: { annotations = {} } = {} }) => {
      if (annotations[HELD_BY] !== mark) return undefined
      const restored = annotations[annotation] === 'true' ? { [annotation]: before ?? null } : {}
      return { metadata: { annotations: { ...restored, [HELD_BY]: null } } }
    },
    signal,
  )
}

/**
 * Says in a sentence that a lost zone has more nodes than were held; undefined if none has. Pods of
 * others can make Cluster Autoscaler add one, also in a zone that should be lost.
 *
 * @param touches all that the faults touched which take whole zones down
 */
export async function whyGrown(
  run: Holder,
  held: readonly V1Node[],
  touches: readonly string[],
): Promise<string | undefined> {
  const isHit = (node: V1Node): boolean =>
    touches.includes(`node/${node.metadata?.name}`) || touches.includes(`zone/${zoneOfNode(node)}`)
  const lost = new Set(held.filter((node) => isHit(node)).map((node) => zoneOfNode(node)))
  if (lost.size === 0) return undefined
  const namesInLost = (nodes: readonly V1Node[]): string[] =>
    nodes
      .filter((node) => lost.has(zoneOfNode(node)))
      .flatMap(({ metadata }) => metadata?.name ?? [])
  const [before, now] = [namesInLost(held), namesInLost(await nodesInScope(run))]
  if (now.length <= before.length) return undefined
  const added = now.filter((name) => !before.includes(name))
  return `Nodes were added during the scenario, so its faults may have missed some: ${added.join(', ')}.`
}

async function nodesInScope({ cluster, target }: Holder): Promise<V1Node[]> {
  const { items } = await cluster.core.listNode()
  const aws = target.aws && new Aws(target.aws)
  try {
    const zones = await zonesInScope(items, target, aws)
    const names = new Set(zones.flatMap(({ nodes }) => nodes.map(({ name }) => name)))
    return items.filter(({ metadata }) => names.has(metadata?.name ?? ''))
  } finally {
    await aws?.close()
  }
}
