import type { NetworkAcl, NetworkInterface } from '@aws-sdk/client-ec2'
import { CleanupError } from '../../base/model/errors.ts'
import { type Ec2, isAwsError, queriesFor } from './ec2.ts'
import { untilSettled } from './settled.ts'
import { awsTags, tagOf, TOKEN_TAG } from './tags.ts'
import { wasRepeated } from './retry-strategy.ts'

/** A subnet's one association with an ACL. */
export interface AclAssociation {
  readonly associationId: string
  readonly aclId: string
  readonly vpcId: string
  /** The ACL's token, if it has one. */
  readonly token?: string
  /** Set if the ACL lets any traffic pass. */
  readonly allows?: true
}

/** The ACL that a subnet has now; undefined if the subnet doesn't exist. */
export async function readAssociation(
  ec2: Ec2,
  subnetId: string,
): Promise<AclAssociation | undefined> {
  for (const acl of await listAcls(ec2, [subnetId], 'association.subnet-id')) {
    const found = acl.Associations?.find((item) => item.SubnetId === subnetId)
    const { NetworkAclAssociationId: associationId, NetworkAclId: aclId } = found ?? {}
    if (associationId === undefined || aclId === undefined) continue
    const token = tagOf(acl, TOKEN_TAG)
    return {
      associationId,
      aclId,
      vpcId: acl.VpcId ?? '',
      ...(token === undefined ? {} : { token }),
      ...(acl.Entries?.some(({ RuleAction }) => RuleAction === 'allow') && { allows: true }),
    }
  }
  return undefined
}

/** Makes an ACL. Like every new ACL, it denies everything both ways. @returns its id */
export async function createDenyAllAcl(
  { client, sdk }: Ec2,
  vpcId: string,
  token: string,
  tags: Readonly<Record<string, string>>,
): Promise<string> {
  const { NetworkAcl: made } = await client.send(
    new sdk.CreateNetworkAclCommand({
      VpcId: vpcId,
      ClientToken: token,
      TagSpecifications: [
        {
          ResourceType: 'network-acl',
          Tags: awsTags({ ...tags, [TOKEN_TAG]: token }),
        },
      ],
    }),
  )
  if (made?.NetworkAclId === undefined) throw new Error('CreateNetworkAcl answered without an id.')
  return made.NetworkAclId
}

/**
 * Gives a subnet another ACL, if its present one is the one to be replaced. If EC2 doesn't find an
 * association or an ACL, the read or the call was behind: both are repeated.
 *
 * @returns the subnet's ACL if it is a different one, which is then left; `none` without a subnet
 * @throws WaitTimeoutError while EC2 finds no such association or ACL
 */
export async function replaceAcl(
  ec2: Ec2,
  subnetId: string,
  aclId: string,
  isReplaced: (now: AclAssociation) => boolean,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const { client, sdk } = ec2
  let seen = 'none'
  let mayBeMade = false
  const done = await untilSettled(
    ec2,
    `subnet ${subnetId} to be seen with the network ACL to replace`,
    async () => {
      const now = await readAssociation(ec2, subnetId)
      seen = now?.aclId ?? 'none'
      if (mayBeMade && seen === aclId) return true
      if (!now || !isReplaced(now)) return undefined
      try {
        return await client.send(
          new sdk.ReplaceNetworkAclAssociationCommand({
            AssociationId: now.associationId,
            NetworkAclId: aclId,
          }),
        )
      } catch (error) {
        if (!NOT_FOUND.some((code) => isAwsError(error, code))) throw error
        mayBeMade ||= wasRepeated(error)
        return undefined
      }
    },
    signal,
  )
  return done ? undefined : seen
}

const NOT_FOUND = ['InvalidAssociationID.NotFound', 'InvalidNetworkAclID.NotFound']

/**
 * Puts `aclId` back on a subnet, if the subnet's present ACL is the one with the token. If `aclId`
 * is gone, the subnet gets the VPC's default ACL, like every subnet to which nobody gave another.
 *
 * @returns the default ACL, if the subnet got it
 * @throws CleanupError when the subnet keeps the ACL with the token
 */
export async function restoreAcl(
  ec2: Ec2,
  subnetId: string,
  aclId: string,
  token: string,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const isCut = (now: AclAssociation): boolean => now.token === token
  const replace = async (by: string): Promise<boolean> =>
    (await replaceAcl(ec2, subnetId, by, isCut, signal)) === undefined
  if (await replace(aclId)) return undefined
  const left = await readAssociation(ec2, subnetId)
  // Somebody gave the subnet another ACL meanwhile; it stays.
  if (!left || !isCut(left)) return undefined
  const all = await listAcls(ec2, [left.vpcId], 'vpc-id')
  const substitute = all.find(({ IsDefault }) => IsDefault)?.NetworkAclId
  if (substitute !== undefined && (await replace(substitute))) return substitute
  throw new CleanupError(
    `Subnet ${subnetId} still has the network ACL ${left.aclId}, which denies everything: EC2 finds neither ${aclId}, which it had before, nor a default one.`,
  )
}

/**
 * Deletes the ACL with a token, if there is one.
 *
 * @throws EC2's DependencyViolation while a subnet has it
 */
export async function deleteAcl(ec2: Ec2, token: string, signal?: AbortSignal): Promise<void> {
  const { client, sdk } = ec2
  let inUse: unknown
  const done = await untilSettled(
    ec2,
    `a network ACL with the token ${token} to show`,
    async () => {
      const [acl] = await listAcls(ec2, [token], `tag:${TOKEN_TAG}`)
      if (!acl) return undefined
      try {
        return await client.send(
          new sdk.DeleteNetworkAclCommand({ NetworkAclId: acl.NetworkAclId }),
        )
      } catch (error) {
        inUse = isAwsError(error, 'DependencyViolation') ? error : undefined
        // An earlier undo deleted it, or EC2 doesn't show it yet.
        if (!inUse && !isAwsError(error, 'InvalidNetworkAclID.NotFound')) throw error
        return undefined
      }
    },
    signal,
  )
  if (!done && inUse instanceof Error) throw inUse
}

/** All ACLs that the credentials see, or those with one of the values in a filter. */
export async function listAcls(
  { client, sdk }: Ec2,
  values?: readonly string[],
  filter = 'network-acl-id',
): Promise<readonly NetworkAcl[]> {
  const acls: NetworkAcl[] = []
  for (const query of queriesFor(filter, values)) {
    for await (const page of sdk.paginateDescribeNetworkAcls({ client }, query)) {
      acls.push(...(page.NetworkAcls ?? []))
    }
  }
  return acls
}

/** The network interfaces in a subnet, of nodes and of everything else there. */
export async function interfacesIn(
  { client, sdk }: Ec2,
  subnetId: string,
): Promise<readonly NetworkInterface[]> {
  const found: NetworkInterface[] = []
  const filter = { Filters: [{ Name: 'subnet-id', Values: [subnetId] }] }
  for await (const page of sdk.paginateDescribeNetworkInterfaces({ client }, filter)) {
    found.push(...(page.NetworkInterfaces ?? []))
  }
  return found
}
