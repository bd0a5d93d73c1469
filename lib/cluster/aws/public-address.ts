import type { Instance, InstanceNetworkInterface } from '@aws-sdk/client-ec2'

const ACCOUNT_ID = /^\d{12}$/

/** Whether an instance has a public address that EC2 releases at a stop. An Elastic IP stays. */
export function hasAutomaticAddress(instance: Instance): boolean {
  const { PublicIp, IpOwnerId = '' } = primaryInterface(instance)?.Association ?? {}
  return PublicIp !== undefined && !ACCOUNT_ID.test(IpOwnerId)
}

/**
 * Whether an instance may be without a public address after a stop and a start.
 *
 * EC2 assigns no new address if there is a second network interface, or an Elastic IP on a secondary
 * private address (EC2 user guide, "Public IPv4 addresses"). All secondary addresses count here,
 * because they show that the VPC CNI uses no prefixes. It then attaches another interface as soon as
 * a pod arrives, which can be after the last look.
 */
export function losesAddressAtStop(instance: Instance): boolean {
  const { PrivateIpAddresses: addresses = [] } = primaryInterface(instance) ?? {}
  return hasAutomaticAddress(instance) && (hasSecondInterface(instance) || addresses.length > 1)
}

/** Whether a started instance has no public address, and won't get one. */
export function isLeftWithoutAddress(instance: Instance): boolean {
  return instance.PublicIpAddress === undefined && hasSecondInterface(instance)
}

function hasSecondInterface({ NetworkInterfaces = [] }: Instance): boolean {
  return NetworkInterfaces.length > 1
}

/** EC2 lists the interfaces in any order. */
function primaryInterface({
  NetworkInterfaces = [],
}: Instance): InstanceNetworkInterface | undefined {
  return NetworkInterfaces.find(
    ({ Attachment }) => Attachment?.DeviceIndex === 0 && (Attachment.NetworkCardIndex ?? 0) === 0,
  )
}
