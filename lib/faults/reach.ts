import type { FaultName, ScenarioOptions } from '../base/model/scenario.ts'
import type { FaultReach } from './fault.ts'
import { faultNamed } from './index.ts'

/** Whether one of these faults, or its healing, affects more than the pods that the run made. */
export function reachesNodes(faults: readonly FaultName[]): boolean {
  return faults.some((fault) => faultNamed(fault).reach !== 'pods')
}

/**
 * The most nodes that one of these faults may hit at once. A fault of several zones counts with all
 * zones, because only the running scenario decides which ones it hits.
 *
 * @param zoneSizes nodes in scope, of each zone
 */
export function nodesHit(faults: readonly FaultName[], zoneSizes: readonly number[]): number {
  const largest = Math.max(0, ...zoneSizes)
  const counts: Readonly<Record<FaultReach, number>> = {
    pods: 0,
    node: Math.min(1, largest),
    zone: largest,
    cluster: largest,
    zones: zoneSizes.reduce((sum, size) => sum + size, 0),
  }
  return Math.max(0, ...faults.map((fault) => counts[faultNamed(fault).reach]))
}

/**
 * The part of the target that a scenario needs for itself. `deployment`: only the objects that its
 * file deployed, so no other deployment notices it. `zones`: also nodes, instances, subnets or
 * groups, objects of others, or the one legacy ring that a user named. Every deployment spreads
 * over all zones, so this overlaps with any other scenario.
 */
export type BlastRadius = 'deployment' | 'zones'

/** The radius of several scenarios together, from the faults and needs that they declare. */
export function radiusOf(
  scenarios: readonly Pick<ScenarioOptions, 'faults' | 'customFaults' | 'needs'>[],
): BlastRadius {
  const sharesRing = scenarios.some(({ needs }) => needs?.capabilities?.includes('legacy'))
  const patchesShared = scenarios
    .flatMap(({ customFaults = [] }) => customFaults.flatMap(({ changes }) => changes))
    .some(({ namespace }) => namespace !== undefined)
  // The controller of a new object may act anywhere, and code may use up a node's processors.
  const actsAnywhere = scenarios.some(({ customFaults }) =>
    customFaults?.some(({ creates, isCode }) => isCode ?? creates?.length),
  )
  const isWide =
    sharesRing ||
    actsAnywhere ||
    patchesShared ||
    reachesNodes(scenarios.flatMap(({ faults = [] }) => faults))
  return isWide ? 'zones' : 'deployment'
}

/** Whether scenarios with these radii would disturb one another, if each has its own deployment. */
export function radiiOverlap(one: BlastRadius, other: BlastRadius): boolean {
  return one === 'zones' || other === 'zones'
}
