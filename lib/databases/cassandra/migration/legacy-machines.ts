import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import { awaitStates } from '../../../cluster/aws/instances.ts'
import { awsTags, TOKEN_TAG } from '../../../cluster/aws/tags.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'
import { type LegacySettings, legacyUserData } from './legacy-user-data.ts'

/**
 * The lab's image with Cassandra installed. Outside of the lab, a person names existing machines
 * instead.
 */
const IMAGE_NAME = 'zonefall-cassandra-3.11'
const INSTANCE_TYPE = 't3.medium'
export const LEGACY_DEVICE = '/dev/sdf'

export interface LegacyMachine {
  readonly instanceId: string
  readonly address: string
  readonly zone: string
}

/**
 * Launches a machine with a data volume in each zone. Their user data makes a Cassandra ring of
 * them. Machines and volumes are deleted with the file, because all its scenarios use them.
 *
 * @throws InconclusiveError when there is no image for them
 */
export async function launchLegacyMachines(
  context: ScenarioContext,
  ec2: Ec2,
  settings: Omit<LegacySettings, 'seeds' | 'device'> & { readonly volumeGiB: number },
): Promise<LegacyMachine[]> {
  const { client, sdk } = ec2
  const { Images = [] } = await client.send(
    new sdk.DescribeImagesCommand({
      Owners: ['self'],
      Filters: [{ Name: 'name', Values: [IMAGE_NAME] }],
    }),
  )
  const imageId = Images[0]?.ImageId
  if (imageId === undefined) {
    throw new InconclusiveError(`The account has no image ${IMAGE_NAME}, only the lab has.`)
  }
  const machines: LegacyMachine[] = []
  for (const zone of context.run.target.zones) {
    const seeds = machines.slice(0, 1).map(({ address }) => address)
    const userData = legacyUserData({ ...settings, seeds, device: LEGACY_DEVICE })
    machines.push(await launch(context, ec2, { imageId, zone: zone.name, userData, ...settings }))
  }
  await awaitStates(
    ec2,
    machines.map(({ instanceId }) => instanceId),
    ['running'],
  )
  return machines
}

async function launch(
  context: ScenarioContext,
  { client, sdk }: Ec2,
  what: {
    readonly imageId: string
    readonly zone: string
    readonly userData: string
    readonly volumeGiB: number
  },
): Promise<LegacyMachine> {
  const token = `zonefall-legacy-${randomLetters(8)}`
  const { value } = await context.run.journal.change(
    {
      scope: 'file',
      action: `launch a legacy machine in ${what.zone}`,
      undo: { kind: 'terminate-launched', token },
    },
    () =>
      client.send(
        new sdk.RunInstancesCommand({
          ImageId: what.imageId,
          InstanceType: INSTANCE_TYPE,
          Placement: { AvailabilityZone: what.zone },
          MinCount: 1,
          MaxCount: 1,
          ClientToken: token,
          UserData: Buffer.from(what.userData).toString('base64'),
          BlockDeviceMappings: [
            {
              DeviceName: LEGACY_DEVICE,
              Ebs: { VolumeSize: what.volumeGiB, VolumeType: 'gp3', DeleteOnTermination: true },
            },
          ],
          TagSpecifications: [
            {
              ResourceType: 'instance',
              Tags: awsTags({ Name: `legacy-cassandra-${what.zone}`, [TOKEN_TAG]: token }),
            },
          ],
        }),
      ),
  )
  const [instance] = value.Instances ?? []
  const { InstanceId: instanceId, PrivateIpAddress: address } = instance ?? {}
  if (instanceId === undefined || address === undefined) {
    throw new InconclusiveError(`EC2 launched nothing in ${what.zone}.`)
  }
  return { instanceId, address, zone: what.zone }
}
