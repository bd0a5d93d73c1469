import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling'
import {
  inServiceIn,
  REPLACING_PROCESSES,
  suspendedProcesses,
} from '../cluster/aws/auto-scaling.ts'

/**
 * Why a group might not replace a member in the same zone, where the member's volumes are. A group
 * launches in the zone with the fewest members, and chooses freely among equal ones.
 *
 * @param hasStandIn whether another member in the zone can take over the pods with volumes
 */
export function whyNotReplaced(
  group: AutoScalingGroup,
  zone: string,
  hasStandIn = false,
): string | undefined {
  const { AutoScalingGroupName: name, AvailabilityZones: zones = [] } = group
  const suspended = suspendedProcesses(group).filter((one) =>
    REPLACING_PROCESSES.some((known) => known === one && one !== 'AZRebalance'),
  )
  if (suspended.length > 0) return `the group ${name} has suspended ${suspended.join(', ')}`
  if (!zones.includes(zone)) return `the group ${name} no longer launches in ${zone}`
  if (hasStandIn) return undefined
  const smaller = zones.find(
    (other) => inServiceIn(group, other).length < inServiceIn(group, zone).length,
  )
  return smaller && `the group ${name} has fewer members in ${smaller}, so it may launch there`
}
