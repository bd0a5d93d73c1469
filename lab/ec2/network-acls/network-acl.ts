import { ApiError } from '../api-error.ts'
import type { BaseContext } from '../base-context.ts'
import type { Subnet } from '../network/vpc.ts'

export interface AclEntry {
  readonly ruleNumber: number
  /** The protocol's number; `-1` means every protocol. */
  readonly protocol: string
  readonly action: 'allow' | 'deny'
  readonly egress: boolean
  readonly cidr: string
  /** Destination ports, only for TCP and UDP. */
  readonly ports: { readonly from: number; readonly to: number } | undefined
  /** -1 means every type, or every code. */
  readonly icmp: { readonly type: number; readonly code: number } | undefined
}

export interface NetworkAcl {
  readonly id: string
  readonly sequence: number
  /** True for the VPC's default ACL, which subnets have until they get another one. */
  readonly isDefault: boolean
  readonly tags: Map<string, string>
  /** Entries in no particular order, without the implied last rule. */
  entries: readonly AclEntry[]
}

/**
 * The association of a subnet with its ACL. A subnet always has exactly one. If it gets another
 * ACL, the association gets a new id.
 */
export interface AclAssociation {
  readonly id: string
  readonly subnetId: string
  readonly aclId: string
}

/** The part of the context with the network ACLs. */
export interface AclContext extends BaseContext {
  readonly networkAcls: Map<string, NetworkAcl>
  /** Associations of subnets with ACLs, by the subnet's id. */
  readonly aclAssociations: Map<string, AclAssociation>
}

/**
 * Number of the last rule of each direction, which EC2 shows as `*`. It denies all packets that
 * match no other rule, and can't be changed.
 */
export const LAST_RULE_NUMBER = 32_767

export function createAcl(
  context: Pick<AclContext, 'newId' | 'nextSequence'>,
  isDefault: boolean,
  tags: ReadonlyMap<string, string> = new Map(),
): NetworkAcl {
  const allowAll = { ruleNumber: 100, protocol: '-1', action: 'allow', cidr: '0.0.0.0/0' } as const
  const entries = [false, true].map((egress): AclEntry => ({
    ...allowAll,
    egress,
    ports: undefined,
    icmp: undefined,
  }))
  return {
    id: context.newId('acl'),
    sequence: context.nextSequence(),
    isDefault,
    tags: new Map(tags),
    entries: isDefault ? entries : [],
  }
}

export const associate = (
  context: Pick<AclContext, 'newId'>,
  subnet: Subnet,
  acl: NetworkAcl,
): AclAssociation => ({ id: context.newId('aclassoc'), subnetId: subnet.id, aclId: acl.id })

/** Throws InvalidNetworkAclID.NotFound. */
export function findAcl(context: AclContext, id: string): NetworkAcl {
  const acl = context.networkAcls.get(id)
  if (acl !== undefined) return acl
  const words = `The networkAcl ID '${id}' does not exist`
  throw new ApiError('InvalidNetworkAclID.NotFound', words)
}

/** Throws InvalidAssociationID.NotFound, also if the association was replaced. */
export function findAssociation(context: AclContext, id: string): AclAssociation {
  for (const association of context.aclAssociations.values()) {
    if (association.id === id) return association
  }
  const words = `The association ID '${id}' does not exist`
  throw new ApiError('InvalidAssociationID.NotFound', words)
}

export const associationsOf = (context: AclContext, acl: NetworkAcl): readonly AclAssociation[] =>
  [...context.aclAssociations.values()].filter(({ aclId }) => aclId === acl.id)

/** The rules of one direction in the order in which they are tried, without the last one. */
export const rulesOf = (acl: NetworkAcl, egress: boolean): readonly AclEntry[] =>
  acl.entries.filter((entry) => entry.egress === egress).sort((a, b) => a.ruleNumber - b.ruleNumber)
