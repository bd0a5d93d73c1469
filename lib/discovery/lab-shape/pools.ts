import type { V1NodeSelectorRequirement } from '@kubernetes/client-node'
import type { NodeLabels } from '../../base/model/lab-shape.ts'
import { HOSTNAME_LABEL } from '../../cluster/kube/autoscalers.ts'
import { meets } from '../../cluster/kube/volume-affinity.ts'
import { followsZone } from '../topology/known-pools.ts'
import type { KnownPool } from '../topology/pool.ts'
import { valuesThatMeet } from '../topology/assumed-pools.ts'
import { labelsOf, type ShapedNode } from './nodes.ts'
import { demandsOf, type WantedPods } from './wanted-pods.ts'
import { type ShapedZone, zoneIn } from './zones.ts'

type Demands = readonly V1NodeSelectorRequirement[]

/**
 * One node for each set of labels that the pods need in this zone. Pods share a node unless their
 * demands contradict each other.
 */
export function nodesIn(
  zone: ShapedZone,
  pods: readonly WantedPods[],
  known: readonly KnownPool[],
): ShapedNode[] {
  const groups: Demands[] = [[]]
  const isPossible = (demands: Demands): boolean => labelsFor(demands, zone, known) !== undefined
  for (const demands of pods.map((one) => demandsOf(one).find(isPossible))) {
    if (!demands) continue
    const at = groups.findIndex((others) => isPossible([...others, ...demands]))
    if (at === -1) groups.push(demands)
    else groups[at] = [...(groups[at] ?? []), ...demands]
  }
  return groups.map((demands) => ({ zone, labels: labelsFor(demands, zone, known) ?? {} }))
}

/** The labels that a node needs beyond the usual ones; undefined if no node in the zone can do. */
function labelsFor(
  demands: Demands,
  zone: ShapedZone,
  known: readonly KnownPool[],
): NodeLabels | undefined {
  const usual = labelsOf({ zone, labels: {} }, 0)
  const labels: Record<string, string> = {}
  for (const [key, all] of Map.groupBy(demands, (one) => one.key)) {
    if (all.every((one) => meets(usual, one))) continue
    if (followsZone(key) || key === HOSTNAME_LABEL || key.endsWith('kubernetes.io/os'))
      return undefined
    const ofPools = known.flatMap((pool) =>
      pool.labels.flatMap(([name, value]) => (name === key ? value : [])),
    )
    const value = [
      ...all.flatMap(valuesThatMeet),
      ...(ofPools.length > 0 ? ofPools : ['true']),
    ].find(
      (candidate) =>
        /^[\w.-]{0,63}$/.test(candidate) &&
        all.every((one) => meets({ [key]: candidate }, one)) &&
        reaches([key, candidate], zone, known),
    )
    if (value === undefined) return undefined
    labels[key] = value
  }
  return labels
}

/** A pool stays in the zones of its definition, or else in the zone that its name has in it. */
function reaches(
  [key, value]: readonly [string, string],
  zone: ShapedZone,
  known: readonly KnownPool[],
): boolean {
  const defined = known.filter(({ labels }) =>
    labels.some((one) => one[0] === key && one[1] === value),
  )
  const usual = labelsOf({ zone, labels: {} }, 0)
  if (defined.length > 0)
    return defined.some(({ zones }) => zones.every((one) => meets(usual, one)))
  const letter = /[-_.](?:\d|(?:az|zone)-?)([a-c])$/.exec(value)?.[1]
  return zone.name.endsWith(zoneIn(value) ?? letter ?? '')
}
