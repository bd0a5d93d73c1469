import type { AutoScalingGroup } from '@aws-sdk/client-auto-scaling'
import type { Instance, Volume } from '@aws-sdk/client-ec2'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import { GROUP_TAG } from './auto-scaling.ts'
import type { Aws } from './aws.ts'
import { tagOf } from './tags.ts'

/** What AWS says about a run's machines. Each part may fail by itself. */
export interface AwsView {
  readonly instances: Promise<readonly Instance[]>
  readonly volumes: Promise<readonly Volume[]>
  readonly groups: Promise<readonly AutoScalingGroup[]>
}

export interface ViewScope {
  readonly runId: string
  /** The nodes in scope when the run began. */
  readonly instanceIds: readonly string[]
  /** The database's volumes, which may be attached to nothing. */
  readonly volumeIds: Promise<readonly string[]>
}

/** Describes the nodes in scope, the other members of their groups, and what the run has launched. */
export function readAwsView(aws: Aws, scope: ViewScope): AwsView {
  const instances = readInstances(aws, scope)
  return {
    instances,
    volumes: readVolumes(aws, instances, scope),
    groups: instances.then(async (found) => (await aws.autoScaling()).listGroups(groupsOf(found))),
  }
}

async function readInstances(aws: Aws, { runId, instanceIds }: ViewScope): Promise<Instance[]> {
  const ec2 = await aws.ec2()
  const nodes = await ec2.listInstances(instanceIds)
  // Unlike a group's list of members, its tag also finds a replacement that ended at its launch.
  const others = await Promise.all([
    ec2.listInstances(groupsOf(nodes), `tag:${GROUP_TAG}`),
    ec2.listInstances([runId], `tag:${RUN_LABEL}`),
  ])
  return [...new Map([...nodes, ...others.flat()].map((one) => [one.InstanceId, one])).values()]
}

async function readVolumes(
  aws: Aws,
  instances: AwsView['instances'],
  { volumeIds }: ViewScope,
): Promise<readonly Volume[]> {
  const attached = (await instances.catch(() => []))
    .flatMap(({ BlockDeviceMappings = [] }) => BlockDeviceMappings)
    .flatMap(({ Ebs }) => Ebs?.VolumeId ?? [])
  return (await aws.ec2()).listVolumes([...new Set([...(await volumeIds), ...attached])])
}

function groupsOf(instances: readonly Instance[]): string[] {
  return [...new Set(instances.flatMap((instance) => tagOf(instance, GROUP_TAG) ?? []))]
}
