import type { Ec2 } from './ec2.ts'
import { clusterNameIn, tagsOf } from './tags.ts'

const MANAGED_TAG = 'ebs.csi.aws.com/cluster'
const CLAIM_NAME_TAG = 'kubernetes.io/created-for/pvc/name'

/**
 * The tags that let a cluster's EBS CSI driver attach a volume that it didn't create.
 * AmazonEBSCSIDriverPolicyV2 demands the first, and AmazonEBSCSIDriverEKSClusterScopedPolicy the
 * second.
 *
 * @param eksCluster the cluster's name, if it has one
 */
export function driverTags(eksCluster: string | undefined): Record<string, string> {
  return {
    [MANAGED_TAG]: 'true',
    ...(eksCluster === undefined ? {} : { 'ebs.csi.aws.com/cluster-name': eksCluster }),
  }
}

/** Whether AmazonEBSCSIDriverPolicyV2 lets the driver attach a volume with these tags. */
export function mayDriverAttach(tags: Readonly<Record<string, string>>): boolean {
  return tags[MANAGED_TAG] === 'true' || tags[CLAIM_NAME_TAG] !== undefined
}

/** The name of the EKS cluster that these nodes belong to, from the tags of their instances. */
export async function readEksClusterName(
  ec2: Ec2,
  nodes: readonly { readonly instanceId?: string | undefined }[],
): Promise<string | undefined> {
  const instances = await ec2.listInstances(nodes.flatMap(({ instanceId }) => instanceId ?? []))
  return clusterNameIn(instances.map((one) => ({ tags: tagsOf(one) })))
}
