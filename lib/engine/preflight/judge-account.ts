import { isCredentialsError } from '../../aws/credentials-error.ts'
import { ownFile } from '../../std/installation.ts'
import type { AccountFacts, ClusterFacts, Request } from './facts.ts'
import { plural } from './judge-scope.ts'
import type { Refusal } from './refusal.ts'

/** Whether the credentials belong to the nodes' account, and stay valid as long as the run. */
export function judgeAccount(
  { plannedMs, eksName }: Request,
  { target: { context, zones, legacy } }: Pick<ClusterFacts, 'target'>,
  { identity, instances, region, eks, caData }: AccountFacts,
  nowEpochMs: number,
): Refusal[] {
  const ids = zones.flatMap((zone) => zone.nodes.flatMap(({ instanceId }) => instanceId ?? []))
  const seen = new Set(instances.map(({ id }) => id))
  const strayed = (legacy?.instances ?? []).filter((id) => !seen.has(id) || ids.includes(id))
  const unseen = ids.filter((id) => !seen.has(id))
  const owners = [...new Set(instances.map(({ ownerId }) => ownerId))]
  const foreign = owners.filter((owner) => owner !== identity.account)
  const other =
    'AWS_PROFILE=NAME aws sts get-caller-identity shows whose a profile is; then run with that AWS_PROFILE.'
  return [
    ...(foreign.length === 0
      ? []
      : [
          {
            check: 'account',
            text: `The credentials belong to account ${identity.account} (${identity.arn}), but the nodes of context ${context} belong to account ${foreign.join(', ')}.`,
            todo: other,
          },
        ]),
    ...(unseen.length === 0
      ? []
      : [
          {
            check: 'account',
            text: `Account ${identity.account} has no ${plural('instance', unseen)} ${unseen.join(', ')} in ${region}, where nodes of context ${context} run.`,
            todo: other,
          },
        ]),
    ...(strayed.length === 0
      ? []
      : [
          {
            check: 'legacy ring',
            text: `The legacy ring in the settings names ${strayed.join(', ')}, but account ${identity.account} has no such ${plural('instance', strayed)} in ${region} outside the cluster.`,
            todo: 'Correct `legacy.instances` in zonefall.config.ts, or remove `legacy`.',
          },
        ]),
    ...(caData !== undefined &&
    eks?.cluster.certificateAuthority?.data !== undefined &&
    eks.cluster.certificateAuthority.data.trim() !== caData.trim()
      ? [
          {
            check: 'cluster',
            text: `The context ${context} does not lead to the EKS cluster ${eksName} of account ${identity.account}: their certificates differ.`,
            todo: `aws eks update-kubeconfig --region ${region} --name ${eksName} writes a context that does.`,
          },
        ]
      : []),
    ...judgeExpiry(identity, plannedMs, nowEpochMs),
  ]
}

function judgeExpiry(
  { expiresAt, isFixedSession, isAssumed }: AccountFacts['identity'],
  plannedMs: number,
  nowEpochMs: number,
): Refusal[] {
  if (!isFixedSession || expiresAt === undefined) return []
  const left = expiresAt.getTime() - nowEpochMs
  if (left >= plannedMs) return []
  if (isAssumed) {
    return [
      {
        check: 'credentials',
        text: `The AWS credentials are sure to last only ${inMinutes(left)}, and the run may take ${inMinutes(plannedMs)}: their role is assumed with keys of a session, and can't be assumed again once that has ended.`,
        todo: 'Assume the role from a profile that renews itself (aws configure sso).',
      },
    ]
  }
  return [
    {
      check: 'credentials',
      text: `The AWS credentials expire in ${inMinutes(left)}, nothing renews them, and the run may take ${inMinutes(plannedMs)}.`,
      todo: 'Use a profile that renews them (aws configure sso, role_arn), or get a longer session; --time-limit shortens the run.',
    },
  ]
}

function inMinutes(ms: number): string {
  const minutes = Math.max(0, Math.round(ms / 60_000))
  return `${minutes} ${minutes === 1 ? 'minute' : 'minutes'}`
}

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
  const of = profile === undefined ? '' : ` --profile ${profile}`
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
