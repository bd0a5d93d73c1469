import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling'
import type { UndoOf } from '../../base/model/journal.ts'
import { inServiceIn, suspendedProcesses } from '../../cluster/aws/auto-scaling.ts'

type Termination = Pick<UndoOf<'await-replacement'>, 'zone' | 'count' | 'desiredCapacity'>

/**
 * Whether a group has made up for a termination. It has if the zone has as many members as before. If
 * somebody has shrunk the group, or the zone had a spare member, it has once it is at rest and the
 * zone has its even share.
 *
 * @param ready the number of the zone's members in service whose node is Ready
 */
export function isReplaced(group: AutoScalingGroup, before: Termination, ready: number): boolean {
  if (ready >= before.count) return true
  const { Instances = [], DesiredCapacity = 0 } = group
  const isAtRest =
    Instances.length >= DesiredCapacity &&
    Instances.every(({ LifecycleState }) => LifecycleState === 'InService') &&
    ready === inServiceIn(group, before.zone).length
  return isAtRest && ready >= evenShare(group, before)
}

/** How many members the group will give the zone at least. */
function evenShare(group: AutoScalingGroup, { zone, desiredCapacity = 0 }: Termination): number {
  const { AvailabilityZones: zones = [], DesiredCapacity = 0 } = group
  const isShrunk = DesiredCapacity < desiredCapacity
  const staysUneven = isShrunk && suspendedProcesses(group).includes('AZRebalance')
  return staysUneven || !zones.includes(zone) ? 0 : Math.floor(DesiredCapacity / zones.length)
}
