import type { AwsAccess } from '../../base/model/target.ts'
import { clientOptions, instrumented } from './client-options.ts'

/** The owner of the credentials, and their expiry. */
export interface CallerIdentity {
  readonly account: string
  readonly arn: string
  /**
   * Absent for credentials that last, and if nobody says how long they last. If a role was assumed
   * with keys of a session, this is the end of that session or, if that is unknown, of the role's
   * credentials.
   */
  readonly expiresAt?: Date
  /**
   * Whether these credentials, or those that a role was assumed with, are keys of a session.
   * Nothing renews such keys.
   */
  readonly isFixedSession: boolean
  /** Whether the credentials belong to a role that the profile has assumed. */
  readonly isAssumed?: boolean
  /** How far AWS's clock is ahead of this machine's. */
  readonly clockOffsetMs?: number
}

/**
 * Sources of keys that the SDK can't replace: variables, a profile's own lines, an SSO portal
 * without a session that refreshes. Source: `@aws-sdk/types`, feature-ids.d.ts.
 */
const FIXED_SOURCES = [
  'CREDENTIALS_CODE',
  'CREDENTIALS_ENV_VARS',
  'CREDENTIALS_PROFILE',
  'CREDENTIALS_PROFILE_SSO_LEGACY',
  'CREDENTIALS_SSO_LEGACY',
] as const

/**
 * If one of these is among the sources too, those keys are only a step to credentials that are
 * fetched again when they expire.
 */
const FETCHED_SOURCES = [
  'CREDENTIALS_STS_ASSUME_ROLE',
  'CREDENTIALS_STS_ASSUME_ROLE_WEB_ID',
  'CREDENTIALS_HTTP',
  'CREDENTIALS_IMDS',
  'CREDENTIALS_PROCESS',
] as const

/**
 * Asks STS who the credentials belong to, and the chain that found them how long they last.
 *
 * @throws the SDK's error when there are no credentials, or they are refused
 */
export async function whoAmI(access: AwsAccess): Promise<CallerIdentity> {
  const sdk = await import('@aws-sdk/client-sts')
  const options = clientOptions(access)
  const assume = sdk.getDefaultRoleAssumer(options)
  // A role's credentials don't show what the role was assumed with. So the chain assumes roles by
  // the function below, which notes that.
  const assumedWith: Credentials[] = []
  const roleAssumer: typeof assume = (source, role) => {
    assumedWith.push(source)
    return assume(source, role)
  }
  const chained = { ...options, roleAssumer }
  const client = await instrumented(new sdk.STSClient(chained))
  try {
    // The call comes first, because it marks the errors of the chain too.
    const { Account = '', Arn = '' } = await client.send(new sdk.GetCallerIdentityCommand({}))
    const credentials: Credentials = await client.config.credentials()
    const session = [credentials, ...assumedWith].find((one) => isOfFixedSession(one))
    const expiresAt = session?.expiration ?? credentials.expiration
    return {
      account: Account,
      arn: Arn,
      ...(expiresAt === undefined ? {} : { expiresAt }),
      isFixedSession: session !== undefined,
      isAssumed: assumedWith.length > 0,
      clockOffsetMs: client.config.systemClockOffset,
    }
  } finally {
    client.destroy()
  }
}

/** The fields that matter here of the credentials that the SDK's chain finds. */
interface Credentials {
  readonly sessionToken?: string | undefined
  readonly expiration?: Date | undefined
  /** Names of features: see `FIXED_SOURCES`. */
  readonly $source?: object
}

function isOfFixedSession({ sessionToken, $source = {} }: Credentials): boolean {
  return sessionToken !== undefined && isFixed(Object.keys($source))
}

/** Whether credentials from these sources can't be renewed. */
export function isFixed(sources: readonly string[]): boolean {
  return (
    FIXED_SOURCES.some((source) => sources.includes(source)) &&
    !FETCHED_SOURCES.some((source) => sources.includes(source))
  )
}
