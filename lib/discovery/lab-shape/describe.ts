import type { V1Node } from '@kubernetes/client-node'
import { type LabShape, nodeCountOf, type NodeLabels } from '../../base/model/lab-shape.ts'
import { zonesOf } from '../topology/node-index.ts'

/** The lines with which `plan` shows the lab. */
export function shapeText({ pools, nodeSize, hasLocalDisks }: LabShape): string[] {
  return [
    ...pools.map(({ labels, zones, nodesPerZone }) => {
      const nodes = nodesPerZone === 1 ? '1 node' : `${nodesPerZone} nodes`
      const labelled = Object.keys(labels).length > 0 ? `, with ${pairsOf(labels).join(', ')}` : ''
      return `${nodes} in ${zones.length > 1 ? 'each of ' : ''}${zones.join(', ')}${labelled}`
    }),
    ...(nodeSize
      ? [`each node reports ${nodeSize.cpus} processors and ${nodeSize.memoryMiB / 1024} GiB`]
      : []),
    ...(hasLocalDisks ? ['local disks on each node'] : []),
  ]
}

/** What the lab's nodes stand in for, and what an answer therefore doesn't prove. */
export function shapeStandIns(shape: LabShape): string[] {
  const nodes = nodeCountOf(shape)
  return [
    ...[...Map.groupBy(poolLabels(shape), (label) => zonesWith(label, shape).join(', '))].map(
      ([zones, pairs]) =>
        `The lab's nodes in ${zones} stand in for those with ${pairs.join(', ')}. The answer doesn't prove in which zones your pool has nodes.`,
    ),
    ...(shape.nodeSize
      ? [
          "The lab's nodes report room for all requests. The answer doesn't prove that your remaining zones have the capacity, or that no server is preempted there.",
        ]
      : []),
    ...(nodes > shape.zones.length
      ? [
          `The lab has ${nodes} nodes, because the pods need so many. The answer doesn't prove that yours lie across the zones in the same way.`,
        ]
      : []),
  ]
}

/** A sentence for each pool that these nodes have in a zone where the shape has none of it. */
export function widerPools(nodes: readonly V1Node[], shape: LabShape): string[] {
  return poolLabels(shape).flatMap((label) => {
    const wanted = zonesWith(label, shape)
    const there = zonesOf(
      nodes.filter((one) => pairsOf(one.metadata?.labels ?? {}).includes(label)),
    )
    if (wanted.length === shape.zones.length || there.every((zone) => wanted.includes(zone)))
      return []
    return `The manifests keep ${label} in ${wanted.join(', ')}, but the lab has it in ${there.join(', ')}.`
  })
}

function poolLabels({ pools }: LabShape): string[] {
  return [...new Set(pools.flatMap((pool) => pairsOf(pool.labels)))]
}

function zonesWith(label: string, { pools }: LabShape): string[] {
  const having = pools.filter((pool) => pairsOf(pool.labels).includes(label))
  return [...new Set(having.flatMap((pool) => pool.zones))].toSorted()
}

function pairsOf(labels: NodeLabels): string[] {
  return Object.entries(labels).map(([key, value]) => `${key}=${value}`)
}
