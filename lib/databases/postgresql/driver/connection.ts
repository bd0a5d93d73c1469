import { Socket } from 'node:net'
import { Client, type ClientConfig, DatabaseError } from 'pg'
import type { DatabaseLogin } from '../../../traffic/driver/login/login.ts'
import { tlsOptions } from '../../../traffic/driver/login/login.ts'

/** A connection with PostgreSQL, with the socket that ends it at once. */
export interface PostgresqlConnection {
  readonly client: Client
  readonly socket: Socket
}

interface Address {
  readonly host: string
  readonly port: number
}

interface Limits {
  readonly lockTimeoutMs?: number
  readonly tooLate?: AbortSignal
  readonly types?: ClientConfig['types']
}

/** How PostgreSQL since 14, older versions and PgBouncer refuse a plain connection. */
const NEEDS_TLS = /no encryption|SSL off|SSL required/

/**
 * Connects with an account. Without settings for TLS, it acts like libpq's `sslmode=allow`: it
 * encrypts if the server demands it, and checks no certificate. Spilo's has no CA.
 *
 * @param options.lockTimeoutMs the longest wait for a lock; default: no limit
 * @param options.tooLate ends the attempt
 * @param options.types the parsers of values; default: those of the library
 * @throws the error of the socket or the server
 */
export async function connectTo(
  address: Address,
  login: DatabaseLogin,
  options: Limits = {},
): Promise<PostgresqlConnection> {
  if (login.tls) return connect(address, login, tlsOptions(login.tls), options)
  try {
    return await connect(address, login, false, options)
  } catch (error) {
    if (!(error instanceof DatabaseError && NEEDS_TLS.test(error.message))) throw error
    options.tooLate?.throwIfAborted()
    return connect(address, login, { rejectUnauthorized: false }, options).catch(
      (again: unknown) => {
        throw again instanceof DatabaseError ? again : error
      },
    )
  }
}

async function connect(
  { host, port }: Address,
  { credentials }: DatabaseLogin,
  ssl: ClientConfig['ssl'],
  { lockTimeoutMs, tooLate, types }: Limits,
): Promise<PostgresqlConnection> {
  const socket = new Socket()
  tooLate?.addEventListener('abort', () => socket.destroy())
  const client = new Client({
    host,
    port,
    user: credentials?.username ?? 'postgres',
    ...(credentials === undefined ? {} : { password: credentials.password }),
    ...(credentials?.database === undefined ? {} : { database: credentials.database }),
    ...(lockTimeoutMs === undefined ? {} : { lock_timeout: lockTimeoutMs }),
    ssl,
    types,
    stream: () => socket,
  })
  // Without a listener, an error between two statements would end the process.
  client.on('error', () => socket.destroy())
  try {
    await client.connect()
    return { client, socket }
  } catch (error) {
    socket.destroy()
    throw error
  }
}

/** Runs a statement with `?` for its parameters, which the server calls `$1` and so on. */
export async function query(
  client: Client,
  statement: string,
  parameters: readonly (string | number | Buffer | null)[],
): Promise<readonly Readonly<Record<string, unknown>>[]> {
  let number = 0
  const numbered = statement.replaceAll('?', () => `$${(number += 1)}`)
  const { rows } = await client.query<Record<string, unknown>>(numbered, [...parameters])
  return rows
}
