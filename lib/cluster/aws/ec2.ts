import type { EC2Client, Filter, Instance, Snapshot, Volume } from '@aws-sdk/client-ec2'
import type { AwsAccess } from '../../base/model/target.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { textAt, valueAt } from '../../base/std/fields.ts'
import { isMomentary } from '../../base/std/poll.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { includeManagedResources } from './managed-resources.ts'
import { inPortions } from './portions.ts'

/** The part of EC2 that the harness's core uses; `client` and `sdk` are for everything else. */
export interface Ec2 {
  readonly client: EC2Client
  readonly sdk: typeof import('@aws-sdk/client-ec2')
  /** How old EC2's answers may be, at most. */
  readonly behindMs: number
  /**
   * All volumes that the credentials see, or those with one of the values: ids, unless `filter`
   * says otherwise.
   */
  listVolumes(values?: readonly string[], filter?: string): Promise<readonly Volume[]>
  /** All snapshots of the account itself. */
  listSnapshots(): Promise<readonly Snapshot[]>
  /** The same for instances. */
  listInstances(values?: readonly string[], filter?: string): Promise<readonly Instance[]>
  deleteVolume(id: string): Promise<void>
  /** Closes the connections. */
  close(): void
}

/**
 * Connects to EC2. Loads the SDK only now: it takes 0.3 s and 139 MB, which a run without EC2
 * should not pay. Without keys in `access`, the SDK's usual chain finds credentials.
 */
export async function connectEc2(access: AwsAccess): Promise<Ec2> {
  const sdk = await import('@aws-sdk/client-ec2')
  const client = await instrumented(new sdk.EC2Client(clientOptions(access)))
  includeManagedResources(client)

  const listVolumes: Ec2['listVolumes'] = async (values, filter = 'volume-id') => {
    const volumes: Volume[] = []
    for (const query of queriesFor(filter, values)) {
      for await (const page of sdk.paginateDescribeVolumes({ client, pageSize: 500 }, query)) {
        volumes.push(...(page.Volumes ?? []))
      }
    }
    return volumes
  }
  return {
    client,
    sdk,
    behindMs: access.answersBehindMs ?? BUDGETS.ec2Behind,
    listVolumes,
    listSnapshots: async () => {
      const snapshots: Snapshot[] = []
      const own = { OwnerIds: ['self'] }
      for await (const page of sdk.paginateDescribeSnapshots({ client, pageSize: 500 }, own)) {
        snapshots.push(...(page.Snapshots ?? []))
      }
      return snapshots
    },
    listInstances: async (values, filter = 'instance-id') => {
      const instances: Instance[] = []
      for (const query of queriesFor(filter, values)) {
        for await (const page of sdk.paginateDescribeInstances({ client, pageSize: 500 }, query)) {
          instances.push(...(page.Reservations ?? []).flatMap(({ Instances = [] }) => Instances))
        }
      }
      return instances
    },
    deleteVolume: async (id) => {
      try {
        await client.send(new sdk.DeleteVolumeCommand({ VolumeId: id }))
      } catch (error) {
        if (!isAwsError(error, 'InvalidVolume.NotFound')) throw error
      }
    },
    close: () => client.destroy(),
  }
}

/**
 * The queries that together find everything with one of the values; without values, everything. A
 * filter ignores ids that don't exist. Naming such ids directly would be an error.
 */
export function queriesFor(
  name: string,
  values: readonly string[] | undefined,
): readonly { readonly Filters?: Filter[] }[] {
  if (values === undefined) return [{}]
  return inPortions(values).map((Values) => ({ Filters: [{ Name: name, Values }] }))
}

/** Whether an error is AWS's answer with one of these codes. */
export function isAwsError(error: unknown, ...codes: readonly string[]): boolean {
  return error instanceof Error && codes.includes(error.name)
}

/**
 * Whether AWS has judged a request and turned it down, so that it would do so again. Throttling
 * doesn't count, and neither does an answer without a code of AWS, such as a proxy's.
 */
export function isAwsRefusal(error: unknown): error is Error {
  const isAboutRequest = valueAt(error, '$fault') === 'client'
  return isAboutRequest && textAt(error, 'Code') !== undefined && !isMomentary(error)
}
