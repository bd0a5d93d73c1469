import type { CreateScheduleCommandInput, SchedulerClient } from '@aws-sdk/client-scheduler'
import type { AwsAccess } from '../../base/model/target.ts'
import { partitionOf } from './access-policy.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { isAwsError } from './ec2.ts'
import { type CallerIdentity, whoAmI } from './identity.ts'
import { HEAL_ROLE } from './service-role.ts'

/** A call that AWS makes at a later time. */
export interface ScheduledCall {
  /** Its name in a universal target: `ec2:startInstances`. */
  readonly call: `${string}:${string}`
  /** Its parameters, with the names from the API. */
  readonly input: Readonly<Record<string, unknown>>
}

/** Schedules in EventBridge Scheduler that make one call and are then deleted. */
export interface Scheduler {
  readonly client: SchedulerClient
  /** Schedules a call. It happens within one minute after `atEpochMs`, rounded up to a whole minute. */
  create(name: string, call: ScheduledCall, atEpochMs: number): Promise<void>
  /** Changes the time of a schedule. @returns false if the schedule doesn't exist, or no longer */
  postpone(name: string, call: ScheduledCall, atEpochMs: number): Promise<boolean>
  /** Deletes a schedule, if it exists. */
  remove(name: string): Promise<void>
  close(): void
}

/** Connects to EventBridge Scheduler. Loads its SDK only now. */
export async function connectScheduler(access: AwsAccess): Promise<Scheduler> {
  const sdk = await import('@aws-sdk/client-scheduler')
  const client = await instrumented(new sdk.SchedulerClient(clientOptions(access)))
  let identity: CallerIdentity | undefined
  const requestFor = async (
    name: string,
    { call, input }: ScheduledCall,
    atEpochMs: number,
  ): Promise<CreateScheduleCommandInput> => {
    if (!identity) {
      identity = await whoAmI(access)
      // AWS runs a schedule by its own clock. From here on, each answer updates the offset.
      client.config.systemClockOffset = identity.clockOffsetMs ?? 0
    }
    const partition = partitionOf(identity.arn)
    return {
      Name: name,
      ScheduleExpression: `at(${wholeMinute(atEpochMs + client.config.systemClockOffset)})`,
      FlexibleTimeWindow: { Mode: 'OFF' },
      ActionAfterCompletion: 'DELETE',
      Target: {
        Arn: `arn:${partition}:scheduler:::aws-sdk:${call}`,
        RoleArn: `arn:${partition}:iam::${identity.account}:role/${HEAL_ROLE.name}`,
        Input: JSON.stringify(input),
      },
    }
  }
  return {
    client,
    create: async (...schedule) => {
      await client.send(new sdk.CreateScheduleCommand(await requestFor(...schedule)))
    },
    postpone: async (...schedule) => {
      const request = await requestFor(...schedule)
      return isThere(client.send(new sdk.UpdateScheduleCommand(request)))
    },
    remove: async (name) => {
      await isThere(client.send(new sdk.DeleteScheduleCommand({ Name: name })))
    },
    close: () => client.destroy(),
  }
}

/** `2026-01-02T03:05:00`, in UTC. */
function wholeMinute(epochMs: number): string {
  return new Date(Math.ceil(epochMs / 60_000) * 60_000).toISOString().slice(0, 19)
}

/** False if the schedule of a call doesn't exist. */
async function isThere(call: Promise<unknown>): Promise<boolean> {
  try {
    await call
    return true
  } catch (error) {
    if (!isAwsError(error, 'ResourceNotFoundException')) throw error
    return false
  }
}
