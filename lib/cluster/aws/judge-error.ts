import type { Refusal } from '../../base/model/refusal.ts'
import { ownFile } from '../../base/std/installation.ts'
import { isCredentialsError } from './credentials-error.ts'
import { shellWord } from '../../base/std/shell-word.ts'

/** Gives the credentials' role the rights that a run needs. */
export const ATTACH_POLICY = `An administrator of the account deploys zonefall-roles.yaml, which npx zonefall init writes. For a role of your own, see ${ownFile('manifests/access/README.md')}.`

/** Errors by which AWS reports that credentials are missing or have expired. */
const EXPIRED = /^(Expired|TokenRefreshRequired|RequestExpired|SSOTokenProvider)|expired/i

const UNKNOWN = [
  'AuthFailure',
  'InvalidClientTokenId',
  'SignatureDoesNotMatch',
  'UnrecognizedClientException',
  'InvalidAccessKeyId',
]

/**
 * The meaning of an error of AWS, and a remedy; undefined if it has nothing to do with credentials.
 */
export function judgeAwsError(error: unknown, profile: string | undefined): Refusal | undefined {
  if (!(error instanceof Error)) return undefined
  const { name, message } = error
  const of = profile === undefined ? '' : ` --profile ${shellWord(profile)}`
  const said = message.split('\n')[0] ?? name
  if (EXPIRED.test(name) || (isCredentialsError(error) && EXPIRED.test(message))) {
    return {
      check: 'credentials',
      text: `The AWS credentials have expired: ${trimmed(said)}.`,
      todo: `aws sso login${of}, or set new keys; aws sts get-caller-identity${of} then works.`,
    }
  }
  if (isCredentialsError(error)) {
    return {
      check: 'credentials',
      text: `There are no AWS credentials: ${trimmed(said)}.`,
      todo: `aws configure sso${of}, or set AWS_PROFILE; aws sts get-caller-identity then works.`,
    }
  }
  if (UNKNOWN.includes(name)) {
    return {
      check: 'credentials',
      text: `AWS does not accept the credentials: ${trimmed(said)}.`,
      todo: `aws sts get-caller-identity${of} should work first.`,
    }
  }
  if (/^(UnauthorizedOperation|AccessDenied)/.test(name)) {
    return {
      check: 'rights',
      text: `The AWS credentials may not do what a run needs: ${trimmed(said)}.`,
      todo: ATTACH_POLICY,
    }
  }
  return undefined
}

function trimmed(text: string): string {
  return text.replace(/\.$/, '')
}
