const NAMES = ['CredentialsProviderError', 'TokenProviderError', 'ProviderError']

/**
 * Whether the SDK found no credentials. It wraps the reason (an expired login, a command that
 * failed, no network) in an error that has only a text.
 */
export function isCredentialsError({ name }: Error): boolean {
  return NAMES.includes(name)
}
