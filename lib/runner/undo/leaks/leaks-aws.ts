import type { Instance } from '@aws-sdk/client-ec2'
import { GROUP_TAG, suspendedProcesses } from '../../../cluster/aws/auto-scaling.ts'
import type { Aws } from '../../../cluster/aws/aws.ts'
import type { Ec2 } from '../../../cluster/aws/ec2.ts'
import { stateOf, subnetsOf } from '../../../cluster/aws/instances.ts'
import { tagOf } from '../../../cluster/aws/tags.ts'
import { listAcls } from '../../../cluster/aws/network-acls.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import type { ResourceSnapshot } from '../../run/records.ts'

/**
 * The part of an account that counts. On the lab, everything; elsewhere, the cluster's own
 * instances and the objects with the run's tag.
 */
export interface AwsScope {
  readonly isLab: boolean
  readonly runId: string
  /** The cluster's nodes that are in scope. */
  readonly instanceIds: readonly string[]
  /** What the run has changed. */
  readonly changed?: AwsNames | undefined
}

export interface AwsNames {
  readonly instanceIds: readonly string[]
  readonly groups: readonly string[]
  readonly subnetIds: readonly string[]
}

/** The filter that finds a run's objects in EC2. */
const RUN_TAG_FILTER = `tag:${RUN_LABEL}`

/** State of an object that is about to be deleted. If it is gone after the run, that is no leak. */
export const LEAVING = 'being deleted'

// Run folders and records keep the states as text, so their wording must stay.
const TAGGED = ", with the run's tag"
const SUSPENDED = ', suspended: '

/** Whether the state of an instance says that the run has launched it. */
export function isTagged(state: string): boolean {
  return state.endsWith(TAGGED)
}

export function isStopped(state: string): boolean {
  return /^(stopping|stopped) /.test(state)
}

/** The suspended processes in the state of a group. */
export function suspendedIn(state: string): string[] {
  return state.split(SUSPENDED)[1]?.split(', ') ?? []
}

/** The network ACL in the state of a subnet. */
export function aclIn(state: string): string | undefined {
  return /^under ([^,]+)/.exec(state)?.[1]
}

/**
 * Lists what faults and deployments may leave in an account: instances, suspended processes,
 * network ACLs and their subnets. On the lab, volumes and snapshots too.
 */
export async function awsSnapshot(aws: Aws, scope: AwsScope): Promise<ResourceSnapshot> {
  const ec2 = await aws.ec2()
  const instances = await instancesOf(ec2, scope)
  return {
    Instance: Object.fromEntries(
      instances
        // EC2 lists a terminated instance for another hour.
        .filter((item) => stateOf(item) !== 'terminated')
        .map((item) => [item.InstanceId ?? '?', instanceState(item, scope)]),
    ),
    AutoScalingGroup: await groups(aws, instances, scope),
    ...(await networkAcls(ec2, instances, scope)),
    ...(scope.isLab ? await disks(ec2) : {}),
  }
}

function instanceState(instance: Instance, { isLab, runId }: AwsScope): string {
  const tag = !isLab && tagOf(instance, RUN_LABEL) === runId ? TAGGED : ''
  return `${stateOf(instance)} in ${zoneOf(instance)}${tag}`
}

/**
 * Requests only the instances that count, because listing a large account repeatedly uses up its
 * quota.
 */
async function instancesOf(
  ec2: Ec2,
  { isLab, runId, instanceIds: ofNodes, changed }: AwsScope,
): Promise<readonly Instance[]> {
  if (isLab) return ec2.listInstances()
  const instanceIds = [...new Set([...ofNodes, ...(changed?.instanceIds ?? [])])]
  const nodes = await ec2.listInstances(instanceIds)
  const launched = await ec2.listInstances([runId], RUN_TAG_FILTER)
  return [...nodes, ...launched.filter(({ InstanceId = '' }) => !instanceIds.includes(InstanceId))]
}

async function groups(
  aws: Aws,
  instances: readonly Instance[],
  { isLab, changed }: AwsScope,
): Promise<Record<string, string>> {
  const names = new Set([
    ...instances.flatMap((item) => tagOf(item, GROUP_TAG) ?? []),
    ...(changed?.groups ?? []),
  ])
  if (names.size === 0 && !isLab) return {}
  const found = await (await aws.autoScaling()).listGroups(isLab ? undefined : [...names])
  return Object.fromEntries(
    found.map((group) => [
      group.AutoScalingGroupName ?? '?',
      `capacity ${group.DesiredCapacity}${SUSPENDED}${suspendedProcesses(group).join(', ') || 'nothing'}`,
    ]),
  )
}

async function networkAcls(
  ec2: Ec2,
  instances: readonly Instance[],
  { isLab, runId, changed }: AwsScope,
): Promise<ResourceSnapshot> {
  const subnets = new Set([...subnetsOf(instances), ...(changed?.subnetIds ?? [])])
  const made = await (isLab ? listAcls(ec2) : listAcls(ec2, [runId], RUN_TAG_FILTER))
  const inUse = isLab ? made : await listAcls(ec2, [...subnets], 'association.subnet-id')
  return {
    NetworkAcl: Object.fromEntries(
      made.map(({ NetworkAclId }) => [NetworkAclId ?? '?', 'present']),
    ),
    Subnet: Object.fromEntries(
      inUse
        .flatMap(({ Associations = [], IsDefault = false }) =>
          Associations.map(({ SubnetId = '?', NetworkAclId = '?' }) => {
            return [SubnetId, `under ${NetworkAclId}${IsDefault ? ", the VPC's default" : ''}`]
          }),
        )
        .filter(([id = '']) => isLab || subnets.has(id)),
    ),
  }
}

async function disks(ec2: Ec2): Promise<ResourceSnapshot> {
  // A volume that is deleted with its instance is part of it. A replacement has its own.
  const volumes = (await ec2.listVolumes()).filter(
    ({ Attachments = [] }) => !Attachments.some((item) => item.DeleteOnTermination === true),
  )
  const snapshots = await ec2.listSnapshots()
  return {
    Volume: Object.fromEntries(
      volumes.map(({ VolumeId, State, Attachments = [] }) => [
        VolumeId ?? '?',
        State === 'deleting'
          ? LEAVING
          : [State, ...Attachments.map((item) => `${item.State} to ${item.InstanceId}`)].join(', '),
      ]),
    ),
    Snapshot: Object.fromEntries(snapshots.map((item) => [item.SnapshotId ?? '?', 'present'])),
  }
}

function zoneOf({ Placement }: Instance): string {
  return Placement?.AvailabilityZone ?? '?'
}
