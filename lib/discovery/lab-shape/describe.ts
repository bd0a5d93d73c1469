import { type LabShape, nodeCountOf, type NodeLabels } from '../../base/model/lab-shape.ts'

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
  const labels = new Set(shape.pools.flatMap((pool) => pairsOf(pool.labels)))
  const zonesWith = (label: string): string =>
    [
      ...new Set(
        shape.pools.flatMap((pool) => (pairsOf(pool.labels).includes(label) ? pool.zones : [])),
      ),
    ]
      .toSorted()
      .join(', ')
  const nodes = nodeCountOf(shape)
  return [
    ...[...Map.groupBy(labels, zonesWith)].map(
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

function pairsOf(labels: NodeLabels): string[] {
  return Object.entries(labels).map(([key, value]) => `${key}=${value}`)
}
