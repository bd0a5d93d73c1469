/** A setting of cassandra.yaml that keeps strangers out. */
interface Protection {
  readonly name: string
  /** The value with which it protects nothing. It is also the default, unless there is another. */
  readonly off: string
  readonly byDefault?: string
  /** The protection without which it has no effect. */
  readonly needs?: string
}

export const AUTHENTICATOR = 'authenticator'
export const CLIENT_TLS = 'client_encryption_options.enabled'
export const SERVER_TLS = 'server_encryption_options.internode_encryption'

export const PROTECTIONS: readonly Protection[] = [
  { name: AUTHENTICATOR, off: 'AllowAllAuthenticator' },
  { name: 'authorizer', off: 'AllowAllAuthorizer' },
  { name: 'network_authorizer', off: 'AllowAllNetworkAuthorizer' },
  { name: CLIENT_TLS, off: 'false' },
  {
    name: 'client_encryption_options.optional',
    off: 'true',
    byDefault: 'false',
    needs: CLIENT_TLS,
  },
  { name: 'client_encryption_options.require_client_auth', off: 'false', needs: CLIENT_TLS },
  { name: SERVER_TLS, off: 'none' },
  { name: 'server_encryption_options.require_client_auth', off: 'false', needs: SERVER_TLS },
]

/** A class may be named with or without its package. */
export function withoutPackage(name: string): string {
  return name.replace(/^org\.apache\.cassandra\.\w+\./, '')
}

/** The values of the protections that are switched on. */
export function protectionsOf(read: (name: string) => string | undefined): Record<string, string> {
  const on: Record<string, string> = {}
  for (const { name, off, byDefault = off, needs } of PROTECTIONS) {
    const value = withoutPackage(read(`${name}.class_name`) ?? read(name) ?? byDefault)
    if (value !== off && (needs === undefined || needs in on)) on[name] = value
  }
  return on
}

/** Whether the value `now` gives up a protection that had the value `before`. */
export function isWeaker(name: string, before: string, now: string | undefined): boolean {
  const isOff = PROTECTIONS.some((one) => one.name === name && one.off === now)
  return now === undefined || isOff || (before === 'all' && now !== 'all')
}
