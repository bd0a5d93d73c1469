import type { AutoScalingGroup, Instance } from '@aws-sdk/client-auto-scaling'
import { expect, test } from 'vitest'
import { whyNotReplaced } from './why-not-replaced.ts'

const memberIn = (zone: string): Instance => ({
  InstanceId: 'i-1',
  AvailabilityZone: zone,
  LifecycleState: 'InService',
  HealthStatus: 'Healthy',
  ProtectedFromScaleIn: false,
})

/** Each letter is a zone. */
function group(zones: string, members: string, ...suspended: string[]): AutoScalingGroup {
  return {
    AutoScalingGroupName: 'db',
    AvailabilityZones: zones.split(''),
    MinSize: 0,
    MaxSize: 9,
    DesiredCapacity: members.length,
    DefaultCooldown: 300,
    HealthCheckType: 'EC2',
    CreatedTime: new Date(0),
    Instances: members.split('').map((zone) => memberIn(zone)),
    SuspendedProcesses: suspended.map((ProcessName) => ({ ProcessName })),
  }
}

test.for([group('a', 'aa'), group('abc', 'abc', 'AZRebalance'), group('abc', 'abbc')])(
  'a group replaces a member in the zone that is then the smallest (%#)',
  (one) => expect(whyNotReplaced(one, 'a')).toBeUndefined(),
)

test.for([
  [group('abc', 'aabc'), 'has fewer members in b, so it may launch there'],
  [group('abcd', 'abc'), 'has fewer members in d, so it may launch there'],
  [group('bc', 'abc'), 'no longer launches in a'],
  [group('a', 'a', 'Launch'), 'has suspended Launch'],
] as const)('other groups may not (%#)', ([one, why]) => {
  expect(whyNotReplaced(one, 'a')).toBe(`the group db ${why}`)
})
