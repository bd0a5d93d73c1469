import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PACKAGE_ROOT } from '../../base/std/installation.ts'

/** The values of an account that the policies in manifests/access/ need. */
export interface PolicyPlace {
  /** AWS partition: `aws`, `aws-cn`, `aws-us-gov`; default `aws`. */
  readonly partition?: string
  readonly region: string
  /** Twelve digits. */
  readonly accountId: string
  readonly clusterName: string
  /** The VPC of the cluster's nodes. */
  readonly vpcId: string
  /** The namespace in which runs make their claims; `*` and `?` as in IAM. */
  readonly namespace: string
  /** The node groups that a run may take down; `*` and `?` as in IAM. Default: all of the cluster. */
  readonly nodeGroups?: readonly string[]
  /** The subnets that a run may cut off. Default: all of the VPC. */
  readonly subnetIds?: readonly string[]
}

const FOLDER = join(PACKAGE_ROOT, 'manifests/access')

/**
 * Fills in a policy from manifests/access/ for an account, as input for `aws iam put-role-policy`: the
 * policy of a run, of the role that ends faults if zonefall dies, or of the role that breaks volumes.
 */
export async function accessPolicy(
  place: PolicyPlace,
  file: 'iam-policy.json' | 'heal-policy.json' | 'fis-policy.json' = 'iam-policy.json',
): Promise<string> {
  const named: Readonly<Record<string, string>> = {
    REGION: place.region,
    ACCOUNT_ID: place.accountId,
    CLUSTER_NAME: place.clusterName,
    VPC_ID: place.vpcId,
    NAMESPACE: place.namespace,
  }
  const text = await readFile(join(FOLDER, file), 'utf8')
  return repeated(repeated(text, 'NODE_GROUP', place.nodeGroups), 'SUBNET_ID', place.subnetIds)
    .replaceAll('"arn:aws:', `"arn:${place.partition ?? 'aws'}:`)
    .replaceAll(/\b(REGION|ACCOUNT_ID|CLUSTER_NAME|VPC_ID|NAMESPACE)\b/g, (name) => {
      return named[name] ?? name
    })
}

/** Policies from manifests/access/, filled in. */
export interface Policies {
  /** For runs. */
  readonly run: string
  /** For the role that AWS uses to end a fault if zonefall dies. */
  readonly heal: string
  /** For the role that AWS FIS uses to break volumes. */
  readonly fis: string
}

export async function accessPolicies(place: PolicyPlace): Promise<Policies> {
  return {
    run: await accessPolicy(place),
    heal: await accessPolicy(place, 'heal-policy.json'),
    fis: await accessPolicy(place, 'fis-policy.json'),
  }
}

/** Repeats the item of a JSON list that has a name in it, for each value of this name. */
function repeated(text: string, name: string, values: readonly string[] = ['*']): string {
  return text.replaceAll(new RegExp(`"[^"]*\\b${name}\\b[^"]*"`, 'g'), (item) =>
    values.map((value) => item.replace(name, () => value)).join(', '),
  )
}

/** The AWS partition in an ARN: China and GovCloud have their own. */
export function partitionOf(arn: string): string {
  return /^arn:(aws[a-z-]*):/.exec(arn)?.[1] ?? 'aws'
}
