import { type Cluster } from '../cluster/kube/client/cluster.ts'
import { cordon, isCordonedByOthers, isMarked } from '../cluster/kube/cordon.ts'
import { hasTaint, readNodes } from '../cluster/kube/node-state.ts'
import { UNSCHEDULABLE_TAINT } from '../cluster/scheduling/taints.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import type { Zone } from '../base/model/target.ts'
import { until } from '../base/std/poll.ts'
import { seeCanaryRefused } from './canary.ts'
import {
  type Fault,
  type FaultContext,
  type FaultEffect,
  type FaultPlan,
  newMark,
} from './fault.ts'
import { dueUndos } from './ended-early.ts'

/** A node and its state before. A node that was already cordoned is left alone. */
export interface NodeToCordon {
  readonly name: string
  readonly wasUnschedulable: boolean
}

export interface CordonPlan extends FaultPlan {
  readonly zone: string
  readonly nodes: readonly NodeToCordon[]
}

/**
 * Closes every node of a zone to new pods. It has taken effect when the nodes show it, and when the
 * scheduler refuses a canary pod for this zone because of it.
 */
export const cordonZone: Fault<Zone, CordonPlan> = {
  name: 'cordon-zone',
  does: 'cordons the nodes of one zone at a time, sees that a canary pod is not scheduled, and uncordons them',
  hits: 'nodes',
  reach: 'zone',
  sparesOthers: true,
  needs: [],
  calls: [
    ['kubernetes', 'patch nodes', 'nodes'],
    ['kubernetes', 'create pods', 'zonefall-canary-*'],
    ['kubernetes', 'delete pods', 'zonefall-canary-*'],
  ],
  closesNodesBy: 'cordon',
  trial: ({ zones: [zone] }) => zone,
  hint: 'Does something uncordon nodes: an autoscaler, node auto-repair?',
  plan: async ({ cluster }, zone) => {
    const nodes = await nodesToCordon(cluster, zone)
    return {
      subject: `zone/${zone.name}`,
      text: `Cordon ${nodes.map(({ name }) => name).join(', ')} of zone ${zone.name}.`,
      touches: [`zone/${zone.name}`, ...nodes.map(({ name }) => `node/${name}`)],
      zone: zone.name,
      nodes,
    }
  },
  inject: async (context, { nodes }) => ({ changes: await cordonNodes(context, nodes) }),
  observe: async (context, { zone, nodes }) => {
    const names = nodes.map(({ name }) => name)
    await until(
      { what: `nodes ${names.join(', ')} to show the cordon`, budget: 'stateVisible' },
      async () => {
        const open = (await readNodes(context.cluster, names)).filter(
          ({ spec }) => spec?.unschedulable !== true,
        )
        return open.length === 0 || `still open: ${open.map((n) => n.metadata?.name).join(', ')}`
      },
    )
    await seeCanaryRefused(context, zone, names)
    return { text: `The scheduler turns pods for zone ${zone} away.`, data: { nodes: names } }
  },
  endedEarly: openedEarly,
  recovered: ({ cluster }, { zone, nodes }) => nodesAsBefore(cluster, zone, nodes),
}

/**
 * The nodes of a zone and their present state, without those that have just been removed.
 *
 * @param zone as the target describes it: only nodes that the run may touch
 * @throws InconclusiveError if there is no node to cordon
 */
export async function nodesToCordon(cluster: Cluster, zone: Zone): Promise<NodeToCordon[]> {
  const items = await readNodes(
    cluster,
    zone.nodes.map(({ name }) => name),
  )
  if (items.length === 0) throw new InconclusiveError(`Zone ${zone.name} has no node to cordon.`)
  return items.map(({ metadata, spec }) => ({
    name: metadata?.name ?? '',
    wasUnschedulable: spec?.unschedulable ?? false,
  }))
}

/**
 * Cordons every open node, each with its own mark.
 *
 * @returns the journal's entry for each node
 */
export async function cordonNodes(
  context: FaultContext,
  nodes: readonly NodeToCordon[],
): Promise<string[]> {
  const changes: string[] = []
  for (const { name, wasUnschedulable } of nodes) {
    if (wasUnschedulable) continue
    const mark = newMark(context)
    const { id } = await context.log.change(
      {
        action: `cordon node ${name}`,
        undo: { kind: 'set-unschedulable', node: name, value: false, mark },
      },
      () => cordon(context.cluster, name, mark),
    )
    changes.push(id)
  }
  return changes
}

/** Says that a node of a cordon is open, or that it was open until somebody else cordoned it. */
export async function openedEarly(
  context: FaultContext,
  plan: Pick<CordonPlan, 'nodes'>,
  effect: FaultEffect,
): Promise<string | undefined> {
  // These include the nodes that have joined the zone since.
  const ours = dueUndos(context, 'set-unschedulable', effect).map(({ node }) => node)
  const nodes = await readNodes(context.cluster, [...ours, ...plan.nodes.map(({ name }) => name)])
  const opened = nodes.find(
    (node) => node.spec?.unschedulable !== true || (isMarked(node) && isCordonedByOthers(node)),
  )
  return opened && `Node ${opened.metadata?.name} was uncordoned.`
}

/** Waits until no node has a mark of this cordon, and no node that was open has its taint. */
export async function nodesAsBefore(
  cluster: Cluster,
  zone: string,
  before: readonly NodeToCordon[],
): Promise<void> {
  await until(
    { what: `the cordon of zone ${zone} to be taken back`, budget: 'nodeReady' },
    async () => {
      const nodes = await readNodes(
        cluster,
        before.map(({ name }) => name),
      )
      const wrong = nodes.filter((node) => {
        const was = before.find(({ name }) => name === node.metadata?.name)
        const isOpen = node.spec?.unschedulable !== true
        return (
          (isMarked(node) && was?.wasUnschedulable !== true) ||
          (isOpen && hasTaint(node, UNSCHEDULABLE_TAINT))
        )
      })
      return wrong.length === 0 || wrong.map((node) => node.metadata?.name)
    },
  )
}
