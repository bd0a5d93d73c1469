import type { V1NodeSelectorRequirement } from '@kubernetes/client-node'
import {
  type LabPool,
  type LabShape,
  MAX_LAB_ZONES,
  type NodeSize,
} from '../../base/model/lab-shape.ts'
import { allowedZonesOf, isClass } from '../../cluster/kube/storage-class.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { withLabArchitecture } from '../../cluster/manifests/transform/lab-architecture.ts'
import { needsLocalDisks } from '../../cluster/manifests/transform/lab-class.ts'
import { mapObjects } from '../../cluster/manifests/transform/map-objects.ts'
import { asNodes, PLAIN_ROOM, roomFor, type ShapedNode } from './nodes.ts'
import { neededSpare, startsInAnotherOrder } from './orders.ts'
import { followsZone, karpenterPools, requirementSchema } from '../topology/known-pools.ts'
import { nodesIn } from './pools.ts'
import { spreadKeysOf, type Unplaced, unplacedOn } from './schedule.ts'
import { demandsOf, type WantedPods, wantedPods } from './wanted-pods.ts'
import { OTHER_EKS_ZONE_LABELS, type ShapedZone, zonesFor } from './zones.ts'
import { copyIn } from '../../cluster/manifests/copy-record.ts'
import { fitsCopy, nodesOfCopy } from './of-copy.ts'

export interface ShapedLab {
  readonly shape: LabShape
  /** Why the pods can't all start on any lab of this machine; one sentence each. */
  readonly obstacles: readonly string[]
}

/** No machine runs more, so the search for a shape ends here. */
const MAX_NODES = 36
const MAX_PODS = 200

/**
 * The smallest lab on which these deployments can start, one after the other. Manifests that fit on
 * the plain lab get that one.
 *
 * @param mostNodes the number of nodes that the machine has memory for
 */
export function labShapeOf(
  deployments: readonly (readonly ManifestObject[])[],
  mostNodes: number = MAX_NODES,
): ShapedLab {
  const objects = deployments.flat()
  const counted = deployments.map((one) => wantedPods(withLabArchitecture(one).objects))
  const wanted = counted.filter((one) => sumOf(one) <= MAX_PODS)
  const copies = deployments.flatMap((one) => copyIn(one) ?? [])
  const original = copies[0] && nodesOfCopy(copies[0])
  const zones = original?.zones ?? zonesOf(objects)
  const known = karpenterPools(objects)
  const kinds = zones.slice(0, MAX_LAB_ZONES).flatMap((zone) => nodesIn(zone, wanted.flat(), known))
  const room = roomFor(wanted.flat())
  const unplaced = (nodes: readonly ShapedNode[], size: NodeSize): Unplaced[] =>
    wanted.flatMap((one) => unplacedOn(asNodes(nodes, size), one))
  const limit = Math.min(mostNodes, MAX_NODES)
  const grown = (): ShapedNode[] => grow(kinds, limit + 1, (tried) => sumOf(unplaced(tried, room)))
  const { nodes, left } = original
    ? { nodes: original.nodes, left: leftOn(original.nodes, room, wanted) }
    : withPlainNodes(withSpares(grown(), kinds, limit, room, wanted), room, wanted)
  const ownZones = deployments.map((one) => (copyIn(one)?.zones ?? zonesOf(one)).length)
  const mostZones = Math.max(3, ...ownZones)
  const misfits = ownZones.some((count) => count !== zones.length)
    ? copies
    : copies.filter((copy) => !fitsCopy(asNodes(nodes, room), copy))
  // The pods of a copy can't avoid a full node.
  const needsRoom =
    original !== undefined || sumOf(unplaced(nodes, PLAIN_ROOM)) > sumOf(unplaced(nodes, room))
  const names = zones.map(({ name }) => name).join(', ')
  return {
    shape: {
      zones,
      pools: poolsOf(nodes),
      ...(needsRoom && { nodeSize: room }),
      hasLocalDisks: deployments.some((one) => needsLocalDisks(one)),
    },
    obstacles: [
      ...misfits.map(
        ({ database }) =>
          `The copy of ${database} needs other nodes than the other databases, and so a run of its own.`,
      ),
      ...(wanted.length < counted.length
        ? [`The manifests have more than ${MAX_PODS} pods, which is too many for a lab.`]
        : []),
      ...(zones.length > MAX_LAB_ZONES
        ? [`The manifests name ${zones.length} zones, and a lab has at most ${MAX_LAB_ZONES}.`]
        : []),
      // More zones than a database's own would spread its servers further than they really are.
      ...(zones.length > mostZones
        ? [`The databases are in different zones (${names}), so each needs a run of its own.`]
        : []),
      ...(nodes.length > limit
        ? [`The pods need more than ${limit} nodes, which is all that this machine has memory for.`]
        : new Set(left.map(({ text }) => text))),
    ],
  }
}

