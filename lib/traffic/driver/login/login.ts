import { checkServerIdentity, type ConnectionOptions } from 'node:tls'
import type { TlsMaterial } from '../../../base/model/driver.ts'

export type { DatabaseLogin, TlsMaterial } from '../../../base/model/driver.ts'

/**
 * Options of a TLS connection. The certificate must always be signed by that CA. If `serverName` is
 * given, the certificate must be for that name. Otherwise it may be for any name, because nodes are
 * reached by changing addresses and by a port on this machine, which no certificate names.
 */
export function tlsOptions({ ca, cert, key, serverName }: TlsMaterial): ConnectionOptions {
  return {
    ca,
    rejectUnauthorized: true,
    checkServerIdentity: (_host, certificate) =>
      serverName === undefined ? undefined : checkServerIdentity(serverName, certificate),
    ...(serverName === undefined ? {} : { servername: serverName }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
  }
}
