import type { Ec2 } from '../../cluster/aws/ec2.ts'
import { awaitStates } from '../../cluster/aws/instances.ts'
import { awsTags } from '../../cluster/aws/tags.ts'
import type { ShellHost } from '../instance-shell.ts'

/**
 * Launches a machine in each zone, one after the other, with an empty data volume, and waits until
 * all run. They belong to the test, and are deleted with its lab.
 */
export async function launchMachines(
  ec2: Ec2,
  zones: readonly string[],
  what: {
    /** Name of the lab's image; `*` stands for anything. */
    readonly image: string
    /** @param before the machines that were launched earlier */
    readonly userData: (before: readonly ShellHost[]) => string
    /** The device names of the data volumes. */
    readonly devices?: readonly string[]
    /** Name of the machine and of its volume. */
    readonly nameIn?: (zone: string) => string
  },
): Promise<ShellHost[]> {
  const { client, sdk } = ec2
  const { Images = [] } = await client.send(
    new sdk.DescribeImagesCommand({ Filters: [{ Name: 'name', Values: [what.image] }] }),
  )
  const launched: ShellHost[] = []
  for (const zone of zones) {
    const Tags = what.nameIn === undefined ? undefined : awsTags({ Name: what.nameIn(zone) })
    const { Instances = [] } = await client.send(
      new sdk.RunInstancesCommand({
        ImageId: Images[0]?.ImageId,
        InstanceType: 't3.medium',
        Placement: { AvailabilityZone: zone },
        MinCount: 1,
        MaxCount: 1,
        UserData: Buffer.from(what.userData(launched)).toString('base64'),
        BlockDeviceMappings: (what.devices ?? ['/dev/sdf']).map((DeviceName) => ({
          DeviceName,
          Ebs: { VolumeSize: 1, VolumeType: 'gp3' },
        })),
        ...(Tags === undefined
          ? {}
          : {
              TagSpecifications: [
                { ResourceType: 'instance', Tags },
                { ResourceType: 'volume', Tags },
              ],
            }),
      }),
    )
    const { InstanceId: instanceId = '', PrivateIpAddress: address = '' } = Instances[0] ?? {}
    launched.push({ instanceId, address })
  }
  await awaitStates(
    ec2,
    launched.map(({ instanceId }) => instanceId),
    ['running'],
  )
  return launched
}
