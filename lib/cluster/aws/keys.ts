import type { AwsAccess } from '../../base/model/target.ts'
import { isMomentary } from '../../base/std/poll.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { isAwsError } from './ec2.ts'
import { whoAmI } from './identity.ts'

/** A KMS key that EC2 may not use for the credentials. */
export interface RefusedKey {
  readonly key: string
  /** The reason that KMS gives. */
  readonly why: string
}

/**
 * Finds the KMS keys that EC2 may not use for these credentials. EC2 checks this only after it has
 * accepted a call: an instance stops again, and a new volume disappears.
 *
 * EC2 needs `kms:CreateGrant`. A dry run asks KMS for this right, with a grant that allows only
 * DescribeKey: so the policies in manifests/access/ need not allow other grants outside of EC2.
 *
 * @param keys ARNs; keys that AWS manages are never refused
 */
export async function refusedKeys(
  access: AwsAccess,
  keys: readonly string[],
): Promise<RefusedKey[]> {
  return (await tryKeys(access, keys)).refused
}

/** The same, and also the customer-managed keys that EC2 may use. */
export async function tryKeys(
  access: AwsAccess,
  keys: readonly string[],
): Promise<{ readonly refused: RefusedKey[]; readonly allowed: string[] }> {
  const refused: RefusedKey[] = []
  const allowed: string[] = []
  if (keys.length === 0) return { refused, allowed }
  const [sdk, { arn }] = await Promise.all([import('@aws-sdk/client-kms'), whoAmI(access)])
  const client = await instrumented(new sdk.KMSClient(clientOptions(access)))
  try {
    for (const KeyId of new Set(keys)) {
      try {
        const { KeyMetadata } = await client.send(new sdk.DescribeKeyCommand({ KeyId }))
        if (KeyMetadata?.KeyManager === 'AWS') continue
        const grant = { GranteePrincipal: arn, Operations: ['DescribeKey' as const] }
        await client.send(new sdk.CreateGrantCommand({ KeyId, ...grant, DryRun: true }))
      } catch (error) {
        if (isAwsError(error, 'DryRunOperationException')) {
          allowed.push(KeyId)
          continue
        }
        if (!(error instanceof sdk.KMSServiceException) || isMomentary(error)) throw error
        refused.push({ key: KeyId, why: error.message.replace(/\.$/, '') || error.name })
      }
    }
    return { refused, allowed }
  } finally {
    client.destroy()
  }
}
