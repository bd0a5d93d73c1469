import { accessPolicies, partitionOf, type Policies } from '../../cluster/aws/access-policy.ts'
import { Aws } from '../../cluster/aws/aws.ts'
import { whoAmI } from '../../cluster/aws/identity.ts'
import { subnetsOf } from '../../cluster/aws/instances.ts'
import { clusterNameIn, tagOf, tagsOf } from '../../cluster/aws/tags.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { AwsAccess } from '../../base/model/target.ts'

/** The namespaces that runs create; see `openNewRun`. */
const NAMESPACES = 'zonefall-*'

/** The tag in which EKS names the node group of an instance. */
const GROUP_NAME_TAG = 'eks:nodegroup-name'

/** A cluster's place in AWS, and the policies for it. */
export interface AccountSetup {
  readonly accountId: string
  readonly region: string
  readonly clusterName: string
  readonly callerArn: string
  /** The caller's profile, if one is named. */
  readonly profile: string | undefined
  readonly policies: Policies
}

/**
 * The IAM policies for the cluster with these nodes, in the AWS partition of the credentials.
 *
 * @throws the SDK's errors; PreflightError when there is no node that tells the VPC and the cluster
 */
export async function policyFor(
  access: AwsAccess,
  instanceIds: readonly string[],
  named: string | undefined,
  namespace: string = NAMESPACES,
): Promise<AccountSetup> {
  const { account, arn } = await whoAmI(access)
  const aws = new Aws(access)
  try {
    const instances = await (await aws.ec2()).listInstances(instanceIds)
    const [instance] = instances
    const clusterName = named ?? clusterNameIn(instance ? [{ tags: tagsOf(instance) }] : [])
    if (instance?.VpcId === undefined || clusterName === undefined) {
      throw new PreflightError('the nodes do not say which VPC and cluster they belong to')
    }
    const nodeGroups = [
      ...new Set(instances.flatMap((one) => tagOf(one, GROUP_NAME_TAG) ?? [])),
    ].toSorted()
    const place = {
      partition: partitionOf(arn),
      region: access.region,
      accountId: account,
      clusterName,
      vpcId: instance.VpcId,
      namespace,
      subnetIds: subnetsOf(instances).toSorted(),
      // Only groups that EKS manages have this tag. The policy doesn't limit others.
      ...(nodeGroups.length === 0 ? {} : { nodeGroups }),
    }
    const { region, profile } = access
    const policies = await accessPolicies(place)
    return { accountId: account, region, clusterName, callerArn: arn, profile, policies }
  } finally {
    await aws.close()
  }
}
