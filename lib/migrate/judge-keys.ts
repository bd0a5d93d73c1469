import { tryKeys } from '../cluster/aws/keys.ts'
import type { AwsAccess } from '../base/model/target.ts'
import { ownFile } from '../base/std/installation.ts'
import type { SourceNode } from './facts.ts'
import { type Finding, refuse } from './finding.ts'

/** Checks that EC2 can make volumes from copies of encrypted ones, and names the keys that the EBS driver needs. */
export async function judgeKeys(
  access: AwsAccess,
  source: readonly Pick<SourceNode, 'volume'>[],
): Promise<Finding[]> {
  const keys = source.flatMap(({ volume }) => volume?.kmsKeyId ?? [])
  const { refused, allowed } = await tryKeys(access, keys)
  const refusals = refused.map(({ key, why }) =>
    refuse(
      'kms-key',
      `EC2 can't make volumes with the KMS key ${key} for you: ${why}.`,
      `Attach ${ownFile('manifests/access/iam-policy-migrate.json')}. If you have it, ask the owner of the key to allow kms:CreateGrant in its policy.`,
    ),
  )
  const warnings = allowed.map((key): Finding => ({
    id: 'driver-kms-key',
    text: `The copies are encrypted with the KMS key ${key}, and zonefall can't tell whether the EBS driver may use it. If it may not, the pods never start.`,
    todo: "AWS's policies for the driver allow no such key. Before the migration, allow the driver's role kms:CreateGrant, kms:Decrypt and kms:GenerateDataKeyWithoutPlaintext on it.",
    severity: 'warn',
  }))
  return [...refusals, ...warnings]
}
