import {
  AttachVolumeCommand,
  CreateNetworkAclEntryCommand,
  DescribeNetworkAclsCommand,
  ReplaceNetworkAclAssociationCommand,
  StartInstancesCommand,
} from '@aws-sdk/client-ec2'
import { FisClient, ListExperimentsCommand, StopExperimentCommand } from '@aws-sdk/client-fis'
import { Administrator } from '../nights/administrator.ts'

/** The variable in which the test tells its scenarios the administrator's access. */
export const ACCESS = 'ON_CALL_ACCESS'

/** What somebody on call does to end a fault. None of it goes through zonefall. */
export class Repairs extends Administrator {
  constructor() {
    super(JSON.parse(process.env[ACCESS] ?? ''))
  }

  async startInstance(): Promise<void> {
    const [id = ''] = [...(await this.instances())].find(([, state]) => state === 'stopped') ?? []
    await this.ec2.send(new StartInstancesCommand({ InstanceIds: [id] }))
  }

  async attach(VolumeId: string, InstanceId: string): Promise<void> {
    await this.ec2.send(new AttachVolumeCommand({ VolumeId, InstanceId, Device: '/dev/xvdz' }))
  }

  async reconnect(by: 'another ACL' | 'a rule'): Promise<void> {
    const { NetworkAcls = [] } = await this.ec2.send(new DescribeNetworkAclsCommand({}))
    const [usual, denying] = [true, false].map((is) =>
      NetworkAcls.find((one) => one.IsDefault === is),
    )
    const AssociationId = denying?.Associations?.[0]?.NetworkAclAssociationId
    const rule = {
      RuleNumber: 50,
      Protocol: '-1',
      RuleAction: 'allow',
      CidrBlock: '0.0.0.0/0',
    } as const
    await (by === 'a rule'
      ? this.ec2.send(
          new CreateNetworkAclEntryCommand({
            ...rule,
            NetworkAclId: denying?.NetworkAclId,
            Egress: true,
          }),
        )
      : this.ec2.send(
          new ReplaceNetworkAclAssociationCommand({
            AssociationId,
            NetworkAclId: usual?.NetworkAclId,
          }),
        ))
  }

  async stopExperiment(): Promise<void> {
    const fis = new FisClient(this.awsSettings)
    const { experiments = [] } = await fis.send(new ListExperimentsCommand({}))
    const { id } = experiments.find(({ state }) => state?.status === 'running') ?? {}
    await fis.send(new StopExperimentCommand({ id }))
  }

  /** Deletes a privileged pod of zonefall. */
  async deleteProgram(): Promise<void> {
    const { metadata } =
      (await this.pods()).find(({ metadata: pod }) =>
        /^zonefall-(drop|freeze|isolate)-/.test(pod?.name ?? ''),
      ) ?? {}
    await this.kubectl(`-n ${metadata?.namespace} delete pod ${metadata?.name} --wait=false`)
  }
}
