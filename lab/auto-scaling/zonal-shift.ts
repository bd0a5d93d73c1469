import type { ScalingContext } from './context.ts'

/**
 * During a zonal shift, EKS keeps its managed node groups from launching in the zone, and suspends their
 * rebalancing. The instances there stay.
 */
export function shiftGroups(context: ScalingContext, zone: string, isShifted: boolean): void {
  for (const group of context.groups.values()) {
    if (!group.tags.has('eks:nodegroup-name')) continue
    if (isShifted) {
      group.avoidedUntilMs.set(zone, Infinity)
      group.suspended.set('AZRebalance', 'Suspended for a zonal shift')
    } else {
      group.avoidedUntilMs.delete(zone)
      group.suspended.delete('AZRebalance')
      context.wake(group)
    }
  }
}
