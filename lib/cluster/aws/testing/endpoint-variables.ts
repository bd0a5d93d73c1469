/** The services that zonefall calls, as the SDK spells them in its variables. */
const SERVICES = [
  'ARC_ZONAL_SHIFT',
  'AUTO_SCALING',
  'EC2',
  'EKS',
  'FIS',
  'IAM',
  'KMS',
  'SCHEDULER',
  'STS',
] as const

/**
 * Environment variables that send every call of the SDK to a test's server, whatever the caller's
 * environment says.
 *
 * @param endpoint one for all services, or one for each by its name
 */
export function endpointVariables(
  endpoint: string | ((service: string) => string),
): Record<string, string> {
  const of = (service: string): string =>
    typeof endpoint === 'string' ? endpoint : endpoint(service.toLowerCase().replace('_', ''))
  return {
    AWS_ENDPOINT_URL: of('other'),
    ...Object.fromEntries(SERVICES.map((name) => [`AWS_ENDPOINT_URL_${name}`, of(name)])),
    AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'false',
    AWS_EC2_METADATA_DISABLED: 'true',
    // A profile would take precedence over the test's keys.
    AWS_PROFILE: '',
  }
}
