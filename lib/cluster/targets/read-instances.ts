import type { Aws } from '../aws/aws.ts'
import { queriesFor } from '../aws/ec2.ts'
import { inPortions } from '../aws/portions.ts'
import { losesAddressAtStop } from '../aws/public-address.ts'
import { tagsOf } from '../aws/tags.ts'
import type { _InstanceType } from '@aws-sdk/client-ec2'

/** The limit for `InstanceTypes` in a DescribeInstanceTypes call. */
const MOST_TYPES = 100

/** Finds out which instances have local disks, which EC2 erases when they stop. */
export async function withInstanceStores(
  aws: Aws,
  instances: readonly InstanceFact[],
): Promise<InstanceFact[]> {
  const { client, sdk } = await aws.ec2()
  const types = [...new Set(instances.flatMap(({ type }) => type ?? []))]
  const storing = new Set<string | undefined>()
  for (const InstanceTypes of inPortions(types, MOST_TYPES)) {
    const query = new sdk.DescribeInstanceTypesCommand({ InstanceTypes })
    for (const found of (await client.send(query)).InstanceTypes ?? []) {
      if (found.InstanceStorageSupported) storing.add(found.InstanceType)
    }
  }
  return instances.map((one) => ({ ...one, hasInstanceStore: storing.has(one.type) }))
}

/** The facts about these instances, except those that the credentials can't see. */
export async function readInstances(aws: Aws, ids: readonly string[]): Promise<InstanceFact[]> {
  const { client, sdk } = await aws.ec2()
  const instances: InstanceFact[] = []
  for (const query of queriesFor('instance-id', ids)) {
    for await (const page of sdk.paginateDescribeInstances({ client }, query)) {
      for (const { OwnerId: ownerId = '', Instances = [] } of page.Reservations ?? []) {
        instances.push(
          ...Instances.map((one) => ({
            id: one.InstanceId ?? '',
            ownerId,
            tags: tagsOf(one),
            isSpot: one.InstanceLifecycle === 'spot',
            losesAddressAtStop: losesAddressAtStop(one),
            ...(one.InstanceType === undefined ? {} : { type: one.InstanceType }),
          })),
        )
      }
    }
  }
  return instances
}

/** An instance behind a node. */
export interface InstanceFact {
  readonly id: string
  readonly ownerId: string
  readonly tags: Readonly<Record<string, string>>
  readonly type?: _InstanceType
  readonly isSpot?: boolean
  /** Whether it may be without its public address after a stop and a start. */
  readonly losesAddressAtStop?: boolean
  /** Whether it has local disks, which EC2 erases when the instance stops. */
  readonly hasInstanceStore?: boolean
}
