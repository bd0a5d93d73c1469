import { isDeepStrictEqual } from 'node:util'
import type { V1Node } from '@kubernetes/client-node'
import type { CopyRecord } from '../../base/model/copy.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { zonesOf } from '../topology/node-index.ts'
import type { ShapedNode } from './nodes.ts'
import { type ShapedZone, zonesFor } from './zones.ts'

type Nodes = Pick<CopyRecord, 'zones' | 'pools'>

/** The zones and nodes of a copy's original. No zone is added, because pods could move there. */
export function nodesOfCopy({ zones: names, pools }: Nodes): {
  zones: ShapedZone[]
  nodes: ShapedNode[]
} {
  const zones = zonesFor([{ key: ZONE_LABEL, operator: 'In', values: [...names] }], []).filter(
    ({ name }) => names.includes(name),
  )
  const nodes = pools.flatMap(({ labels, nodesPerZone: length, ...pool }) =>
    zones
      .filter(({ name }) => pool.zones.includes(name))
      .map((zone) => ({ zone, labels }))
      .flatMap((node) => Array.from({ length }, () => node)),
  )
  return { zones, nodes }
}

/** Whether these nodes have exactly the original's zones, and each of its labels in the same zones. */
export function fitsCopy(nodes: readonly V1Node[], { zones, pools }: Nodes): boolean {
  const areIn = (some: readonly V1Node[], wanted: readonly string[]): boolean =>
    isDeepStrictEqual(new Set(zonesOf(some)), new Set(wanted))
  return (
    areIn(nodes, zones) &&
    pools
      .flatMap(({ labels }) => Object.entries(labels))
      .every(([key, value]) =>
        areIn(
          nodes.filter(({ metadata }) => metadata?.labels?.[key] === value),
          pools.flatMap((pool) => (pool.labels[key] === value ? pool.zones : [])),
        ),
      )
  )
}