function sumOf(all: readonly { readonly count: number }[]): number {
  return all.reduce((sum, { count }) => sum + count, 0)
}

/** A zone that pods only prefer counts too, because they would gather there. */
function zonesOf(objects: readonly ManifestObject[]): ShapedZone[] {
  const pods = wantedPods(objects)
  const demands: V1NodeSelectorRequirement[] = pods.flatMap(demandsOf).flat()
  const keys = pods.flatMap(spreadKeysOf)
  for (const { object } of objects) {
    if (isClass(object))
      demands.push({ key: ZONE_LABEL, operator: 'In', values: allowedZonesOf(object) })
    if (object.kind === 'CustomResourceDefinition') continue
    mapObjects(object, (item) => {
      const found = 'operator' in item && 'values' in item && requirementSchema.safeParse(item).data
      if (found && followsZone(found.key)) demands.push(found)
      keys.push(...OTHER_EKS_ZONE_LABELS.filter((key) => Object.values(item).includes(key)))
      return item
    })
  }
  return zonesFor(demands, keys)
}

/** Adds one node after the other while that places more pods, first in the zone that has fewest. */
function grow(
  kinds: readonly ShapedNode[],
  most: number,
  countLeft: (nodes: readonly ShapedNode[]) => number,
): ShapedNode[] {
  const nodes = [...kinds]
  while (nodes.length < most) {
    const left = countLeft(nodes)
    if (left === 0) break
    const next = kinds
      .toSorted((a, b) => countBeside(a, nodes) - countBeside(b, nodes))
      .find((one) => countLeft([...nodes, one]) < left)
    if (!next) break
    nodes.push(next)
  }
  return nodes
}

/** Adds the nodes that pods would wait for if they started in another order, as far as the machine allows. */
function withSpares(
  nodes: readonly ShapedNode[],
  kinds: readonly ShapedNode[],
  most: number,
  size: NodeSize,
  wanted: readonly (readonly WantedPods[])[],
): readonly ShapedNode[] {
  if (nodes.length >= most) return nodes
  const spares = kinds.toSorted((a, b) => countBeside(a, nodes) - countBeside(b, nodes))
  const all = asNodes([...nodes, ...spares], size)
  const [spare] = wanted.flatMap(
    (one) =>
      spares[neededSpare(all.slice(0, nodes.length), all.slice(nodes.length), one) ?? -1] ?? [],
  )
  return spare ? withSpares([...nodes, spare], kinds, most, size, wanted) : nodes
}

/** The pods that start on these nodes in no order that was tried. */
function leftOn(
  nodes: readonly ShapedNode[],
  size: NodeSize,
  wanted: readonly (readonly WantedPods[])[],
): Unplaced[] {
  return wanted.flatMap((one) => {
    const usual = unplacedOn(asNodes(nodes, size), one)
    return usual.length > 0 && startsInAnotherOrder(asNodes(nodes, size), one) ? [] : usual
  })
}

/**
 * Adds a node outside the pools to each zone, if the pods start only then. A spread counts no pods
 * on nodes that its own pod can't use, so such a node can make room in a pool.
 */
function withPlainNodes(
  nodes: readonly ShapedNode[],
  size: NodeSize,
  wanted: readonly (readonly WantedPods[])[],
): { readonly nodes: readonly ShapedNode[]; readonly left: readonly Unplaced[] } {
  const left = leftOn(nodes, size, wanted)
  const plain = [...new Set(nodes.map(({ zone }) => zone))].map((zone) => ({ zone, labels: {} }))
  const more = [...nodes, ...plain]
  const isNeeded = left.length > 0 && leftOn(more, size, wanted).length === 0
  return isNeeded ? { nodes: more, left: [] } : { nodes, left }
}

function countBeside(node: ShapedNode, nodes: readonly ShapedNode[]): number {
  return nodes.filter(({ zone }) => zone === node.zone).length
}

function poolsOf(nodes: readonly ShapedNode[]): LabPool[] {
  const pools = new Map<string, LabPool>()
  for (const [{ zone, labels }, { length: nodesPerZone }] of Map.groupBy(nodes, (one) => one)) {
    const key = JSON.stringify([labels, nodesPerZone])
    pools.set(key, { labels, zones: [...(pools.get(key)?.zones ?? []), zone.name], nodesPerZone })
  }
  return [...pools.values()]
}
