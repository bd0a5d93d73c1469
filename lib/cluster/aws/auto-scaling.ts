import type { AutoScalingClient, AutoScalingGroup } from '@aws-sdk/client-auto-scaling'
import type { AwsAccess } from '../../base/model/target.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { inPortions } from './portions.ts'

/** Tag that an instance of an Auto Scaling group carries. */
export const GROUP_TAG = 'aws:autoscaling:groupName'

/**
 * Processes with which a group would terminate, replace or move the instances that a fault takes
 * away. Suspending Launch alone is not enough: a group that can't launch still terminates.
 */
export const REPLACING_PROCESSES = [
  'HealthCheck',
  'ReplaceUnhealthy',
  'AZRebalance',
  'Launch',
  'Terminate',
] as const

/** Auto Scaling takes no more names in one call. */
const MOST_NAMES = 50

/** The part of Auto Scaling that faults use. */
export interface AutoScaling {
  readonly client: AutoScalingClient
  /** The group; undefined when there is none of that name. */
  findGroup(name: string): Promise<AutoScalingGroup | undefined>
  /** All groups that the credentials see, or those of these names. */
  listGroups(names?: readonly string[]): Promise<readonly AutoScalingGroup[]>
  suspend(group: string, processes: readonly string[]): Promise<void>
  resume(group: string, processes: readonly string[]): Promise<void>
  /** Marks an instance as healthy in its group; an instance without a group is left alone. */
  setHealthy(instanceId: string): Promise<void>
  close(): void
}

/** Connects to Auto Scaling. Loads its SDK only now. */
export async function connectAutoScaling(access: AwsAccess): Promise<AutoScaling> {
  const sdk = await import('@aws-sdk/client-auto-scaling')
  const client = await instrumented(new sdk.AutoScalingClient(clientOptions(access)))
  const listGroups: AutoScaling['listGroups'] = async (names) => {
    const groups: AutoScalingGroup[] = []
    const queries =
      names === undefined
        ? [{}]
        : inPortions(names, MOST_NAMES).map((AutoScalingGroupNames) => ({ AutoScalingGroupNames }))
    for (const query of queries) {
      for await (const page of sdk.paginateDescribeAutoScalingGroups({ client }, query)) {
        groups.push(...(page.AutoScalingGroups ?? []))
      }
    }
    return groups
  }
  return {
    client,
    findGroup: async (name) => (await listGroups([name]))[0],
    listGroups,
    suspend: async (group, processes) => {
      await client.send(
        new sdk.SuspendProcessesCommand({
          AutoScalingGroupName: group,
          ScalingProcesses: [...processes],
        }),
      )
    },
    resume: async (group, processes) => {
      await client.send(
        new sdk.ResumeProcessesCommand({
          AutoScalingGroupName: group,
          ScalingProcesses: [...processes],
        }),
      )
    },
    setHealthy: async (instanceId) => {
      await client.send(
        new sdk.SetInstanceHealthCommand({
          InstanceId: instanceId,
          HealthStatus: 'Healthy',
          ShouldRespectGracePeriod: false,
        }),
      )
    },
    close: () => client.destroy(),
  }
}

/** Names of the processes that are suspended now. */
export function suspendedProcesses(group: AutoScalingGroup): string[] {
  return (group.SuspendedProcesses ?? []).flatMap(({ ProcessName }) => ProcessName ?? []).toSorted()
}

/** The group's instances in a zone that are in service. */
export function inServiceIn(group: AutoScalingGroup, zone: string): string[] {
  return (group.Instances ?? [])
    .filter((item) => item.AvailabilityZone === zone && item.LifecycleState === 'InService')
    .flatMap(({ InstanceId }) => InstanceId ?? [])
}
