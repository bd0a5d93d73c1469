import type { Instance } from '@aws-sdk/client-ec2'
import { type Ec2, isAwsError } from './ec2.ts'
import { readAssociation } from './network-acls.ts'
import { awsTags } from './tags.ts'

/** EC2's answer about an action; `untried` if there was nothing to try it on. */
export type Trial = 'allowed' | 'denied' | 'untried'

interface TriedOn {
  readonly ec2: Ec2
  /** A node. */
  readonly instance: Instance
  /** Tags of everything that a run creates, because a policy may require them. */
  readonly tags: Readonly<Record<string, string>>
}

const DryRun = true

/** A call for each action that EC2 judges with DryRun; it does nothing then. */
const CALLS: Readonly<Record<string, (on: TriedOn) => Promise<unknown> | undefined>> = {
  DescribeInstances: ({ ec2: { client, sdk } }) =>
    client.send(new sdk.DescribeInstancesCommand({ DryRun })),
  DescribeInstanceTypes: ({ ec2: { client, sdk } }) =>
    client.send(new sdk.DescribeInstanceTypesCommand({ DryRun })),
  DescribeVolumes: ({ ec2: { client, sdk } }) =>
    client.send(new sdk.DescribeVolumesCommand({ DryRun })),
  DescribeSnapshots: ({ ec2: { client, sdk } }) =>
    client.send(new sdk.DescribeSnapshotsCommand({ OwnerIds: ['self'], DryRun })),
  DescribeNetworkAcls: ({ ec2: { client, sdk } }) =>
    client.send(new sdk.DescribeNetworkAclsCommand({ DryRun })),
  DescribeNetworkInterfaces: ({ ec2: { client, sdk } }) =>
    client.send(new sdk.DescribeNetworkInterfacesCommand({ DryRun })),
  StopInstances: ({ ec2: { client, sdk }, instance }) =>
    client.send(new sdk.StopInstancesCommand({ ...idsOf(instance), DryRun })),
  StartInstances: ({ ec2: { client, sdk }, instance }) =>
    client.send(new sdk.StartInstancesCommand({ ...idsOf(instance), DryRun })),
  RebootInstances: ({ ec2: { client, sdk }, instance }) =>
    client.send(new sdk.RebootInstancesCommand({ ...idsOf(instance), DryRun })),
  TerminateInstances: ({ ec2: { client, sdk }, instance }) =>
    client.send(new sdk.TerminateInstancesCommand({ ...idsOf(instance), DryRun })),
  CreateNetworkAcl: tryCreateAcl,
  // A run sets tags only when it creates something.
  CreateTags: tryCreateAcl,
  ReplaceNetworkAclAssociation: async ({ ec2, instance }) => {
    const now = await readAssociation(ec2, instance.SubnetId ?? '')
    if (!now) return
    const names = { AssociationId: now.associationId, NetworkAclId: now.aclId }
    await ec2.client.send(new ec2.sdk.ReplaceNetworkAclAssociationCommand({ ...names, DryRun }))
  },
}

/** Names of the actions that can be tried. */
export const TRIED_ACTIONS: readonly string[] = Object.keys(CALLS)

/**
 * Whether the credentials may make a call, according to EC2. A refusal for another reason comes
 * only after EC2 has seen the permission. The denied action may be another one that the call needs:
 * for example, it may also set tags.
 */
export async function tryCall(
  name: string,
  on: TriedOn,
): Promise<{ readonly trial: Trial; readonly action: string }> {
  try {
    await CALLS[name]?.(on)
    return { trial: 'untried', action: name }
  } catch (error) {
    if (!isAwsError(error, 'UnauthorizedOperation')) {
      return { trial: isAwsError(error, 'DryRunOperation') ? 'allowed' : 'untried', action: name }
    }
    const { message } = error instanceof Error ? error : { message: '' }
    const [, action = name] = /perform: ec2:(\w+)/.exec(message) ?? []
    return { trial: 'denied', action }
  }
}

/** Whether the credentials may do one action of EC2, whatever other actions a call for it needs. */
export async function tryAction(name: string, on: TriedOn): Promise<Trial> {
  const { trial, action } = await tryCall(name, on)
  if (trial !== 'denied' || action === name) return trial
  // An ACL may be denied because of its tags, and the tags because of the ACL.
  return action === 'CreateTags' ? 'allowed' : 'untried'
}

const idsOf = ({ InstanceId = '' }: Instance) => ({ InstanceIds: [InstanceId] })

function tryCreateAcl({ ec2: { client, sdk }, instance, tags }: TriedOn): Promise<unknown> {
  return client.send(
    new sdk.CreateNetworkAclCommand({
      VpcId: instance.VpcId,
      TagSpecifications: [{ ResourceType: 'network-acl', Tags: awsTags(tags) }],
      DryRun,
    }),
  )
}
