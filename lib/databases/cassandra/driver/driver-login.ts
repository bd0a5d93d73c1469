import cassandra from 'cassandra-driver'
import type { ClientOptions } from 'cassandra-driver'
import { type DatabaseLogin, tlsOptions } from '../../../traffic/driver/login/login.ts'

/** A login in the form of the driver's options. */
export function driverLogin({
  credentials,
  tls,
}: DatabaseLogin): Pick<ClientOptions, 'authProvider' | 'sslOptions'> {
  return {
    ...(credentials === undefined
      ? {}
      : {
          authProvider: new cassandra.auth.PlainTextAuthProvider(
            credentials.username,
            credentials.password,
          ),
        }),
    ...(tls === undefined ? {} : { sslOptions: tlsOptions(tls) }),
  }
}
