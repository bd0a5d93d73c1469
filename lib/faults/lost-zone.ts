import type { V1Node } from '@kubernetes/client-node'
import { isNodeReady, readNodes } from '../cluster/kube/node-state.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import { until } from '../base/std/poll.ts'
import type { FaultContext, FaultPlan, Observation } from './fault.ts'

/** The plan of a fault that cuts a zone off the network. */
export interface CutOffPlan extends FaultPlan {
  readonly zone: string
  readonly nodes: readonly string[]
  /** Nodes in other zones. They are Ready and must stay so. */
  readonly others: readonly string[]
}

export function readyExcept(all: readonly V1Node[], names: readonly string[]): string[] {
  return all
    .filter((node) => isNodeReady(node) && !names.includes(node.metadata?.name ?? ''))
    .flatMap(({ metadata }) => metadata?.name ?? [])
}

/** Waits until the API server has lost the zone's nodes, and checks that it has lost no others. */
export async function observeZoneLost(
  context: FaultContext,
  { zone, nodes, others }: CutOffPlan,
): Promise<Observation> {
  await until(
    { what: `the nodes of zone ${zone}, and no others, to be lost`, budget: 'nodeLost' },
    async () => {
      const ready = (await readNodes(context.cluster, nodes)).filter((node) => isNodeReady(node))
      return (
        ready.length === 0 || `Ready: ${ready.map(({ metadata }) => metadata?.name).join(', ')}`
      )
    },
  )
  const elsewhere = await readNodes(context.cluster, others)
  const lost = elsewhere.filter((node) => !isNodeReady(node)).map(({ metadata }) => metadata?.name)
  if (lost.length > 0) {
    throw new InconclusiveError(`Nodes outside zone ${zone} were lost too: ${lost.join(', ')}.`)
  }
  return {
    text: `The API server has lost ${nodes.join(', ')}, and no node elsewhere.`,
    data: { lost: nodes, ready: others },
  }
}
