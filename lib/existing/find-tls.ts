import type { DatabaseAccess } from '../model/database-access.ts'
import { fullName } from './candidates.ts'
import { literal, needsSetting } from './choices.ts'
import { requireKeys, type Search } from './search.ts'

const ON = String.raw`["']?\s*[=: ]\s*["']?(yes|true|on|1)\b`

/** Settings with which a server takes only encrypted connections. */
const REQUIRED = new RegExp(
  [
    `((REDIS|VALKEY)_TLS_ENABLED|CLIENT_ENCRYPTION|require.secure.transport)${ON}`,
    String.raw`client_encryption_options\W+enabled${ON}`,
    String.raw`tls-port\W+[1-9]|mode\W+require(TLS|SSL)|listen.client.urls\W+https`,
  ].join('|'),
  'i',
)
/** Settings with which it takes both kinds. */
const OFFERED = new RegExp(String.raw`(ENABLE_TLS|\bssl)${ON}|mode\W+prefer(TLS|SSL)`, 'i')
const NEEDS_CERTIFICATE = new RegExp(
  `(tls.auth.clients|(?<!peer.)client.cert.auth)${ON}|client_encryption_options[^]{0,300}require_client_auth${ON}`,
  'i',
)

const CA_KEY = /(^|[-_.])ca([-_.]?(crt|cert|pem))+$/i
const BETWEEN_SERVERS = /peer|internode|replication|backup|backrest/

/**
 * The CA that clients must trust, if the servers' settings turn TLS on. A mounted certificate alone
 * says nothing: it may be for the traffic between servers.
 *
 * @param isProxied a proxy has its own settings, so TLS is then used only if the servers require it
 * @throws PreflightError if several CAs fit, or if clients need a certificate
 */
export async function findTls(search: Search, isProxied: boolean): Promise<DatabaseAccess['tls']> {
  const { candidate, holders, given, setup } = search
  if (given.tls) {
    const { secret, caKey, certKey, keyKey } = given.tls
    await requireKeys(search, secret, [caKey, certKey, keyKey])
    return given.tls
  }
  const { template } = candidate.servers[0]
  const configuration = await holders.configurationOf(template)
  if (!REQUIRED.test(configuration) && (isProxied || !OFFERED.test(configuration))) return undefined
  const all = (await holders.usedBy(template)).flatMap(({ kind, metadata, data }) =>
    Object.entries(data)
      .filter(([key]) => kind === 'Secret' && CA_KEY.test(key))
      .map(([caKey, text]) => [text, { secret: metadata.name, caKey }] as const),
  )
  const forClients = all.filter(([, { secret }]) => !BETWEEN_SERVERS.test(secret))
  const found = [...new Map(forClients.length > 0 ? forClients : all).values()]
  if (found.length === 0) {
    search.notes.push(
      `Its settings turn TLS on, but its pods have no Secret with a CA. If clients are refused, set databases.${setup}.tls.`,
    )
    return undefined
  }
  // The key in the pods' Secret is the server's, so only the user may give it to clients.
  const needsCertificate = NEEDS_CERTIFICATE.test(configuration)
  if (found.length === 1 && !needsCertificate) return found[0]
  const own = needsCertificate ? { certKey: 'tls.crt', keyKey: 'tls.key' } : {}
  throw needsSetting(
    `${fullName(candidate)} uses TLS, and ${needsCertificate ? 'asks clients for a certificate' : `its pods have ${found.length} CAs`}.`,
    setup,
    found.map((tls) => `tls: ${literal({ ...tls, ...own })}`),
  )
}
