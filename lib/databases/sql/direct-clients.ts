import type { PreparedClients } from '../../runner/scenario/zone-test/tested-database.ts'
import { LATEST_SHARE, LOAD_SCHEMA_NAME } from './load-schema.ts'

/**
 * The defaults of the fixtures `mysql` and `postgresql`, which hold unless clients use a proxy or a
 * second port. Half of the reads go to servers that may lag, and no client caches an address.
 */
export function withDirectDefaults(
  prepared: PreparedClients,
  readsFrom: string | undefined,
): PreparedClients {
  const named = {
    ...prepared,
    needsSetUp: true,
    access: { ...prepared.access, dataName: LOAD_SCHEMA_NAME },
  } as const
  const { application, ...access } = named.access
  if (application && (application.isProxied || application.readPort !== access.port)) return named
  if (readsFrom === undefined || access.readsFrom !== undefined) return { ...named, access }
  const addresses = { ...prepared.addresses, reads: readsFrom }
  return { ...named, access: { ...access, readsFrom }, addresses, latestShare: LATEST_SHARE }
}
