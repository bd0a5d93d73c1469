import { refusedKeys } from '../cluster/aws/keys.ts'
import type { AwsAccess } from '../base/model/target.ts'
import { ownFile } from '../base/std/installation.ts'
import type { SourceNode } from './facts.ts'
import { type Finding, refuse } from './judge.ts'

/** Checks that EC2 can make volumes from copies of encrypted ones. */
export async function judgeKeys(
  access: AwsAccess,
  source: readonly Pick<SourceNode, 'volume'>[],
): Promise<Finding[]> {
  const keys = source.flatMap(({ volume }) => volume?.kmsKeyId ?? [])
  return (await refusedKeys(access, keys)).map(({ key, why }) =>
    refuse(
      'kms-key',
      `EC2 can't make volumes with the KMS key ${key} for you: ${why}.`,
      `Attach ${ownFile('manifests/access/iam-policy-migrate.json')}. If you have it, ask the owner of the key to allow kms:CreateGrant in its policy.`,
    ),
  )
}
