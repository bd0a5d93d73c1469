import { isIPv6 } from 'node:net'
import { MongoClient, type MongoClientOptions, MongoServerError } from 'mongodb'
import { type ConnectOptions, tlsOptions } from '../../../traffic/driver/index.ts'
import type { Options } from '../review.ts'

/** Unauthorized, and AuthenticationFailed. */
export function isLoginError(error: unknown): boolean {
  return error instanceof MongoServerError && (error.code === 13 || error.code === 18)
}

/** Connects and logs in. An account is defined either in its own database or in `admin`. */
export async function logIn(to: ConnectOptions<Options>): Promise<MongoClient> {
  if (!to.login.credentials) return connect(to)
  const { username, password, database = 'admin' } = to.login.credentials
  const auth = { username, password }
  return connect(to, { auth, authSource: database }).catch((error: unknown) => {
    if (database === 'admin' || !isLoginError(error)) throw error
    return connect(to, { auth, authSource: 'admin' })
  })
}

/** A client that sends each operation once. */
export async function connect(
  to: ConnectOptions<Options>,
  account: Pick<MongoClientOptions, 'auth' | 'authSource'> = {},
): Promise<MongoClient> {
  const { role, timeoutMs, lookup, login } = to
  const seeds = (role === 'write' && to.servers.length > 0 ? to.servers : [to]).map(
    ({ host, port }) => `${isIPv6(host) ? `[${host}]` : host}:${port}`,
  )
  const tls: object = login.tls ? { ...tlsOptions(login.tls), tls: true } : {}
  const client = new MongoClient(`mongodb://${seeds.join(',')}`, {
    ...account,
    ...tls,
    lookup,
    appName: 'zonefall',
    directConnection: role !== 'write',
    retryWrites: false,
    retryReads: false,
    monitorCommands: true,
    connectTimeoutMS: timeoutMs,
    socketTimeoutMS: timeoutMs,
    waitQueueTimeoutMS: timeoutMs,
    // Before the operation's limit, so that a write without a primary counts as refused.
    serverSelectionTimeoutMS: Math.ceil(timeoutMs * 0.9),
  })
  try {
    await client.connect()
    to.signal.throwIfAborted()
    return client
  } catch (error) {
    await client.close()
    throw error
  }
}
