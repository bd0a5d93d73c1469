import type { EC2Client } from '@aws-sdk/client-ec2'

/** The lists, of those that zonefall reads, from which EC2 may leave managed resources out. */
const MAY_HIDE = new Set([
  'DescribeInstancesCommand',
  'DescribeNetworkInterfacesCommand',
  'DescribeVolumesCommand',
])

/**
 * Makes a client's lists complete. A setting of the account hides the instances that AWS manages,
 * such as those of EKS Auto Mode, with their volumes and interfaces. A fault would hit them all the same.
 */
export function includeManagedResources({ middlewareStack }: EC2Client): void {
  middlewareStack.add(
    (next, { commandName = '' }) =>
      (call) =>
        MAY_HIDE.has(commandName)
          ? next({ ...call, input: { ...call.input, IncludeManagedResources: true } })
          : next(call),
    { name: 'includeManagedResources', step: 'initialize' },
  )
}
